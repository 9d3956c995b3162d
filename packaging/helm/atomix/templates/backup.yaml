{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- if .Values.backup.enabled }}
{{- $backup := .Values.backup }}
{{- $claims := dict "backups" (include "atomix.backupClaim" .) }}
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "atomix.metadata" (list . "-backup") | nindent 2 }}
spec:
  schedule: {{ quote $backup.schedule }}
  concurrencyPolicy: Forbid
  suspend: {{ eq (int .Values.replicas) 0 }}
  jobTemplate:
    {{- with .Values.commonLabels }}
    metadata:
      labels:
        {{- toYaml . | nindent 8 }}
    {{- end }}
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: {{ int $backup.deadlineSeconds }}
      template:
        {{- include "atomix.jobPod" (dict "root" . "task" "backup" "script" (.Files.Get "files/backup.sh") "claims" $claims
                                          "arguments" (list "/var/lib/backups" (int $backup.keep)) "resources" $backup.resources) | nindent 8 }}
{{- if not $backup.existingClaim }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "atomix.metadata" (list . "-backup") | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  {{- include "atomix.claim" $backup | nindent 2 }}
---
{{- /* Many storage classes bind a claim only for a pod. Without one, `helm install --wait` would wait for the first backup. */}}
{{ include "atomix.job" (dict "root" . "task" "volume" "claims" $claims "arguments" (list "/var/lib/backups") "backoffLimit" 0
                              "script" `[ -w "$1" ] || { echo "$1 is not writable: check podSecurityContext." >&2; exit 1; }`) }}
{{- end }}
{{- end }}
