{{- $values := .Values.backup | default dict }}
{{- if $values.to }}
{{- if not $values.secretName }}
{{- fail "backup.secretName: name a Secret with backup-key, AWS_ENDPOINT_URL, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY" }}
{{- end }}
{{- $backup := list . "backup" .Values.gateways }}
{{- $scheme := .Values.tls.secretName | empty | ternary "http" "https" }}
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "walrus.metadata" $backup | nindent 2 }}
spec:
  schedule: {{ $values.schedule | default "0 3 * * *" | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A run that is repeated continues where the last one stopped.
      backoffLimit: 2
      template:
        metadata:
          labels:
            {{- include "walrus.podLabels" $backup | nindent 12 }}
        spec:
          restartPolicy: Never
          {{- include "walrus.pod" $backup | nindent 10 }}
          containers:
            - {{ include "walrus.server" . | indent 14 | trim }}
              env:
                {{- include "walrus.variables" $backup | nindent 16 }}
              args:
                - backup
                - {{ printf "--to=%s" $values.to | quote }}
                - --encryption-key-file=/backup/backup-key
                # The operator has made the key, and a bucket that is missing is an error.
                - --init
                {{- with $values.keep }}
                - {{ printf "--keep=%s" . | quote }}
                {{- end }}
                - --via={{ $scheme }}://{{ include "walrus.name" (list . "s3") }}:31417
                {{- if .Values.tls.secretName }}
                - --via-certificate=/tls/tls.crt
                {{- end }}
              resources: {{ toJson ($values.resources | default dict) }}
              volumeMounts:
                - name: data
                  mountPath: /data
                - name: tmp
                  mountPath: /tmp
                - name: key
                  mountPath: /backup
                  readOnly: true
                {{- if .Values.tls.secretName }}
                - name: tls
                  mountPath: /tls
                  readOnly: true
                {{- end }}
          volumes:
            - name: data
              emptyDir: {}
            - name: tmp
              emptyDir: {}
            - name: key
              secret:
                secretName: {{ quote $values.secretName }}
                # 0440
                defaultMode: 288
                items:
                  - key: backup-key
                    path: backup-key
            {{- with .Values.tls.secretName }}
            - name: tls
              secret:
                secretName: {{ quote . }}
                items:
                  - key: tls.crt
                    path: tls.crt
            {{- end }}
{{- end }}

{{- define "walrus.backupVariables" -}}
{{ include "walrus.commonVariables" . }}
{{- range list "AWS_ENDPOINT_URL" "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" "AWS_REGION" }}
- name: {{ . }}
  valueFrom:
    secretKeyRef: {name: {{ quote $.Values.backup.secretName }}, key: {{ . }}, optional: {{ eq . "AWS_REGION" }}}
{{- end }}
{{- end }}
