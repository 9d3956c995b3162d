{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "atomix.metadata" (list . "") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "atomix.selector" . | nindent 6 }}
