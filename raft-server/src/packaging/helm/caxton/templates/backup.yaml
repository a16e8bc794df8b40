{{- $backup := .Values.backup }}
{{- if $backup.enabled }}
{{- if eq (empty $backup.bucket) (empty $backup.claimName) }}
{{- fail "set either backup.bucket or backup.claimName" }}
{{- end }}
{{- $credentials := ternary .Values.operatorTokenSecretName ($backup.tlsSecretName | default .Values.tls.secretName) .Values.insecure }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "caxton.name" . }}-backup
  labels: {{- include "caxton.labels" . | nindent 4 }}
spec:
  schedule: {{ quote $backup.schedule }}
  suspend: {{ .Values.maintenance }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: {{ int $backup.deadlineSeconds }}
      template:
        metadata:
          labels:
            {{- include "caxton.labels" . | nindent 12 }}
            app.kubernetes.io/component: backup
            {{- include "caxton.podLabels" . | nindent 12 }}
        spec:
          {{- include "caxton.pod" . | nindent 10 }}
          restartPolicy: Never
          {{- with $backup.serviceAccountName }}
          serviceAccountName: {{ quote . }}
          {{- end }}
          containers:
            - name: backup
              {{- include "caxton.container" . | nindent 14 }}
              args:
                - backup
                - create
                - {{ $backup.bucket | default "/var/backups/caxton/backups" | quote }}
                - --keep={{ int $backup.keep }}
                - --timeout=1m
                - --addresses={{ include "caxton.addresses" . }}
                {{- if not .Values.insecure }}
                - --tls-ca=/etc/caxton/credentials/ca.crt
                - --tls-certificate=/etc/caxton/credentials/tls.crt
                - --tls-key=/etc/caxton/credentials/tls.key
                {{- else if $credentials }}
                - --token-file=/etc/caxton/credentials/token
              env:
                - {name: CAXTON_TOKEN_PLAINTEXT, value: "true"}
                {{- end }}
              {{- with $backup.envSecretName }}
              envFrom:
                - secretRef: {name: {{ quote . }}}
              {{- end }}
              resources: {{ toJson $backup.resources }}
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
                {{- if $credentials }}
                - {name: credentials, mountPath: /etc/caxton/credentials, readOnly: true}
                {{- end }}
                {{- if $backup.claimName }}
                - {name: backups, mountPath: /var/backups/caxton}
                {{- end }}
          volumes:
            - {name: tmp, emptyDir: {}}
            {{- with $credentials }}
            - {name: credentials, secret: {secretName: {{ quote . }}}}
            {{- end }}
            {{- with $backup.claimName }}
            - {name: backups, persistentVolumeClaim: {claimName: {{ quote . }}}}
            {{- end }}
{{- end }}
