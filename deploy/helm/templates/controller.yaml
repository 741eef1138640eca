{{- $name := printf "%s-controller" .Release.Name }}
{{- $sidecars := list "provisioner" "resizer" }}
{{- $snapshots := .Capabilities.APIVersions.Has "snapshot.storage.k8s.io/v1" }}
{{- if $snapshots }}{{ $sidecars = append $sidecars "snapshotter" }}{{ end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ .Values.driver }}
rules:
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, list, watch, update, patch]
  - {apiGroups: [""], resources: [persistentvolumeclaims/status], verbs: [patch]}
  - {apiGroups: [""], resources: [events], verbs: [list, watch, create, update, patch]}
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses, volumeattributesclasses]
    verbs: [get, list, watch]
  {{- if $snapshots }}
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotclasses]
    verbs: [get, list, watch]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshots, volumesnapshotcontents]
    verbs: [get, list, watch, update, patch]
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshotcontents/status]
    verbs: [update, patch]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ .Values.driver }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ .Values.driver }}}
subjects: [{kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace | quote }}}]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
spec:
  # Running pods do not need the controller. So one is enough, and it needs no election.
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {{- include "zdfs.labels" (list . "controller") | nindent 6 }}
  template:
    metadata:
      labels: {{- include "zdfs.labels" (list . "controller") | nindent 8 }}
      annotations: {{ .Values.controller.podAnnotations | default dict | toJson }}
    spec:
      {{- include "zdfs.pod" (list . .Values.controller) | nindent 6 }}
      serviceAccountName: {{ $name }}
      securityContext: {{- include "zdfs.user" . | nindent 8 }}
      terminationGracePeriodSeconds: 5
      containers:
        - name: driver
          {{- include "zdfs.image" . | nindent 10 }}
          {{- include "zdfs.unprivileged" . | nindent 10 }}
          command: [zdfs-kube, controller]
          args:
            {{- include "zdfs.driverFlags" . | nindent 12 }}
            - --socket=/csi/csi.sock
          resources: {{ toJson .Values.controller.resources }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - {name: socket, mountPath: /csi}
            - {name: secret, mountPath: /etc/zdfs-kube/secret}
            - {name: tmp, mountPath: /tmp}
        {{- range $sidecars }}
        {{- $tag := get $.Values.controller.sidecarTags . }}
        - name: {{ . }}
          image: "{{ $.Values.controller.sidecarRepository }}/csi-{{ . }}:{{ $tag }}"
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          {{- include "zdfs.unprivileged" $ | nindent 10 }}
          args:
            - --csi-address=/csi/csi.sock
            - --timeout=60s
            - --retry-interval-max=30s
            - --kube-api-qps=50
            - --kube-api-burst=100
            {{- if eq . "provisioner" }}
            - --extra-create-metadata
            {{- else if eq . "resizer" }}
            - --handle-volume-inuse-error=false
            {{- end }}
          resources: {{ toJson $.Values.controller.resources }}
          volumeMounts: [{name: socket, mountPath: /csi}]
        {{- end }}
      volumes:
        - {name: socket, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
        - {{- include "zdfs.driverSecret" (list . "controller-token") | nindent 10 }}
