{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- if .Values.restore }}
{{- $member := printf "%s-0" (include "atomix.name" .) }}
{{- $address := printf "%s.%s:7001" $member (include "atomix.domain" .) }}
# The StatefulSet uses a claim that exists under the name it expects.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $member }}
  namespace: {{ quote .Release.Namespace }}
  labels:
    {{- include "atomix.selector" . | nindent 4 }}
    {{- with .Values.commonLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  {{- include "atomix.claim" .Values.storage | nindent 2 }}
---
{{ include "atomix.job" (dict "root" . "task" "restore" "script" (.Files.Get "files/restore.sh") "backoffLimit" 0
                              "arguments" (list "/var/lib/backups" .Values.restore "--data" "/var/lib/atomix/data" "--id" $member "--address" $address
                                                "--cluster-name" "atomix")
                              "claims" (dict "backups" (include "atomix.backupClaim" .) "atomix" (printf "data-%s" $member))
                              "resources" .Values.backup.resources) }}
{{- end }}
