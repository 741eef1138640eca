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
  labels: {{- include "zdfs.labels" (list . "gateway") | nindent 4 }}
  annotations: {{ $gateway.serviceAnnotations | default dict | toJson }}
spec:
  type: {{ $gateway.serviceType }}
  # Only the gateway that has given a WebDAV lock takes its token.
  sessionAffinity: {{ $gateway.sessionAffinity | default "ClientIP" }}
  {{- if ne $gateway.serviceType "ClusterIP" }}
  externalTrafficPolicy: {{ $gateway.externalTrafficPolicy | default "Cluster" }}
  {{- end }}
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
      annotations: {{ $gateway.podAnnotations | default dict | toJson }}
    spec:
      {{- include "zdfs.pod" (list . $gateway) | nindent 6 }}
      automountServiceAccountToken: false
      securityContext: {{- include "zdfs.user" . | nindent 8 }}
      topologySpreadConstraints:
        {{- range list "kubernetes.io/hostname" .Values.zoneLabel | compact | uniq }}
        {{- include "zdfs.spread" (list $ "gateway" .) | nindent 8 }}
        {{- end }}
      containers:
        - name: gateway
          {{- include "zdfs.image" . | nindent 10 }}
          {{- include "zdfs.unprivileged" . | nindent 10 }}
          command:
            - sh
            - -c
            - |
              case $POD_IP in *:*) any='[::]' ;; *) any=0.0.0.0 ;; esac
              export DFS_LISTEN="$any:8080" DFS_S3_LISTEN="$any:9000"
              exec dfsd gateway "$@"
            - gateway
          args:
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
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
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
          # Only a restart gives the gateway the new keys of a renewed Secret.
          livenessProbe:
            exec:
              command:
                - sh
                - -c
                - |
                  is_current() {
                    [ -s "$1" ] || return 0
                    read -r value <"$1"
                    [ "$value" = "$2" ] || { echo "the Secret has a new $1"; exit 1; }
                  }
                  cd /etc/zdfs-kube/keys
                  is_current gateway-key "$DFS_S3_TICKET"
                  is_current cluster-key "$DFS_CLUSTER_KEY"
            periodSeconds: 5
            timeoutSeconds: 20
          # The nodes need a moment to take this pod out of the Service.
          lifecycle: {preStop: {exec: {command: [sleep, "3"]}}}
          resources: {{ toJson $gateway.resources }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: keys, mountPath: /etc/zdfs-kube/keys}
            {{- if $gateway.tlsSecret }}
            - {name: tls, mountPath: /etc/zdfs-kube/tls}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        - name: keys
          secret:
            secretName: {{ .Release.Name }}-servers
            optional: true
            items: [{key: gateway-key, path: gateway-key}, {key: cluster-key, path: cluster-key}]
        {{- with $gateway.tlsSecret }}
        - {name: tls, secret: {secretName: {{ quote . }}}}
        {{- end }}
{{- end }}
