{{- with .Values.serviceAccountAnnotations }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "jackdaw.metadata" (list $ "") | nindent 2 }}
  annotations: {{ toJson . }}
{{- end }}
