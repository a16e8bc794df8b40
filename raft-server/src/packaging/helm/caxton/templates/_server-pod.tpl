{{/* The pod template of the servers. Any change to it restarts them. */}}
{{- define "caxton.serverPod" -}}
{{- $name := include "caxton.name" . }}
{{- $scheme := ternary "HTTP" "HTTPS" .Values.insecure }}
{{- $secrets := dict "tls" .Values.tls.secretName "admin-token" .Values.adminTokenSecretName "operator-token" .Values.operatorTokenSecretName -}}
metadata:
  labels:
    {{- include "caxton.serverLabels" . | nindent 4 }}
    {{- include "caxton.podLabels" . | nindent 4 }}
  annotations:
    {{- merge (dict "checksum/settings" (include "caxton.settings" . | sha256sum)) .Values.podAnnotations | toYaml | nindent 4 }}
spec:
  {{- include "caxton.pod" . | nindent 2 }}
  terminationGracePeriodSeconds: {{ ternary 1 60 .Values.maintenance }}
  {{- with .Values.serviceAccountName }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  {{- with .Values.priorityClassName }}
  priorityClassName: {{ quote . }}
  {{- end }}
  {{- with .Values.topologySpreadConstraints }}
  topologySpreadConstraints:
    {{- /* A constraint without a selector would match no pod. */}}
    {{- $servers := dict "matchLabels" (include "caxton.serverLabels" $ | fromYaml) }}
    {{- range . }}
    - {{ set (deepCopy .) "labelSelector" (.labelSelector | default $servers) | toJson }}
    {{- end }}
  {{- end }}
  {{- with .Values.antiAffinityTopologyKey }}
  affinity:
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: {{ quote . }}
          labelSelector:
            matchLabels: {{- include "caxton.serverLabels" $ | nindent 14 }}
  {{- end }}
  containers:
    - name: caxton
      {{- include "caxton.container" . | nindent 6 }}
      {{- if .Values.maintenance }}
      command: [sleep, infinity]
      {{- else }}
      args: [server, --config, "/etc/caxton/settings/$(POD_NAME).properties"]
      startupProbe:
        httpGet: {path: /health/live, port: admin, scheme: {{ $scheme }}}
        periodSeconds: 5
        timeoutSeconds: 5
        failureThreshold: 120
      livenessProbe:
        httpGet: {path: /health/live, port: admin, scheme: {{ $scheme }}}
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 6
      readinessProbe:
        httpGet: {path: /health/ready, port: admin, scheme: {{ $scheme }}}
        # A rolling update must not stop the next pod while DNS caches still hold this pod's former address.
        initialDelaySeconds: 60
        periodSeconds: 5
        timeoutSeconds: 5
        failureThreshold: 3
      {{- end }}
      env:
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        # For commands that are run with "kubectl exec".
        - name: CAXTON_ADDRESSES
          value: "$(POD_NAME).{{ include "caxton.domain" . }}:7001"
        {{- range .Values.env }}
        - {{ toJson . }}
        {{- end }}
      ports:
        - {name: grpc, containerPort: 7001}
        - {name: raft, containerPort: 7101}
        - {name: admin, containerPort: 7201}
      resources: {{ toJson .Values.resources }}
      volumeMounts:
        - {name: data, mountPath: /var/lib/caxton}
        - {name: tmp, mountPath: /tmp}
        - {name: settings, mountPath: /etc/caxton/settings, readOnly: true}
        {{- range $volume, $secret := $secrets }}
        {{- if $secret }}
        - {name: {{ $volume }}, mountPath: /etc/caxton/{{ $volume }}, readOnly: true}
        {{- end }}
        {{- end }}
        {{- range .Values.extraVolumeMounts }}
        - {{ toJson . }}
        {{- end }}
  volumes:
    - {name: tmp, emptyDir: {}}
    - {name: settings, configMap: {name: {{ $name }}}}
    {{- range $volume, $secret := $secrets }}
    {{- if $secret }}
    - {name: {{ $volume }}, secret: {secretName: {{ quote $secret }}}}
    {{- end }}
    {{- end }}
    {{- range .Values.extraVolumes }}
    {{- if or (hasKey $secrets .name) (has .name (list "data" "tmp" "settings")) }}
    {{- fail (print "rename the volume " .name " in extraVolumes: the chart uses that name") }}
    {{- end }}
    - {{ toJson . }}
    {{- end }}
{{- end }}
