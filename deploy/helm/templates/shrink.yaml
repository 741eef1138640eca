{{- /*
Runs before each upgrade, and does nothing unless servers leave. Its account is a hook too, because
Argo CD also runs it before the first installation.
*/}}
{{- define "zdfs.shrinkRules" -}}
- {apiGroups: [""], resources: [secrets], resourceNames: [{{ . }}-servers], verbs: [get]}
- {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list, delete]}
{{- end }}

{{- if .Values.servers }}
{{- $name := .Release.Name }}
{{- $hook := dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-weight" "-1" }}
{{- $_ := set $hook "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{ include "zdfs.account" (list . "shrink" (include "zdfs.shrinkRules" $name) $hook) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-shrink
  namespace: {{ .Release.Namespace | quote }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: {{- include "zdfs.labels" (list . "shrink") | nindent 8 }}
    spec:
      {{- include "zdfs.pod" (list . .Values.controller) | nindent 6 }}
      restartPolicy: Never
      serviceAccountName: {{ $name }}-shrink
      securityContext: {{- include "zdfs.user" . | nindent 8 }}
      containers:
        - name: shrink
          {{- include "zdfs.image" . | nindent 10 }}
          {{- include "zdfs.unprivileged" . | nindent 10 }}
          command: [zdfs-kube, shrink]
          args:
            - --release={{ $name }}
            - --domain={{ include "zdfs.domain" . }}
            - --servers={{ .Values.servers }}
            - --selector=app.kubernetes.io/instance={{ $name }},app.kubernetes.io/component=server
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts: [{name: tmp, mountPath: /tmp}]
      volumes: [{name: tmp, emptyDir: {}}]
{{- end }}
