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
    {{- if .Values.networkPolicy.istioAmbient }}
    # Mesh traffic for every port arrives through the HBONE tunnel. Istio rewrites the source of kubelet probes.
    - ports: [{port: 15008}]
    - ports: [{port: 9644}]
      from: [{ipBlock: {cidr: 169.254.7.127/32}}, {ipBlock: {cidr: "fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128"}}]
    {{- end }}
    {{- if (.Values.console).enabled }}
    - ports: [{port: 9680}]
      {{- with .Values.networkPolicy.console | default .Values.networkPolicy.clients }}
      from: {{ toJson . }}
      {{- end }}
    {{- end }}
{{- end }}
