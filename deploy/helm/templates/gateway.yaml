{{- /*
The Service leads to gateways of their own, and not to the servers. A server is not ready while it
gets blocks, and after the loss of a node all others do.
*/}}
{{- if .Values.servers }}
{{- $name := printf "%s-gateway" .Release.Name }}
{{- $gateway := .Values.gateway }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
spec:
  type: {{ $gateway.serviceType }}
  selector: {{- include "zdfs.labels" (list . "gateway") | nindent 4 }}
  ports: [{name: console, port: 8080}, {name: s3, port: 9000}]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
spec:
  replicas: {{ $gateway.replicas }}
  selector:
    matchLabels: {{- include "zdfs.labels" (list . "gateway") | nindent 6 }}
  template:
    metadata:
      labels: {{- include "zdfs.labels" (list . "gateway") | nindent 8 }}
    spec:
      {{- include "zdfs.pod" (list . $gateway) | nindent 6 }}
      automountServiceAccountToken: false
      securityContext: {{- include "zdfs.user" . | nindent 8 }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "zdfs.labels" (list . "gateway") | nindent 14 }}
      containers:
        - name: gateway
          {{- include "zdfs.image" . | nindent 10 }}
          {{- include "zdfs.unprivileged" . | nindent 10 }}
          command: [dfsd, gateway]
          args:
            - --listen=0.0.0.0:8080
            - --s3-listen=0.0.0.0:9000
            - {{ printf "--s3-root=%s" (include "zdfs.buckets" .) | quote }}
            {{- if $gateway.tlsSecret }}
            - --tls-certificate=/etc/zdfs-kube/tls/tls.crt
            - --tls-key=/etc/zdfs-kube/tls/tls.key
            {{- end }}
            {{- range $key, $value := $gateway.settings }}
            {{- range include "zdfs.lines" $value | splitList "\n" }}
            - {{ printf "--%s=%s" $key . | replace "$" "$$" | quote }}
            {{- end }}
            {{- end }}
          env:
            - {name: HOME, value: /tmp}
            {{- $keys := dict "BROKER" "brokers" "CLUSTER_KEY" "cluster-key" "S3_TICKET" "gateway-key" }}
            {{- range $variable, $key := $keys }}
            - name: DFS_{{ $variable }}
              valueFrom: {secretKeyRef: {name: {{ $.Release.Name }}-servers, key: {{ $key }}}}
            {{- end }}
          ports: [{name: console, containerPort: 8080}, {name: s3, containerPort: 9000}]
          readinessProbe:
            httpGet:
              path: /health/ready
              port: console
              scheme: {{ ternary "HTTP" "HTTPS" (empty $gateway.tlsSecret) }}
            periodSeconds: 5
            timeoutSeconds: 5
          # The nodes need a moment to take this pod out of the Service.
          lifecycle: {preStop: {exec: {command: [sleep, "3"]}}}
          resources: {{ toJson $gateway.resources }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- if $gateway.tlsSecret }}
            - {name: tls, mountPath: /etc/zdfs-kube/tls}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- with $gateway.tlsSecret }}
        - {name: tls, secret: {secretName: {{ quote . }}}}
        {{- end }}
{{- end }}
