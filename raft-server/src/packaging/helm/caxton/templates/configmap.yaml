{{- $name := include "caxton.name" . }}
{{- $ids := include "caxton.nodeIds" . | splitList "," }}
{{- $peers := list }}
{{- range $i, $id := $ids }}
{{- $host := printf "%s-%d.%s" $name $i (include "caxton.domain" $) }}
{{- $peers = append $peers (printf "%s=%s:7001/%s:7101" $id $host $host) }}
{{- end }}
# Membership is kept out of the pod template. Otherwise, replacing a failed node would restart a healthy one.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "caxton.labels" . | nindent 4 }}
data:
  {{- range $i, $id := $ids }}
  {{ $name }}-{{ $i }}.properties: |
    node-id = {{ $id }}
    peers = {{ join "," $peers }}
    bootstrap = {{ and $.Values.bootstrap (empty $.Values.replacements) }}
    join = {{ hasKey $.Values.replacements (toString $i) }}
    {{- include "caxton.settings" $ | nindent 4 }}
  {{- end }}
