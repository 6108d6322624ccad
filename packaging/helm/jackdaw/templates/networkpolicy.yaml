{{- if .Values.networkPolicy.enabled }}
{{- $release := include "jackdaw.selector" . | fromYaml | toJson }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "jackdaw.metadata" (list . "") | nindent 2 }}
spec:
  podSelector: {matchLabels: {{ $release }}}
  policyTypes: [Ingress]
  ingress:
    - from: [{podSelector: {matchLabels: {{ $release }}}}]
    {{- range $peers, $ports := dict "clients" (list 9092 8081) "external" (list 9094) "metrics" (list 9644) }}
    - ports:
        {{- range $ports }}
        - port: {{ . }}
        {{- end }}
      {{- with get $.Values.networkPolicy $peers }}
      from: {{ toJson . }}
      {{- end }}
    {{- end }}
    {{- if (.Values.console).enabled }}
    - ports: [{port: 9680}]
      {{- with .Values.networkPolicy.console | default .Values.networkPolicy.clients }}
      from: {{ toJson . }}
      {{- end }}
    {{- end }}
{{- end }}
