# SPDX-License-Identifier: Apache-2.0
# The manual is docs/operate/helm.md.

image: atomix:local  # the image that you have built, of version 0.14.0 or later
program: atomix  # or a program of that image that calls atomix::server_main
imagePullSecrets: []  # such as [{name: registry}]
replicas: 3  # 3 or more; 1 for a trial; 0 stops all members and keeps their volumes
clusterDomain: cluster.local
# true runs `atomix init` in a job, which creates a cluster if the first pods' volumes are empty. Set it for the installation only.
newCluster: false
# Further options of `atomix server`, such as {election-timeout: 1s, log-format: json}.
options: {}
# Further variables of the members, as in a container's `env` and `envFrom`.
extraEnv: []
extraEnvFrom: []  # such as [{configMapRef: {name: tuning}}]

storage:  # Kubernetes does not let an upgrade change these two
  size: 10Gi
  className: ""  # empty: the default class
resources:  # no CPU limit: throttling delays heartbeats
  requests: {cpu: 500m, memory: 1Gi}
# The largest state, such as 500MiB. It needs 3.5 times as much memory, plus 128Mi: of the limit, or else of the request.
# "auto" gives a new cluster the quota that fits, up to 2GiB, and changes no other cluster. "" leaves it to `atomix quota set`.
quota: auto
onePodPerNode: true  # false for a trial on a single node
affinity: {}  # in addition to onePodPerNode. Its nodeAffinity applies to the pods of jobs too
topologySpreadConstraints: []
# These apply to the pods of jobs too.
nodeSelector: {}
tolerations: []
priorityClassName: ""
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
serviceAccount:  # no pod mounts its token
  create: false
  name: ""  # empty: the StatefulSet's name with `create`, else the namespace's default account
  annotations: {}

commonLabels: {}  # of all objects and pods, except the members' claims
podLabels: {}  # of the members
podAnnotations: {}
jobPodLabels: {}
jobPodAnnotations: {}  # for example, to keep out a sidecar that never ends

service:
  ipFamilyPolicy: PreferDualStack  # or SingleStack, RequireDualStack
  ipFamilies: []  # such as [IPv6, IPv4]. Kubernetes does not let an upgrade change the first

networkPolicy:
  # Members and jobs may reach only the members and DNS. "auto" is true, but refuses to upgrade members that have no policy yet.
  enabled: auto
  # Other pods that may connect, as in a NetworkPolicy's `from`. An empty list admits none.
  clients: [{podSelector: {}}]  # ports 7001 and 2379. The default is every pod of this namespace
  admin: []  # port 7080, for Prometheus. Probes and `kubectl port-forward` need no entry
  extraEgress: []  # further rules, for example for a sidecar, or for DNS on another port than 53

# Allows an empty tls.secret, or tls.mode=allow. Every pod that reaches the members then has full access.
insecure: false
tls:
  secret: ""  # required: a Secret with tls.crt, tls.key and ca.crt, which `atomix cert` makes
  name: atomix-member  # the common name in that certificate
  mode: require  # "allow" is the step between no TLS and "require"
  crl: false  # whether the Secret also has revocation lists, as ca.crl

access:
  enabled: false  # needs TLS. A job makes `rules` the only rules, beside that of tls.name as an administrator
  rules: []  # such as [{name: billing, level: write, prefix: billing/}, {name: auditor, level: read, all: true}]

etcd:
  enabled: false  # etcd's API on port 2379, with a Service of its own
  clientCerts: required  # with TLS, "optional" asks for a certificate or a password, and "none" for neither

backup:
  enabled: false
  schedule: "0 3 * * *"
  keep: 7
  deadlineSeconds: 3600  # a backup that hangs must not block the next ones
  existingClaim: ""  # empty: the chart makes a claim, which outlives the release
  size: 20Gi  # for `keep` backups, and one more
  className: ""
  resources:  # also of the job that restores
    requests: {cpu: 100m, memory: 128Mi}

# With replicas=0: "latest", or a file on the volume of the backups. A job restores it for the first member.
restore: ""

monitoring:  # objects of the Prometheus Operator
  podMonitor: false
  clientSecret: ""  # with TLS: a Secret like tls.secret, with the client certificate of Prometheus
  rules: false  # the rules cover all clusters that Prometheus scrapes, so turn them on in one release only
  labels: {}  # those by which your Prometheus selects these objects
