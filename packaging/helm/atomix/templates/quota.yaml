{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- $quota := include "atomix.quota" . | int64 }}
{{- $fitting := include "atomix.fittingQuota" . | int64 }}
{{- if and $fitting (gt $quota $fitting) }}
{{- fail (printf "quota: %s does not fit into a member's memory of %s. Set quota to at most %dMiB, or the memory in resources to at least %dMi."
                 .Values.quota (include "atomix.memory" .) $fitting (add (div (add1 (mul $quota 7)) 2) 128)) }}
{{- end }}
{{- if and $quota (int .Values.replicas) }}
{{ include "atomix.job" (dict "root" . "task" "quota" "script" (.Files.Get "files/quota.sh") "restartPolicy" "OnFailure" "backoffLimit" 1000
                              "arguments" (list (printf "%dMiB" $quota) (ternary "if-new" "always" (eq .Values.quota "auto")))) }}
{{- end }}
