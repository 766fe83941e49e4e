{{- $test := list . "test" .Values.gateways }}
{{- $scheme := .Values.tls.secretName | empty | ternary "http" "https" }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "walrus.name" $test }}
  labels:
    {{- include "walrus.podLabels" $test | nindent 4 }}
  annotations:
    helm.sh/hook: test
    # The pod stays until the next test, so that its log can be read.
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  restartPolicy: Never
  {{- include "walrus.pod" $test | nindent 2 }}
  containers:
    - {{ include "walrus.server" . | indent 6 | trim }}
      env:
        {{- include "walrus.variables" $test | nindent 8 }}
      args:
        - check-s3
        - {{ $scheme }}://{{ include "walrus.name" (list . "s3") }}:31417
        {{- if .Values.tls.secretName }}
        - --certificate=/tls/tls.crt
        {{- end }}
      resources:
        requests: {cpu: 50m, memory: 128Mi}
        limits: {memory: 512Mi}
      volumeMounts:
        - name: tmp
          mountPath: /tmp
        {{- if .Values.tls.secretName }}
        - name: tls
          mountPath: /tls
          readOnly: true
        {{- end }}
  volumes:
    - name: tmp
      emptyDir: {}
    {{- with .Values.tls.secretName }}
    - name: tls
      secret:
        secretName: {{ quote . }}
        items:
          - key: tls.crt
            path: tls.crt
    {{- end }}

{{- define "walrus.testVariables" -}}
{{ include "walrus.commonVariables" . }}
{{- end }}
