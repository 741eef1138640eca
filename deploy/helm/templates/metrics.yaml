{{- $monitor := .Values.serviceMonitor | default dict }}
{{- if $monitor.enabled }}
{{- if not .Values.servers }}
{{- fail "a ServiceMonitor needs the gateways of the chart, and servers=0 has none" }}
{{- end }}
{{- if and .Values.gateway.tlsSecret (not $monitor.tlsConfig) }}
{{- fail "with gateway.tlsSecret, set serviceMonitor.tlsConfig.serverName to a name in it" }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}-gateway
  namespace: {{ .Release.Namespace | quote }}
  labels: {{ $monitor.labels | default dict | toJson }}
spec:
  # The alert rules expect the job zdfs.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- include "zdfs.labels" (list . "gateway") | nindent 6 }}
  endpoints:
    - port: console
      path: /metrics
      interval: {{ $monitor.interval | default "30s" }}
      authorization: {credentials: {name: {{ .Release.Name }}-servers, key: metrics-token}}
      {{- if .Values.gateway.tlsSecret }}
      scheme: https
      tlsConfig: {{ toJson $monitor.tlsConfig }}
      {{- end }}
{{- end }}
