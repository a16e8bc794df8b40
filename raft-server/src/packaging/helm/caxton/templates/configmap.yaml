{{- $name := include "caxton.name" . }}
{{- $ids := list }}
{{- $peers := list }}
{{- range $i := until (int .Values.replicas) }}
{{- $new := get $.Values.replacements (toString $i) }}
{{- if or (regexMatch "^n[0-4]$" $new) (has $new $ids) }}
{{- fail (printf "replacements.%d must be a node id that the cluster has never used, such as n%db" $i $i) }}
{{- end }}
{{- $ids = append $ids ($new | default (printf "n%d" $i)) }}
{{- $host := printf "%s-%d.%s" $name $i (include "caxton.domain" $) }}
{{- $peers = append $peers (printf "%s=%s:7001/%s:7101" (last $ids) $host $host) }}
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
