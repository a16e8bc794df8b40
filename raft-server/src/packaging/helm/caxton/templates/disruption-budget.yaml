apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "caxton.name" . }}
  labels: {{- include "caxton.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "caxton.serverLabels" . | nindent 6 }}
