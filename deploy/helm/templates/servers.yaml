{{- define "zdfs.serverRules" -}}
- {apiGroups: [""], resources: [secrets], verbs: [create]}
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [{{ . }}-driver, {{ . }}-kit, {{ . }}-servers]
  verbs: [get, update]
- {apiGroups: [""], resources: [secrets], resourceNames: [{{ . }}-admin], verbs: [get]}
- {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ quote . }}], verbs: [get]}
{{- end }}

{{- if .Values.servers }}
{{- $name := .Release.Name }}
{{- $server := .Values.server }}
{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,28}[a-z0-9])?$" $name) }}
{{- fail "the name of the release begins with a letter, and has at most 30 of a-z, 0-9 and -" }}
{{- end }}
{{- $class := .Values.storageClass }}
{{- $disks := $server.storageClass | default (ternary $class.name "" $class.default) }}
{{- if and $disks (eq $disks $class.name) }}
{{- fail "the servers cannot keep their disks in ZDFS; set server.storageClass to another class" }}
{{- end }}
{{- if and .Values.vault.restore (not .Values.vault.secret) }}
{{- fail "vault.restore needs vault.secret" }}
{{- end }}
{{ include "zdfs.account" (list . "server" (include "zdfs.serverRules" $name) dict) }}
{{- if .Values.zoneLabel }}
{{- $zones := printf "%s-zones" .Values.driver }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: {{ $zones }}}
rules: [{apiGroups: [""], resources: [nodes], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: {{ $zones }}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $zones }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-server, namespace: {{ .Release.Namespace | quote }}}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-settings
  namespace: {{ .Release.Namespace | quote }}
data:
  {{- /* A pod of a gateway that was killed never comes back under its name. */}}
  {{- $usual := dict "s3-root" (include "zdfs.buckets" .) "forget-gateway-after" "1m" }}
  {{- range $key, $value := mergeOverwrite $usual $server.settings }}
  {{ $key }}: {{ include "zdfs.lines" $value | quote }}
  {{- end }}
---
# Each server has a name here, also while it is not ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "zdfs.labels" (list . "server") | nindent 4 }}
  ports: [{name: requests, port: 7000}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "zdfs.labels" (list . "server") | nindent 6 }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
spec:
  replicas: {{ .Values.servers }}
  serviceName: {{ $name }}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "zdfs.labels" (list . "server") | nindent 6 }}
  template:
    metadata:
      labels: {{- include "zdfs.labels" (list . "server") | nindent 8 }}
      # New settings restart the servers, one by one.
      {{- $own := dict "checksum/settings" (toJson $server.settings | sha256sum) }}
      annotations: {{ $server.podAnnotations | default dict | merge $own | toJson }}
    spec:
      {{- include "zdfs.pod" (list . $server) | nindent 6 }}
      serviceAccountName: {{ $name }}-server
      securityContext: {{- include "zdfs.user" . | nindent 8 }}
      # In an upgrade, a deleted pod serves until all others are ready. Else it ends within 60 s.
      terminationGracePeriodSeconds: 604800
      {{- with .Values.zoneLabel }}
      topologySpreadConstraints:
        {{- include "zdfs.spread" (list $ "server" .) | nindent 8 }}
      {{- end }}
      {{- if or $server.spread .Values.zoneLabel }}
      affinity:
        podAntiAffinity:
          {{- if $server.spread }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{- include "zdfs.labels" (list . "server") | nindent 18 }}
          {{- end }}
          {{- with .Values.zoneLabel }}
          # A strict rule for the heads could keep one of them from the zone of its disk.
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: {{ quote . }}
                labelSelector:
                  matchLabels: {{- include "zdfs.labels" (list $ "server") | nindent 20 }}
                  matchExpressions:
                    - {key: apps.kubernetes.io/pod-index, operator: In, values: ["0", "1", "2"]}
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms: [{matchExpressions: [{key: {{ quote . }}, operator: Exists}]}]
          {{- end }}
      {{- end }}
      containers:
        - name: server
          {{- include "zdfs.image" . | nindent 10 }}
          {{- include "zdfs.unprivileged" . | nindent 10 }}
          command: [zdfs-kube, server]
          args:
            - --release={{ $name }}
            - --domain={{ include "zdfs.domain" . }}
            - --root={{ .Values.root }}
            - --pod=$(POD)
            - --host=$({{ ternary "NODE" "POD" $server.spread }})
            - --address=$(POD_IP)
            - --revision
            - $(REVISION)
            {{- with .Values.zoneLabel }}
            - --node=$(NODE)
            - --zone-label={{ . }}
            {{- end }}
            - --settings-dir=/etc/zdfs-kube/settings
            {{- if .Values.vault.secret }}
            - --vault-dir=/etc/zdfs-kube/vault
            {{- end }}
            {{- if .Values.vault.restore }}
            - --restore
            {{- end }}
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - name: REVISION
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['controller-revision-hash']"}}
            - {name: HOME, value: /tmp}
          ports: [{name: console, containerPort: 8080}]
          # A server may wait for its Secret, or load a vault, for any time.
          startupProbe: {tcpSocket: {port: 7004}, periodSeconds: 2, failureThreshold: 1000000}
          livenessProbe:
            tcpSocket: {port: 7004}
            timeoutSeconds: 5
            failureThreshold: 12
            terminationGracePeriodSeconds: 60
          # Ready means that the next server may stop.
          readinessProbe:
            httpGet: {path: /health/settled, port: console}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 1
          resources: {{ toJson $server.resources }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - {name: data, mountPath: /var/lib/zdfs}
            - {name: settings, mountPath: /etc/zdfs-kube/settings}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.vault.secret }}
            - {name: vault, mountPath: /etc/zdfs-kube/vault}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {medium: Memory}}
        - name: settings
          projected:
            sources:
              - configMap: {name: {{ $name }}-settings}
              {{- range $server.settingsSecrets }}
              - secret: {name: {{ quote . }}}
              {{- end }}
        {{- with .Values.vault.secret }}
        - {name: vault, secret: {secretName: {{ quote . }}, optional: true}}
        {{- end }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ $server.size }}}}
        {{- with $server.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
{{- end }}
