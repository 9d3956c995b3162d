{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- /* Only a value can ask for a new cluster: for Argo CD every sync is an installation, and `lookup` finds nothing. */}}
{{- if .Values.newCluster }}
{{- if not (int .Values.replicas) }}
{{- fail "newCluster needs members that run. Remove it for replicas=0, and for a restore." }}
{{- end }}
{{ include "atomix.job" (dict "root" . "task" "init" "script" "exec atomix init --timeout 1m" "restartPolicy" "OnFailure" "backoffLimit" 1000) }}
{{- end }}
