{{- $name := include "caxton.name" . }}
{{- include "caxton.checkUpgrade" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "caxton.labels" . | nindent 4 }}
  # The next upgrade is checked against these.
  annotations:
    caxton.io/node-ids: {{ include "caxton.nodeIds" . | quote }}
    caxton.io/pod-checksum: {{ include "caxton.podChecksum" . | quote }}
    caxton.io/storage-size: {{ quote .Values.storage.size }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ .Values.replicas }}
  # No node becomes ready until others are running.
  podManagementPolicy: Parallel
  updateStrategy:
    type: {{ .Values.updateStrategy | default "RollingUpdate" }}
    {{- if ne (toString .Values.updateStrategy) "OnDelete" }}
    # Without a partition, a pod that is deleted during an update can return with the old template.
    rollingUpdate: {partition: 0}
    {{- end }}
  selector:
    matchLabels: {{- include "caxton.serverLabels" . | nindent 6 }}
  template: {{- include "caxton.serverPod" . | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
