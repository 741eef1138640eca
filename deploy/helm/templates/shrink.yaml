{{- /*
Removes the servers that leave, and waits until a server may stop. An installation may find the
claims of an earlier one, so the account is a hook too.
*/}}
{{- define "zdfs.shrinkRules" -}}
- {apiGroups: [""], resources: [secrets], resourceNames: [{{ . }}-servers], verbs: [get]}
- {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list, delete]}
- {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ quote . }}], verbs: [get]}
{{- end }}

{{- if .Values.servers }}
{{- $name := .Release.Name }}
{{- $times := "pre-install,pre-upgrade,pre-rollback" }}
{{- $hook := dict "helm.sh/hook" $times "helm.sh/hook-weight" "-1" }}
{{- $_ := set $hook "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{ include "zdfs.account" (list . "shrink" (include "zdfs.shrinkRules" $name) $hook) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-shrink
  namespace: {{ .Release.Namespace | quote }}
  annotations:
    helm.sh/hook: {{ $times }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: {{- include "zdfs.labels" (list . "shrink") | nindent 8 }}
      annotations: {{ .Values.controller.podAnnotations | default dict | toJson }}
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
            - --wait-seconds={{ dig "upgradeWaitSeconds" 240 .Values.server | int }}
            - --selector=app.kubernetes.io/instance={{ $name }},app.kubernetes.io/component=server
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts: [{name: tmp, mountPath: /tmp}]
      volumes: [{name: tmp, emptyDir: {}}]
{{- end }}
