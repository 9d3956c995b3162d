# SPDX-License-Identifier: Apache-2.0
# Alert rules for Prometheus: add this file to `rule_files`.
groups:
  - name: atomix
    rules:
      - alert: AtomixNoLeader
        expr: atomix_has_leader == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} knows no leader"
          description: Bring a majority of the members up, and check the network between them.
      - alert: AtomixSeveralClusters
        expr: count by (job) (count by (job, uuid) (atomix_cluster_info)) > 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The servers of {{ $labels.job }} are {{ $value }} separate clusters"
          description: Keep the cluster that has the right data. Stop the other servers, and start them with --join and empty data directories.
      - alert: AtomixSurvivesNoFailure
        # Clusters of one or two members never survive a failure.
        expr: atomix_failures_survived == 0 and on (job, instance) count by (job, instance) (atomix_member_up) > 2
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The cluster {{ $labels.job }} survives no more failures"
          description: Stop no member. Run atomix status, and repair the members that it names.
      - alert: AtomixUnhealthy
        expr: atomix_problem == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The cluster {{ $labels.job }} has a problem: {{ $labels.member }} {{ $labels.problem }}"
          description: Run atomix status. It names the cause and the remedy.
      - alert: AtomixServerDown
        # The alert itself remembers the server after the first day.
        expr: up == 0 and on (job, instance) (max_over_time(atomix_info[1d]) or ALERTS{alertname="AtomixServerDown"})
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: Read its log, and start it again.
      - alert: AtomixAllServersDown
        expr: |
          count by (job) (up == 0)
            and on (job) (max_over_time(atomix_info[1d]) or ALERTS{alertname="AtomixAllServersDown"})
            unless on (job) atomix_info
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No server of {{ $labels.job }} answers"
          description: Read their logs, and start them again. If they run, check the network and the certificates of Prometheus.
      - alert: AtomixClusterVanished
        # It ends after a day: the cluster may have been removed on purpose.
        expr: count by (job) (max_over_time(atomix_info[1d])) unless on (job) (atomix_info or up == 0)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus finds no server of {{ $labels.job }} any more"
          description: Check that the servers or their pods exist, and that service discovery lists them.
      - alert: AtomixNoMetrics
        expr: absent_over_time(atomix_info[1d])
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: No cluster is monitored, so the other alerts cannot fire
          description: Let Prometheus scrape the --admin port of every member.
      - alert: AtomixMemberUnreachable
        expr: atomix_member_up == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The leader does not hear {{ $labels.member }}"
          description: Start the member, or replace it with atomix server --join --replace.
      - alert: AtomixMemberBehind
        expr: atomix_member_lag_entries > 50000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} is far behind the leader"
          description: Check its disk and network.
      - alert: AtomixFrequentElections
        expr: increase(atomix_leader_changes_total[15m]) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} sees frequent changes of leader"
          description: Check network, disks and CPU, or raise --election-timeout.
      - alert: AtomixSlowWrites
        expr: histogram_quantile(0.99, rate(atomix_write_duration_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Writes at {{ $labels.instance }} are slow"
          description: Its log says where the time of slow writes goes.
      - alert: AtomixSlowDisk
        expr: histogram_quantile(0.99, rate(atomix_sync_duration_seconds_bucket[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is slow"
          description: Give the data directory a disk of its own.
      - alert: AtomixQueueNearLimit
        expr: atomix_queue_used / atomix_queue_limit > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.queue }} at {{ $labels.instance }} is nearly full"
          description: A client or member sends too much or reads too slowly.
      - alert: AtomixStatesDiffer
        expr: atomix_state_differences > 0
        labels: {severity: critical}
        annotations:
          summary: "The state of {{ $labels.instance }} differs from that of another member"
          description: atomix status names the resource. A member that differs from a majority stops.
      - alert: AtomixFileWasDamaged
        # A member may find the damage before its first scrape.
        expr: >-
          increase(atomix_damaged_files_total[1h]) > 0
          or (atomix_damaged_files_total > 0 unless atomix_damaged_files_total offset 1h)
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has found a damaged file"
          description: atomix status names the file, and says what the member has done. Check its disk.
      - alert: AtomixDamageNotMended
        expr: atomix_damaged_files > 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has not replaced a damaged file for ten minutes"
          description: atomix status says what the member waits for. Restart no other member meanwhile.
      - alert: AtomixMachineThrows
        expr: increase(atomix_machine_exceptions_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "A state machine at {{ $labels.instance }} throws exceptions"
          description: Its log names resource, operation and entry.
      - alert: AtomixUpgradeUnfinished
        expr: atomix_pending_features > 0
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "The upgrade of {{ $labels.instance }} is not finished"
          description: See atomix upgrade status, then run atomix upgrade finish.
      - alert: AtomixFewFilesLeft
        expr: process_open_fds / process_max_fds > 0.8 and on (job, instance) atomix_info
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running out of open files"
          description: Raise LimitNOFILE.
      - alert: AtomixMemoryNearLimit
        # Needs kube-state-metrics. Without a limit the request counts: a node that lacks memory evicts pods beyond it first.
        expr: |
          (max_over_time(process_resident_memory_bytes[15m]) and on (job, instance) atomix_info)
            / on (namespace, pod) group_left () (
              max by (namespace, pod) (kube_pod_container_resource_limits{container="atomix", resource="memory"} > 0)
              or max by (namespace, pod) (kube_pod_container_resource_requests{container="atomix", resource="memory"} > 0))
            > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has used {{ $value | humanizePercentage }} of its memory"
          description: Give the pods more memory, or delete data and lower the quota.
      - alert: AtomixClockWrong
        expr: abs(atomix_clock_offset_seconds) > 5
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the majority's by {{ $value | humanizeDuration }}"
          description: Check the time synchronization (NTP) of its machine.
      - alert: AtomixDiskFillsUp
        expr: atomix_disk_full_seconds < 3 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within three days"
          description: Add room, or delete resources.
      - alert: AtomixNoRoomForSnapshot
        expr: atomix_disk_free_bytes < 2 * atomix_state_bytes + 256 * 2^20
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full"
          description: Add room. The cluster refuses more data when a majority has no room for a snapshot.
      - alert: AtomixQuotaNearlyUsed
        # A quota of 0 means none. Beyond the first 1,024, each resource counts 1 KiB.
        expr: max by (job) ((atomix_state_bytes + 1024 * clamp_min(atomix_resources - 1024, 0)) / (atomix_quota_bytes > 0)) > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The state of {{ $labels.job }} takes {{ $value | humanizePercentage }} of its quota"
          description: Delete data, or raise the quota with atomix quota set. Beyond it, the cluster refuses more data.
      - alert: AtomixWritesRefused
        # By job, so that a change of leader does not restart the wait. A write can also be too large for the room that is left.
        expr: max by (job) (atomix_refuses_data) == 1 or sum by (job) (increase(atomix_refused_writes_total[5m])) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The cluster {{ $labels.job }} refuses writes that add data"
          description: Run atomix status. Delete data, raise the quota, or add room on the disks.
      - alert: AtomixStoreFull
        expr: atomix_full_stores > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A store of {{ $labels.job }} is full or nearly so"
          description: atomix status names it. Remove keys, or raise its quota with atomix store configure.
      - alert: AtomixCertificateExpires
        expr: atomix_certificate_expiry_seconds < 14 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires within two weeks"
          description: Replace the file. No restart is needed.
      - alert: AtomixBadTlsFiles
        expr: atomix_tls_reload_failed == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use its new TLS files"
          description: Its log says why. Correct them before the next restart.
      # These two watch the Helm chart's CronJob through kube-state-metrics. The chart suspends it while the cluster is stopped.
      - alert: AtomixBackupTooOld
        # A schedule with longer pauses than a day is fine while its last run has succeeded and the next one is not due.
        expr: |
          time() - max by (namespace, cronjob) (kube_cronjob_status_last_successful_time{cronjob=~".*atomix.*-backup"}) > 86400
            unless on (namespace, cronjob) (
              kube_cronjob_status_last_successful_time >= kube_cronjob_status_last_schedule_time
              and on (namespace, cronjob) kube_cronjob_next_schedule_time > time())
            unless on (namespace, cronjob) (kube_cronjob_spec_suspend == 1 unless on (namespace) atomix_info)
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "The last backup of {{ $labels.namespace }}/{{ $labels.cronjob }} is {{ $value | humanizeDuration }} old"
          description: Read the log of its last job, and check that the CronJob is not suspended.
      - alert: AtomixBackupNeverSucceeded
        expr: |
          max by (namespace, cronjob) (kube_cronjob_created{cronjob=~".*atomix.*-backup"})
            unless on (namespace, cronjob) kube_cronjob_status_last_successful_time
            unless on (namespace, cronjob) (
              kube_cronjob_next_schedule_time > time() unless on (namespace, cronjob) kube_cronjob_status_last_schedule_time)
            unless on (namespace, cronjob) (kube_cronjob_spec_suspend == 1 unless on (namespace) atomix_info)
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.namespace }}/{{ $labels.cronjob }} has never saved a backup"
          description: Read the log of its last job, and check that the CronJob is not suspended.
