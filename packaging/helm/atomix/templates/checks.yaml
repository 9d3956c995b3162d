{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- /* Refuses values that do not go together, and changes that would stop the cluster. `lookup` finds nothing in `helm template`. */}}
{{- $name := include "atomix.name" . }}
{{- $replicas := int .Values.replicas }}
{{- $mode := include "atomix.tlsMode" . }}

{{- /* The Secret has no default name: without `lookup`, an upgrade of a plain cluster would then render, and its pods not start. */}}
{{- if and (eq $mode "off") (not .Values.insecure) }}
{{- fail "Members need TLS: make certificates with atomix cert, and name their Secret in tls.secret. To run without TLS, set insecure=true. A cluster that runs without TLS must be upgraded with insecure=true first." }}
{{- end }}
{{- if and (eq $mode "allow") (not .Values.insecure) }}
{{- fail "tls.mode=allow admits callers without TLS, so it needs insecure=true." }}
{{- end }}
{{- if and (eq $mode "require") .Values.insecure }}
{{- fail "insecure would be ignored with tls.mode=require: remove it. A cluster that runs without TLS needs tls.mode=allow first." }}
{{- end }}
{{- if eq $replicas 2 }}
{{- fail "replicas: two members survive no failure. Use 3 or more, or 1 for a trial." }}
{{- end }}
{{- if and .Values.access.enabled (ne $mode "require") }}
{{- fail "access.enabled needs tls.secret, and tls.mode=require." }}
{{- end }}
{{- if and .Values.access.rules (not .Values.access.enabled) }}
{{- fail "access.rules would be ignored: set access.enabled=true." }}
{{- end }}
{{- if and (eq $mode "off") (or .Values.tls.crl (eq .Values.etcd.clientCerts "optional")) }}
{{- fail "tls.crl and etcd.clientCerts=optional need tls.secret." }}
{{- end }}
{{- if and .Values.monitoring.podMonitor (ne $mode "off") (not .Values.monitoring.clientSecret) }}
{{- fail "With TLS, Prometheus needs a client certificate: set monitoring.clientSecret." }}
{{- end }}
{{- $policy := .Values.networkPolicy | default dict }}
{{- $hasPolicy := dig "enabled" "auto" $policy }}
{{- if and .Values.monitoring.podMonitor $hasPolicy (not $policy.admin) }}
{{- fail "The network policy would block Prometheus: name its pods in networkPolicy.admin." }}
{{- end }}
{{- $decided := "^(id|address|listen|admin|admin-local-page|data|storage|cluster.*|join|replace|(no-)?new-cluster|tls.*|insecure|etcd-(listen|advertise|client-certs))$" }}
{{- range keys .Values.options }}
{{- if regexMatch $decided . }}
{{- fail (printf "options.%s: the chart decides this option. Remove it." .) }}
{{- end }}
{{- $known := "segment-size no-sync election-timeout heartbeat machine-thread kind quorum-hint backup-count replace-after log-format slow-request scrub-interval etcd-max-request-bytes etcd-max-txn-ops etcd-progress-interval" }}
{{- if not (has . (splitList " " $known)) }}
{{- fail (printf "options.%s is no option of the server. These are: %s." . $known) }}
{{- end }}
{{- end }}
{{- range .Values.extraEnv }}
{{- $option := ternary (trimPrefix "ATOMIX_" .name | lower | replace "_" "-") "" (hasPrefix "ATOMIX_" .name) }}
{{- if or (regexMatch $decided $option) (has .name (list "NAMESPACE" "DOMAIN" "FOUNDERS" "ATOMIX_CONNECT")) }}
{{- fail (printf "extraEnv: the chart decides the variable %s. Remove it." .name) }}
{{- end }}
{{- if hasKey $.Values.options $option }}
{{- fail (printf "extraEnv: options.%s also sets %s. Remove one of them." $option .name) }}
{{- end }}
{{- end }}
{{- range $value, $labels := pick .Values "commonLabels" "podLabels" "jobPodLabels" }}
{{- range keys $labels }}
{{- if regexMatch "^app.kubernetes.io/(name|instance|component|managed-by|part-of)$" . }}
{{- fail (printf "%s: the chart decides the label %s. Remove it." $value .) }}
{{- end }}
{{- end }}
{{- end }}
{{- $account := .Values.serviceAccount | default dict }}
{{- if and $account.annotations (not $account.create) }}
{{- fail "serviceAccount.annotations would be ignored: set serviceAccount.create=true." }}
{{- end }}
{{- range .Values.access.rules }}
{{- if eq (empty .prefix) (empty .all) }}
{{- fail (printf "access.rules: give %s either a prefix that is not empty, or all: true for all resources." .name) }}
{{- end }}
{{- if and (eq .name $.Values.tls.name) .all (ne .level "own") }}
{{- fail (printf "access.rules: %s must stay an administrator, because the chart's jobs use its certificate." .name) }}
{{- end }}
{{- end }}

{{- if .Values.restore }}
{{- if ne $replicas 0 }}
{{- fail "restore needs replicas=0. When its job is complete, set restore to \"\" and start the members." }}
{{- end }}
{{- range list 1 2 }}
{{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s-%d" $name .) }}
{{- fail (printf "restore: the claim data-%s-%d still holds the old cluster. Delete the claims of all members first." $name .) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* A pod that is gone is still a member. The claim of each one is deleted after its member was removed. */}}
{{- $claim := printf "data-%s-%d" $name (add1 $replicas) }}
{{- if and (gt $replicas 0) (lookup "v1" "PersistentVolumeClaim" .Release.Namespace $claim) }}
{{- fail (printf "replicas=%d could lose the majority: the claim %s exists. Shrink by one pod at a time; after each step, run atomix member remove and delete that pod's claim." $replicas $claim) }}
{{- end }}

{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- if and (gt $replicas 1) (dig "status" "readyReplicas" 0 $running) }}
{{- $before := "off" }}
{{- range (first $running.spec.template.spec.containers).env }}
{{- if eq .name "ATOMIX_TLS" }}{{ $before = .value }}{{ end }}
{{- end }}
{{- if has (list $before $mode) (list (list "off" "require") (list "require" "off")) }}
{{- fail "Members with and without TLS cannot talk. Upgrade with tls.secret, insecure=true and tls.mode=allow first, and wait for all pods." }}
{{- end }}
{{- if and .Values.access.enabled (ne $before "require") }}
{{- fail "Upgrade with tls.mode=require first, wait for all pods, and then set access.enabled." }}
{{- end }}
{{- end }}
{{- if and $running (eq (toString $hasPolicy) "auto") }}
{{- if not (lookup "networking.k8s.io/v1" "NetworkPolicy" .Release.Namespace $name) }}
{{- fail "A network policy would cut off Prometheus, and clients in other namespaces. Name them in networkPolicy.admin and networkPolicy.clients, and set networkPolicy.enabled=true; or set it to false." }}
{{- end }}
{{- end }}
