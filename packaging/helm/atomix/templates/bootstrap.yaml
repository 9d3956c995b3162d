{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- /*
Allows the first pods to found a cluster, which they do only if all their volumes are empty. The pods' template does not depend
on it, so its removal restarts nothing. Release.IsInstall would be wrong for a chart that becomes a dependency in an upgrade.
*/}}
{{- $name := include "atomix.name" . }}
{{- $allowed := eq (toString .Values.newCluster) "true" }}
{{- if eq (toString .Values.newCluster) "auto" }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $isNew := not (or $set (lookup "v1" "Pod" .Release.Namespace (printf "%s-0" $name))) }}
{{- $wasAllowed := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-bootstrap" $name) }}
{{- $allowed = or $isNew (and $wasAllowed (not (dig "status" "readyReplicas" 0 $set))) }}
{{- end }}
{{- if and $allowed (not .Values.restore) }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "atomix.metadata" (list . "-bootstrap") | nindent 2 }}
data:
  new-cluster: "yes"
{{- end }}
