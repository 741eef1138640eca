{{- /*
An Ingress passes by the affinity of the Service, which WebDAV locks need. And ingress-nginx would
refuse an upload of over 1 MiB. Other controllers ignore these annotations.
*/}}
{{- define "zdfs.nginx" -}}
nginx.ingress.kubernetes.io/upstream-hash-by: $remote_addr
nginx.ingress.kubernetes.io/proxy-body-size: "0"
nginx.ingress.kubernetes.io/proxy-request-buffering: "off"
nginx.ingress.kubernetes.io/backend-protocol: {{ ternary "HTTP" "HTTPS" (empty .tlsSecret) }}
{{- end }}

{{- $ingress := .Values.ingress | default dict }}
{{- $hosts := list $ingress.consoleHost $ingress.s3Host | compact }}
{{- if $hosts }}
{{- if not .Values.servers }}
{{- fail "an Ingress needs the gateways of the chart, and servers=0 has none" }}
{{- end }}
{{- if ne (len $hosts) (len (uniq $hosts)) }}
{{- fail "ingress.consoleHost and ingress.s3Host must differ" }}
{{- end }}
{{- $name := printf "%s-gateway" .Release.Name }}
{{- $usual := include "zdfs.nginx" .Values.gateway | fromYaml }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  annotations: {{ $ingress.annotations | default dict | mergeOverwrite $usual | toJson }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with $ingress.tlsSecret }}
  tls: [{secretName: {{ quote . }}, hosts: {{ toJson $hosts }}}]
  {{- end }}
  rules:
    {{- range $port, $host := dict "console" $ingress.consoleHost "s3" $ingress.s3Host }}
    {{- if $host }}
    - host: {{ quote $host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: {service: {name: {{ $name }}, port: {name: {{ $port }}}}}
    {{- end }}
    {{- end }}
{{- end }}
