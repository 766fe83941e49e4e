{{- $ingress := .Values.ingress }}
{{- if or $ingress.s3Host $ingress.gatewayHost }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "walrus.metadata" (list . "ingress") | nindent 2 }}
  {{- with $ingress.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with $ingress.tlsSecretName }}
  tls:
    - secretName: {{ quote . }}
      hosts: {{ list $ingress.s3Host $ingress.gatewayHost | compact | toJson }}
  {{- end }}
  rules:
    {{- range list (list $ingress.s3Host "s3" 31417) (list $ingress.gatewayHost "gateway" 31415) }}
    {{- if first . }}
    - host: {{ first . | quote }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ include "walrus.name" (list $ (index . 1)) }}
                port:
                  number: {{ last . }}
    {{- end }}
    {{- end }}
{{- end }}
