{{/*
With --reuse-values, helm takes the defaults of the former chart. So the templates must work without
each value that an earlier release lacks.
*/}}

{{/* The labels that select the pods of one part. It takes (list . "PART"). */}}
{{- define "zdfs.labels" -}}
app.kubernetes.io/name: zdfs
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "zdfs.domain" -}}
{{ .Release.Name }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* Buckets are below the root, so that a static volume can have one. */}}
{{- define "zdfs.buckets" -}}
{{ get .Values.server.settings "s3-root" | default (printf "%s/s3" .Values.root) }}
{{- end }}

{{- define "zdfs.image" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- end }}

{{/* What each pod has. It takes (list . VALUES-OF-THE-PART). */}}
{{- define "zdfs.pod" -}}
enableServiceLinks: false
imagePullSecrets:
{{- range (first .).Values.image.pullSecrets }}
  - name: {{ quote . }}
{{- else }} []
{{- end }}
nodeSelector: {{ (last .).nodeSelector | toJson }}
tolerations: {{ (last .).tolerations | toJson }}
{{- end }}

{{/* Spreads the pods of a part where that is possible. It takes (list . "PART" LABEL). */}}
{{- define "zdfs.spread" -}}
- topologyKey: {{ last . | quote }}
  maxSkew: 1
  whenUnsatisfiable: ScheduleAnyway
  labelSelector:
    matchLabels: {{- include "zdfs.labels" (initial .) | nindent 6 }}
{{- end }}

{{- define "zdfs.user" -}}
runAsNonRoot: true
runAsUser: 10001
runAsGroup: 10001
fsGroup: 10001
fsGroupChangePolicy: OnRootMismatch
seccompProfile: {type: RuntimeDefault}
{{- end }}

{{- define "zdfs.unprivileged" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* The value of a setting, with one line for each element of a list. */}}
{{- define "zdfs.lines" -}}
{{- if kindIs "slice" . }}{{ join "\n" . }}
{{- else if kindIs "float64" . }}{{ int64 . }}
{{- else }}{{ . }}
{{- end }}
{{- end }}

{{/* The flags of both halves of the driver. */}}
{{- define "zdfs.driverFlags" -}}
- --driver={{ .Values.driver }}
- --root={{ .Values.root }}
- --secret={{ .Release.Name }}-driver
{{- end }}

{{/* The driver starts without its Secret, and says in events what is missing. */}}
{{- define "zdfs.driverSecret" -}}
name: secret
secret:
  secretName: {{ (first .).Release.Name }}-driver
  optional: true
  items:
    - {key: brokers, path: brokers}
    - {key: cluster-key, path: cluster-key}
    - {key: {{ last . }}, path: {{ last . }}}
{{- end }}

{{/* An account with a Role. It takes (list . "PART" RULES ANNOTATIONS). */}}
{{- define "zdfs.account" -}}
{{- $name := printf "%s-%s" (first .).Release.Name (index . 1) -}}
{{- $metadata := dict "name" $name "namespace" (first .).Release.Namespace "annotations" (last .) -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{ toJson $metadata }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{ toJson $metadata }}
rules:
{{ index . 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{ toJson $metadata }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects: [{kind: ServiceAccount, name: {{ $name }}, namespace: {{ $metadata.namespace | quote }}}]
{{- end }}
