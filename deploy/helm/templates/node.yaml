{{- if hasPrefix "system-" (.Values.node.priorityClassName | default "") }}
# GKE admits pods of a system class only in a namespace that has a quota for them.
apiVersion: v1
kind: ResourceQuota
metadata:
  name: {{ .Release.Name }}-node
  namespace: {{ .Release.Namespace | quote }}
spec:
  hard: {pods: 1M}
  scopeSelector:
    matchExpressions:
      - {scopeName: PriorityClass, operator: In, values: [{{ .Values.node.priorityClassName }}]}
---
{{- end }}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ .Release.Name }}-node
  namespace: {{ .Release.Namespace | quote }}
spec:
  selector:
    matchLabels: {{- include "zdfs.labels" (list . "node") | nindent 6 }}
  template:
    metadata:
      labels: {{- include "zdfs.labels" (list . "node") | nindent 8 }}
      annotations: {{ .Values.node.podAnnotations | default dict | toJson }}
    spec:
      {{- include "zdfs.pod" (list . .Values.node) | nindent 6 }}
      priorityClassName: {{ .Values.node.priorityClassName | quote }}
      automountServiceAccountToken: false
      # A mount outlives this pod only with the node's processes and network.
      hostPID: true
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      containers:
        - name: driver
          {{- include "zdfs.image" . | nindent 10 }}
          command: [zdfs-kube, node]
          args:
            {{- include "zdfs.driverFlags" . | nindent 12 }}
            - {{ printf "--kubelet-dir=%s" .Values.node.kubeletDirectory | quote }}
            - --node=$(NODE)
          env:
            - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
          securityContext: {privileged: true, runAsUser: 0}
          resources: {{ toJson .Values.node.resources }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - name: kubelet
              mountPath: {{ .Values.node.kubeletDirectory | quote }}
              mountPropagation: Bidirectional
            - {name: secret, mountPath: /etc/zdfs-kube/secret}
      volumes:
        - name: kubelet
          hostPath: {path: {{ .Values.node.kubeletDirectory | quote }}, type: Directory}
        - {{- include "zdfs.driverSecret" (list . "node-token") | nindent 10 }}
