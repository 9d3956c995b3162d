{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- if and .Values.access.enabled (int .Values.replicas) }}
{{- $arguments := list .Values.tls.name "own" "" }}
{{- range .Values.access.rules }}
{{- $arguments = concat $arguments (list .name .level (default "" .prefix)) }}
{{- end }}
{{- /* It fails until the cluster has a leader, and Kubernetes starts its container again. */}}
{{ include "atomix.job" (dict "root" . "task" "access" "script" (.Files.Get "files/access.sh") "arguments" $arguments
                              "restartPolicy" "OnFailure" "backoffLimit" 1000) }}
{{- end }}
