{{- $count := toString .Values.brokers.count }}
{{- $script := print (include "jackdaw.requireImage" .) "\n" (.Files.Get "files/prepare.sh") | replace "\r" "" }}
{{- $prepare := list "bash" "-c" $script "prepare.sh"
      $count (include "jackdaw.text" .Values.jobs.drainThrottle) (include "jackdaw.fixedValues" . | replace "$" "$$") }}
{{- $provision := list "bash" "-ex" (print "/etc/jackdaw/config/" (include "jackdaw.provisionFile" .)) }}
{{- $test := list "bash" "-c" (.Files.Get "files/test.sh" | replace "\r" "") "test.sh" $count }}
{{ include "jackdaw.hookJob" (dict "root" . "suffix" "-prepare" "command" $prepare "retries" 0 "optional" true
      "events" "pre-upgrade,pre-rollback") }}
---
{{ include "jackdaw.hookJob" (dict "root" . "suffix" "-provision" "command" $provision "retries" 3
      "events" "post-install,post-upgrade,post-rollback") }}
---
apiVersion: v1
kind: Pod
metadata:
  {{- include "jackdaw.jobMetadata" (list . "-test") | nindent 2 }}
  annotations:
    {{- merge (dict "helm.sh/hook" "test") .Values.jobs.podAnnotations | toYaml | nindent 4 }}
spec:
  {{- include "jackdaw.cliPodSpec" (dict "root" . "command" $test) | nindent 2 }}
