{{/* The name of a CronJob, here with "-backup", has at most 52 characters. */}}
{{- define "caxton.name" -}}
{{- $name := ternary .Release.Name (print .Release.Name "-caxton") (contains "caxton" .Release.Name) -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,44}$" $name) -}}
{{- fail (print $name " must start with a letter and have at most 45 letters, digits and dashes: choose another release name") -}}
{{- end -}}
{{- $name -}}
{{- end }}

{{- define "caxton.labels" -}}
app.kubernetes.io/name: caxton
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end }}

{{/* Backup pods must not match the Services or the disruption budget. */}}
{{- define "caxton.serverLabels" -}}
{{ include "caxton.labels" . }}
app.kubernetes.io/component: server
{{- end }}

{{- define "caxton.podLabels" -}}
{{- range $label, $value := .Values.podLabels }}
{{- if hasKey (include "caxton.serverLabels" $ | fromYaml) $label }}
{{- fail (print "remove " $label " from podLabels: the chart selects its pods by that label") }}
{{- end }}
{{ quote $label }}: {{ quote $value }}
{{- end }}
{{- end }}

{{/* The node ids in the order of the pods, separated by commas. */}}
{{- define "caxton.nodeIds" -}}
{{- $ids := list }}
{{- range $i := until (int .Values.replicas) }}
{{- $new := get $.Values.replacements (toString $i) }}
{{- $id := $new | default (printf "n%d" $i) }}
{{- if or (regexMatch "^n[0-4]$" $new) (has $id $ids) (has $id $.Values.removedNodes) }}
{{- fail (printf "pod %d cannot run as node %s: set replacements.%d to a node id that the cluster has never used" $i $id $i) }}
{{- end }}
{{- $ids = append $ids $id }}
{{- end }}
{{- join "," $ids }}
{{- end }}

{{- define "caxton.domain" -}}
{{ include "caxton.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "caxton.addresses" -}}
{{- range $i := until (int .Values.replicas) -}}
{{ if $i }},{{ end }}{{ include "caxton.name" $ }}-{{ $i }}.{{ include "caxton.domain" $ }}:7001
{{- end -}}
{{- end }}

{{- define "caxton.pod" -}}
# Kubernetes would add CAXTON_* variables for the Services, and the server reads its settings from that prefix.
enableServiceLinks: false
automountServiceAccountToken: false
securityContext: {{ toJson .Values.podSecurityContext }}
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{- define "caxton.container" -}}
image: "{{ required "set image.repository to the repository that holds your Caxton image" .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
{{- end }}

{{/* The settings that all nodes share. A change to them restarts the pods. */}}
{{- define "caxton.settings" -}}
{{- if eq .Values.insecure (not (empty .Values.tls.secretName)) -}}
{{- fail "set either tls.secretName, or insecure=true on a trusted network" -}}
{{- end -}}
data-dir = /var/lib/caxton/data
client-address = 0.0.0.0:7001
raft-address = 0.0.0.0:7101
admin-address = 0.0.0.0:7201
{{- if .Values.insecure }}
insecure = true
{{- else }}
admin-tls = true
tls-ca = /etc/caxton/tls/ca.crt
tls-certificate = /etc/caxton/tls/tls.crt
tls-key = /etc/caxton/tls/tls.key
tls-node-names = {{ join "," .Values.tls.nodeNames }}
tls-operator-names = {{ join "," .Values.tls.operatorNames }}
{{- end }}
{{- if .Values.adminTokenSecretName }}
admin-token-file = /etc/caxton/admin-token/token
{{- end }}
{{- if .Values.operatorTokenSecretName }}
operator-token-file = /etc/caxton/operator-token/token
{{- end }}
{{- range $name, $value := .Values.settings }}
{{- if regexMatch "^(node-id|peers|bootstrap|join|data-dir|insecure|admin-tls|tls-.*|.*-address|.*-token-file)$" $name }}
{{- fail (print "remove settings." $name ": the chart derives it from its other values") }}
{{- end }}
{{- /* Helm would print a large number with an exponent. */}}
{{ $name }} = {{ kindIs "float64" $value | ternary (int64 $value) $value }}
{{- end }}
{{- end }}
