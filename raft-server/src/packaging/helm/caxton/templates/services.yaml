{{- $name := include "caxton.name" . }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels: {{- include "caxton.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # Nodes must find each other before they can become ready.
  publishNotReadyAddresses: true
  selector: {{- include "caxton.serverLabels" . | nindent 4 }}
  ports:
    - {name: grpc, port: 7001}
    - {name: raft, port: 7101}
---
# The console and the HTTP API. Any node forwards HTTP calls to the leader.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "caxton.labels" . | nindent 4 }}
spec:
  selector: {{- include "caxton.serverLabels" . | nindent 4 }}
  ports:
    - {name: admin, port: 7201}
{{- if .Values.external.enabled }}
{{- if .Values.insecure }}
{{- fail "external.enabled requires TLS: set tls.secretName instead of insecure" }}
{{- end }}
{{- range $i := until (int .Values.replicas) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-{{ $i }}-external
  labels: {{- include "caxton.labels" $ | nindent 4 }}
  annotations: {{ merge (dict) (dig "annotationsByPod" (toString $i) (dict) $.Values.external) $.Values.external.annotations | toJson }}
spec:
  type: {{ $.Values.external.type }}
  # A node can be the leader before Kubernetes considers it ready.
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ $name }}-{{ $i }}
  ports:
    - {name: grpc, port: 7001}
{{- end }}
{{- end }}
