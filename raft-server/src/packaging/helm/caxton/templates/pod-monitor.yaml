{{- if (.Values.podMonitor).enabled }}
{{- $name := include "caxton.name" . }}
{{- if not (or .Values.insecure .Values.adminTokenSecretName) }}
{{- fail "podMonitor.enabled requires adminTokenSecretName, because Prometheus authenticates with that token" }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  labels: {{ merge (dict) (.Values.podMonitor.labels | default dict) (include "caxton.labels" . | fromYaml) | toJson }}
spec:
  selector:
    matchLabels: {{- include "caxton.serverLabels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: admin
      interval: 15s
      {{- if not .Values.insecure }}
      scheme: https
      tlsConfig:
        ca: {secret: {name: {{ quote .Values.tls.secretName }}, key: ca.crt}}
        # Prometheus connects to IP addresses, which the nodes' shared certificate does not contain.
        serverName: {{ $name }}-0.{{ include "caxton.domain" . }}
      {{- end }}
      {{- with .Values.adminTokenSecretName }}
      authorization:
        credentials: {name: {{ quote . }}, key: token}
      {{- end }}
      relabelings:
        # The alert rules expect one job for each cluster, with a name that starts with "caxton".
        - {action: replace, targetLabel: job, replacement: caxton/{{ .Release.Namespace }}/{{ .Release.Name }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
