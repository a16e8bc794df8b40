{{- $name := include "caxton.name" . }}
{{- $scheme := ternary "HTTP" "HTTPS" .Values.insecure }}
{{- $secrets := dict "tls" .Values.tls.secretName "admin-token" .Values.adminTokenSecretName "operator-token" .Values.operatorTokenSecretName }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "caxton.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ .Values.replicas }}
  # No node becomes ready until others are running.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "caxton.serverLabels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "caxton.serverLabels" . | nindent 8 }}
      annotations:
        {{- merge (dict "checksum/settings" (include "caxton.settings" . | sha256sum)) .Values.podAnnotations | toYaml | nindent 8 }}
    spec:
      {{- include "caxton.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ ternary 1 60 .Values.maintenance }}
      {{- with .Values.antiAffinityTopologyKey }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: {{ quote . }}
              labelSelector:
                matchLabels: {{- include "caxton.serverLabels" $ | nindent 18 }}
      {{- end }}
      containers:
        - name: caxton
          {{- include "caxton.container" . | nindent 10 }}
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
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: settings, configMap: {name: {{ $name }}}}
        {{- range $volume, $secret := $secrets }}
        {{- if $secret }}
        - {name: {{ $volume }}, secret: {secretName: {{ quote $secret }}}}
        {{- end }}
        {{- end }}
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
