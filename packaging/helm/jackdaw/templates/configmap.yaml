apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "jackdaw.metadata" (list . "") | nindent 2 }}
data:
  # The next upgrade's hook compares its values with these two.
  broker-count: {{ quote .Values.brokers.count }}
  fixed-values: {{ include "jackdaw.fixedValues" . | quote }}
  {{ include "jackdaw.provisionFile" . }}: |
    {{- include "jackdaw.provision" . | nindent 4 }}
  {{ include "jackdaw.manifestFile" . }}: |
    {{- include "jackdaw.manifest" . | nindent 4 }}
  client.properties: |
    {{- include "jackdaw.clientProperties" . | nindent 4 }}
  {{- range $pool := include "jackdaw.pools" . | fromYamlArray }}
  {{- range until (int .values.count) }}
  {{ include "jackdaw.name" $ }}{{ $pool.suffix }}-{{ . }}.properties: |
    {{- include "jackdaw.serverProperties" (dict "root" $ "pool" $pool "ordinal" .) | nindent 4 }}
  {{- end }}
  {{- end }}
