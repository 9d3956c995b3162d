# SPDX-License-Identifier: Apache-2.0
# Unit tests of the alert rules: promtool test rules alerts_test.yml. Most have a second instance that must stay quiet.
rule_files: [../../packaging/monitoring/alerts.yml]
evaluation_interval: 1m
tests:
  - name: AtomixNoLeader
    interval: 1m
    input_series:
      - {series: 'atomix_has_leader{job="a",instance="n1"}', values: 0x30}
      - {series: 'atomix_has_leader{job="a",instance="n2"}', values: 1x30}
    alert_rule_test:
      - {alertname: AtomixNoLeader, eval_time: 0m, exp_alerts: []}
      - alertname: AtomixNoLeader
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, job: a, instance: n1}
            exp_annotations:
              summary: n1 knows no leader
              description: Bring a majority of the members up, and check the network between them.
  - name: AtomixSeveralClusters
    interval: 1m
    input_series:
      - {series: 'atomix_cluster_info{job="a",instance="n1",uuid="x"}', values: 1x5}
      - {series: 'atomix_cluster_info{job="a",instance="n2",uuid="y"}', values: 1x5}
      - {series: 'atomix_cluster_info{job="b",instance="n3",uuid="z"}', values: 1x5}
      - {series: 'atomix_cluster_info{job="b",instance="n4",uuid="z"}', values: 1x5}
    alert_rule_test:
      - alertname: AtomixSeveralClusters
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, job: a}
            exp_annotations:
              summary: The servers of a are 2 separate clusters
              description: Keep the cluster that has the right data. Stop the other servers, and start them with --join and empty data directories.
  - name: AtomixSurvivesNoFailure, but not for a cluster of one
    interval: 1m
    input_series:
      - {series: 'atomix_failures_survived{job="a",instance="n1"}', values: 0x9}
      - {series: 'atomix_member_up{job="a",instance="n1",member="n1"}', values: 1x9}
      - {series: 'atomix_member_up{job="a",instance="n1",member="n2"}', values: 1x9}
      - {series: 'atomix_member_up{job="a",instance="n1",member="n3"}', values: 1x9}
      - {series: 'atomix_failures_survived{job="b",instance="n1"}', values: 0x9}
      - {series: 'atomix_member_up{job="b",instance="n1",member="n1"}', values: 1x9}
    alert_rule_test:
      - {alertname: AtomixSurvivesNoFailure, eval_time: 4m, exp_alerts: []}
      - alertname: AtomixSurvivesNoFailure
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: a, instance: n1}
            exp_annotations:
              summary: The cluster a survives no more failures
              description: Stop no member. Run atomix status, and repair the members that it names.
  - name: AtomixUnhealthy
    interval: 1m
    input_series:
      - {series: 'atomix_problem{job="a",instance="n1",member="n3",problem="silent"}', values: 1x5}
    alert_rule_test:
      - {alertname: AtomixUnhealthy, eval_time: 1m, exp_alerts: []}
      - alertname: AtomixUnhealthy
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1, member: n3, problem: silent}
            exp_annotations:
              summary: "The cluster a has a problem: n3 silent"
              description: Run atomix status. It names the cause and the remedy.
  - name: One server is down, and a target of another program
    interval: 1m
    input_series:
      - {series: 'up{job="a",instance="n1"}', values: 1 0x9}
      - {series: 'atomix_info{job="a",instance="n1"}', values: 1 stale}
      - {series: 'up{job="a",instance="n2"}', values: 1x10}
      - {series: 'atomix_info{job="a",instance="n2"}', values: 1x10}
      - {series: 'up{job="other",instance="n1"}', values: 1 0x9}
    alert_rule_test:
      - {alertname: AtomixServerDown, eval_time: 2m, exp_alerts: []}
      - alertname: AtomixServerDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1}
            exp_annotations:
              summary: n1 does not answer
              description: Read its log, and start it again.
      - {alertname: AtomixAllServersDown, eval_time: 10m, exp_alerts: []}
      - {alertname: AtomixClusterVanished, eval_time: 10m, exp_alerts: []}
  - name: After a day, an outage is still reported, and so is an unfinished upgrade
    interval: 1m
    input_series:
      - {series: 'up{job="a",instance="n1"}', values: 1 0x1500}
      - {series: 'atomix_info{job="a",instance="n1"}', values: 1 stale}
      - {series: 'up{job="b",instance="n1"}', values: 1x1501}
      - {series: 'atomix_info{job="b",instance="n1"}', values: 1x1501}
      - {series: 'atomix_pending_features{job="a",instance="n1"}', values: 1x1440}
      - {series: 'atomix_pending_features{job="a",instance="n2"}', values: 0x1440}
    alert_rule_test:
      - {alertname: AtomixUpgradeUnfinished, eval_time: 23h, exp_alerts: []}
      - alertname: AtomixUpgradeUnfinished
        eval_time: 24h
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1}
            exp_annotations:
              summary: The upgrade of n1 is not finished
              description: See atomix upgrade status, then run atomix upgrade finish.
      - {alertname: AtomixAllServersDown, eval_time: 1m, exp_alerts: []}
      - alertname: AtomixAllServersDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, job: a}
            exp_annotations:
              summary: No server of a answers
              description: Read their logs, and start them again. If they run, check the network and the certificates of Prometheus.
      - alertname: AtomixAllServersDown
        eval_time: 25h
        exp_alerts:
          - exp_labels: {severity: critical, job: a}
            exp_annotations:
              summary: No server of a answers
              description: Read their logs, and start them again. If they run, check the network and the certificates of Prometheus.
      - alertname: AtomixServerDown
        eval_time: 25h
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1}
            exp_annotations:
              summary: n1 does not answer
              description: Read its log, and start it again.
      - {alertname: AtomixClusterVanished, eval_time: 10m, exp_alerts: []}
      - {alertname: AtomixNoMetrics, eval_time: 25h, exp_alerts: []}
  - name: All servers are down, and come back
    interval: 1m
    input_series:
      - {series: 'up{job="a",instance="n1"}', values: 1 0x4 1x4}
      - {series: 'atomix_info{job="a",instance="n1"}', values: 1 stale _x4 1x4}
    alert_rule_test:
      - alertname: AtomixAllServersDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: a}
            exp_annotations:
              summary: No server of a answers
              description: Read their logs, and start them again. If they run, check the network and the certificates of Prometheus.
      - {alertname: AtomixAllServersDown, eval_time: 6m, exp_alerts: []}
      - {alertname: AtomixServerDown, eval_time: 6m, exp_alerts: []}
  - name: The targets of one cluster vanish; the pods of another one only get new addresses
    interval: 1m
    input_series:
      - {series: 'up{job="a",instance="n1"}', values: 1 stale}
      - {series: 'atomix_info{job="a",instance="n1"}', values: 1 stale}
      - {series: 'atomix_info{job="b",instance="n1"}', values: 1 stale}
      - {series: 'atomix_info{job="b",instance="n2"}', values: _x2 1x9}
    alert_rule_test:
      - {alertname: AtomixClusterVanished, eval_time: 5m, exp_alerts: []}
      - alertname: AtomixClusterVanished
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, job: a}
            exp_annotations:
              summary: Prometheus finds no server of a any more
              description: Check that the servers or their pods exist, and that service discovery lists them.
      - {alertname: AtomixAllServersDown, eval_time: 6m, exp_alerts: []}
  - name: No server was ever scraped
    interval: 1m
    input_series:
      - {series: 'up{job="a",instance="n1"}', values: 0x20}
    alert_rule_test:
      - {alertname: AtomixNoMetrics, eval_time: 14m, exp_alerts: []}
      - alertname: AtomixNoMetrics
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: No cluster is monitored, so the other alerts cannot fire
              description: Let Prometheus scrape the --admin port of every member.
  - name: AtomixMemberUnreachable
    interval: 1m
    input_series:
      - {series: 'atomix_member_up{job="a",instance="n1",member="n3"}', values: 0x30}
      - {series: 'atomix_member_up{job="a",instance="n2",member="n3"}', values: 1x30}
    alert_rule_test:
      - {alertname: AtomixMemberUnreachable, eval_time: 1m, exp_alerts: []}
      - alertname: AtomixMemberUnreachable
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1, member: n3}
            exp_annotations:
              summary: The leader does not hear n3
              description: Start the member, or replace it with atomix server --join --replace.
  - name: AtomixMemberBehind
    interval: 1m
    input_series:
      - {series: 'atomix_member_lag_entries{job="a",instance="n1",member="n3"}', values: 50001x30}
      - {series: 'atomix_member_lag_entries{job="a",instance="n2",member="n3"}', values: 50000x30}
    alert_rule_test:
      - {alertname: AtomixMemberBehind, eval_time: 9m, exp_alerts: []}
      - alertname: AtomixMemberBehind
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1, member: n3}
            exp_annotations:
              summary: n3 is far behind the leader
              description: Check its disk and network.
  - name: AtomixFrequentElections
    interval: 1m
    input_series:
      - {series: 'atomix_leader_changes_total{job="a",instance="n1"}', values: 0+1x30}
      - {series: 'atomix_leader_changes_total{job="a",instance="n2"}', values: 9x30}
    alert_rule_test:
      - {alertname: AtomixFrequentElections, eval_time: 5m, exp_alerts: []}
      - alertname: AtomixFrequentElections
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1}
            exp_annotations:
              summary: n1 sees frequent changes of leader
              description: Check network, disks and CPU, or raise --election-timeout.
  - name: AtomixSlowWrites
    interval: 1m
    input_series:
      - {series: 'atomix_write_duration_seconds_bucket{job="a",instance="n1",le="0.05"}', values: 0+50x20}
      - {series: 'atomix_write_duration_seconds_bucket{job="a",instance="n1",le="0.5"}', values: 0+50x20}
      - {series: 'atomix_write_duration_seconds_bucket{job="a",instance="n1",le="1"}', values: 0+100x20}
      - {series: 'atomix_write_duration_seconds_bucket{job="a",instance="n1",le="+Inf"}', values: 0+100x20}
      - {series: 'atomix_write_duration_seconds_bucket{job="a",instance="n2",le="0.05"}', values: 0+100x20}
      - {series: 'atomix_write_duration_seconds_bucket{job="a",instance="n2",le="0.5"}', values: 0+100x20}
      - {series: 'atomix_write_duration_seconds_bucket{job="a",instance="n2",le="1"}', values: 0+100x20}
      - {series: 'atomix_write_duration_seconds_bucket{job="a",instance="n2",le="+Inf"}', values: 0+100x20}
    alert_rule_test:
      - {alertname: AtomixSlowWrites, eval_time: 9m, exp_alerts: []}
      - alertname: AtomixSlowWrites
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1}
            exp_annotations:
              summary: Writes at n1 are slow
              description: Its log says where the time of slow writes goes.
  - name: AtomixSlowDisk
    interval: 1m
    input_series:
      - {series: 'atomix_sync_duration_seconds_bucket{job="a",instance="n1",le="0.05"}', values: 0+50x20}
      - {series: 'atomix_sync_duration_seconds_bucket{job="a",instance="n1",le="0.5"}', values: 0+50x20}
      - {series: 'atomix_sync_duration_seconds_bucket{job="a",instance="n1",le="1"}', values: 0+100x20}
      - {series: 'atomix_sync_duration_seconds_bucket{job="a",instance="n1",le="+Inf"}', values: 0+100x20}
      - {series: 'atomix_sync_duration_seconds_bucket{job="a",instance="n2",le="0.05"}', values: 0+100x20}
      - {series: 'atomix_sync_duration_seconds_bucket{job="a",instance="n2",le="0.5"}', values: 0+100x20}
      - {series: 'atomix_sync_duration_seconds_bucket{job="a",instance="n2",le="1"}', values: 0+100x20}
      - {series: 'atomix_sync_duration_seconds_bucket{job="a",instance="n2",le="+Inf"}', values: 0+100x20}
    alert_rule_test:
      - {alertname: AtomixSlowDisk, eval_time: 9m, exp_alerts: []}
      - alertname: AtomixSlowDisk
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1}
            exp_annotations:
              summary: The disk of n1 is slow
              description: Give the data directory a disk of its own.
  - name: AtomixQueueNearLimit
    interval: 1m
    input_series:
      - {series: 'atomix_queue_used{job="a",instance="n1",queue="q"}', values: 81x30}
      - {series: 'atomix_queue_used{job="a",instance="n2",queue="q"}', values: 80x30}
      - {series: 'atomix_queue_limit{job="a",instance="n1",queue="q"}', values: 100x30}
      - {series: 'atomix_queue_limit{job="a",instance="n2",queue="q"}', values: 100x30}
    alert_rule_test:
      - {alertname: AtomixQueueNearLimit, eval_time: 4m, exp_alerts: []}
      - alertname: AtomixQueueNearLimit
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1, queue: q}
            exp_annotations:
              summary: q at n1 is nearly full
              description: A client or member sends too much or reads too slowly.
  - name: AtomixStatesDiffer
    interval: 1m
    input_series:
      - {series: 'atomix_state_differences{job="a",instance="n1"}', values: 1x30}
      - {series: 'atomix_state_differences{job="a",instance="n2"}', values: 0x30}
    alert_rule_test:
      - alertname: AtomixStatesDiffer
        eval_time: 0m
        exp_alerts:
          - exp_labels: {severity: critical, job: a, instance: n1}
            exp_annotations:
              summary: The state of n1 differs from that of another member
              description: atomix status names the resource. A member that differs from a majority stops.
  - name: AtomixFileWasDamaged
    interval: 1m
    input_series:
      - {series: 'atomix_damaged_files_total{job="a",instance="n1"}', values: 1x90}
      - {series: 'atomix_damaged_files_total{job="a",instance="n2"}', values: 0x70 1x20}
    alert_rule_test:
      - alertname: AtomixFileWasDamaged
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1}
            exp_annotations:
              summary: n1 has found a damaged file
              description: atomix status names the file, and says what the member has done. Check its disk.
      - alertname: AtomixFileWasDamaged
        eval_time: 80m
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n2}
            exp_annotations:
              summary: n2 has found a damaged file
              description: atomix status names the file, and says what the member has done. Check its disk.
  - name: AtomixDamageNotMended
    interval: 1m
    input_series:
      - {series: 'atomix_damaged_files{job="a",instance="n1"}', values: 1x30}
      - {series: 'atomix_damaged_files{job="a",instance="n2"}', values: 1x3 0x27}
    alert_rule_test:
      - {alertname: AtomixDamageNotMended, eval_time: 9m, exp_alerts: []}
      - alertname: AtomixDamageNotMended
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, job: a, instance: n1}
            exp_annotations:
              summary: n1 has not replaced a damaged file for ten minutes
              description: atomix status says what the member waits for. Restart no other member meanwhile.
  - name: AtomixMachineThrows
    interval: 1m
    input_series:
      - {series: 'atomix_machine_exceptions_total{job="a",instance="n1"}', values: 0 1x20}
    alert_rule_test:
      - alertname: AtomixMachineThrows
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1}
            exp_annotations:
              summary: A state machine at n1 throws exceptions
              description: Its log names resource, operation and entry.
      - {alertname: AtomixMachineThrows, eval_time: 12m, exp_alerts: []}
  - name: AtomixFewFilesLeft
    interval: 1m
    input_series:
      - {series: 'process_open_fds{job="a",instance="n1"}', values: 81x30}
      - {series: 'process_open_fds{job="a",instance="n2"}', values: 99x30}
      - {series: 'process_max_fds{job="a",instance="n1"}', values: 100x30}
      - {series: 'process_max_fds{job="a",instance="n2"}', values: 100x30}
      - {series: 'atomix_info{job="a",instance="n1"}', values: 1x30}
    alert_rule_test:
      - {alertname: AtomixFewFilesLeft, eval_time: 4m, exp_alerts: []}
      - alertname: AtomixFewFilesLeft
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1}
            exp_annotations:
              summary: n1 is running out of open files
              description: Raise LimitNOFILE.
  - name: AtomixDiskFillsUp
    interval: 1m
    input_series:
      - {series: 'atomix_disk_full_seconds{job="a",instance="n1"}', values: 200000x60}
      - {series: 'atomix_disk_full_seconds{job="a",instance="n2"}', values: 300000x60}
    alert_rule_test:
      - {alertname: AtomixDiskFillsUp, eval_time: 59m, exp_alerts: []}
      - alertname: AtomixDiskFillsUp
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1}
            exp_annotations:
              summary: The disk of n1 will be full within three days
              description: Add room, or delete resources.
  - name: AtomixNoRoomForSnapshot
    interval: 1m
    input_series:
      - {series: 'atomix_disk_free_bytes{job="a",instance="n1"}', values: 2200000000x30}
      - {series: 'atomix_disk_free_bytes{job="a",instance="n2"}', values: 2300000000x30}
      - {series: 'atomix_state_bytes{job="a",instance="n1"}', values: 1000000000x30}
      - {series: 'atomix_state_bytes{job="a",instance="n2"}', values: 1000000000x30}
    alert_rule_test:
      - {alertname: AtomixNoRoomForSnapshot, eval_time: 4m, exp_alerts: []}
      - alertname: AtomixNoRoomForSnapshot
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: a, instance: n1}
            exp_annotations:
              summary: The disk of n1 is nearly full
              description: Add room. The cluster refuses more data when a majority has no room for a snapshot.
  - name: AtomixQuotaNearlyUsed, but not at 80% or without a quota
    interval: 1m
    input_series:
      - {series: 'atomix_resources{job="a",instance="n1"}', values: 1114x9}
      - {series: 'atomix_resources{job="b",instance="n1"}', values: 1024x9}
      - {series: 'atomix_resources{job="c",instance="n1"}', values: 1x9}
      - {series: 'atomix_state_bytes{job="a",instance="n1"}', values: 7168x9}
      - {series: 'atomix_quota_bytes{job="a",instance="n1"}', values: 102400x9}
      - {series: 'atomix_state_bytes{job="b",instance="n1"}', values: 80x9}
      - {series: 'atomix_quota_bytes{job="b",instance="n1"}', values: 100x9}
      - {series: 'atomix_state_bytes{job="c",instance="n1"}', values: 97x9}
      - {series: 'atomix_quota_bytes{job="c",instance="n1"}', values: 0x9}
    alert_rule_test:
      - {alertname: AtomixQuotaNearlyUsed, eval_time: 4m, exp_alerts: []}
      - alertname: AtomixQuotaNearlyUsed
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: a}
            exp_annotations:
              summary: The state of a takes 97% of its quota
              description: Delete data, or raise the quota with atomix quota set. Beyond it, the cluster refuses more data.
  - name: AtomixWritesRefused, through a change of leader
    interval: 1m
    input_series:
      - {series: 'atomix_refuses_data{job="a",instance="n1"}', values: 1 0x5}
      - {series: 'atomix_refuses_data{job="a",instance="n2"}', values: 0 1 0x4}
    alert_rule_test:
      - {alertname: AtomixWritesRefused, eval_time: 0m, exp_alerts: []}
      - alertname: AtomixWritesRefused
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, job: a}
            exp_annotations:
              summary: The cluster a refuses writes that add data
              description: Run atomix status. Delete data, raise the quota, or add room on the disks.
      - {alertname: AtomixWritesRefused, eval_time: 2m, exp_alerts: []}
  - name: AtomixWritesRefused, when only some writes do not fit
    interval: 1m
    input_series:
      - {series: 'atomix_refuses_data{job="a",instance="n1"}', values: 0x10}
      - {series: 'atomix_refused_writes_total{job="a",instance="n1",reason="quota"}', values: 0 3x9}
    alert_rule_test:
      - alertname: AtomixWritesRefused
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, job: a}
            exp_annotations:
              summary: The cluster a refuses writes that add data
              description: Run atomix status. Delete data, raise the quota, or add room on the disks.
      - {alertname: AtomixWritesRefused, eval_time: 7m, exp_alerts: []}
  - name: AtomixStoreFull
    interval: 1m
    input_series:
      - {series: 'atomix_full_stores{job="a",instance="n1"}', values: 1x30}
      - {series: 'atomix_full_stores{job="a",instance="n2"}', values: 0x30}
    alert_rule_test:
      - {alertname: AtomixStoreFull, eval_time: 0m, exp_alerts: []}
      - alertname: AtomixStoreFull
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, job: a, instance: n1}
            exp_annotations:
              summary: A store of a is full or nearly so
              description: atomix status names it. Remove keys, or raise its quota with atomix store configure.
  - name: AtomixCertificateExpires
    interval: 1m
    input_series:
      - {series: 'atomix_certificate_expiry_seconds{job="a",instance="n1",certificate="own"}', values: 1200000x60}
      - {series: 'atomix_certificate_expiry_seconds{job="a",instance="n2",certificate="own"}', values: 1300000x60}
    alert_rule_test:
      - {alertname: AtomixCertificateExpires, eval_time: 59m, exp_alerts: []}
      - alertname: AtomixCertificateExpires
        eval_time: 1h
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1, certificate: own}
            exp_annotations:
              summary: A certificate of n1 expires within two weeks
              description: Replace the file. No restart is needed.
  - name: AtomixBadTlsFiles
    interval: 1m
    input_series:
      - {series: 'atomix_tls_reload_failed{job="a",instance="n1"}', values: 1x30}
      - {series: 'atomix_tls_reload_failed{job="a",instance="n2"}', values: 0x30}
    alert_rule_test:
      - {alertname: AtomixBadTlsFiles, eval_time: 4m, exp_alerts: []}
      - alertname: AtomixBadTlsFiles
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1}
            exp_annotations:
              summary: n1 cannot use its new TLS files
              description: Its log says why. Correct them before the next restart.
  - name: AtomixMemoryNearLimit, by the limit or else the request, and only for members
    interval: 1m
    input_series:
      - {series: 'atomix_info{job="a",instance="peak",namespace="x",pod="peak"}', values: 1x9}
      - {series: 'process_resident_memory_bytes{job="a",instance="peak",namespace="x",pod="peak"}', values: 500 950 500x9}
      - {series: 'kube_pod_container_resource_limits{namespace="x",pod="peak",container="atomix",resource="memory"}', values: 1000x9}
      - {series: 'kube_pod_container_resource_requests{namespace="x",pod="peak",container="atomix",resource="memory"}', values: 100x9}
      - {series: 'atomix_info{job="a",instance="no-limit",namespace="x",pod="no-limit"}', values: 1x9}
      - {series: 'process_resident_memory_bytes{job="a",instance="no-limit",namespace="x",pod="no-limit"}', values: 950x9}
      - {series: 'kube_pod_container_resource_requests{namespace="x",pod="no-limit",container="atomix",resource="memory"}', values: 1000x9}
      - {series: 'atomix_info{job="a",instance="fine",namespace="x",pod="fine"}', values: 1x9}
      - {series: 'process_resident_memory_bytes{job="a",instance="fine",namespace="x",pod="fine"}', values: 800x9}
      - {series: 'kube_pod_container_resource_limits{namespace="x",pod="fine",container="atomix",resource="memory"}', values: 1000x9}
      - {series: 'kube_pod_container_resource_requests{namespace="x",pod="fine",container="atomix",resource="memory"}', values: 100x9}
      - {series: 'process_resident_memory_bytes{job="a",instance="other",namespace="x",pod="other"}', values: 950x9}
      - {series: 'kube_pod_container_resource_limits{namespace="x",pod="other",container="atomix",resource="memory"}', values: 1000x9}
    alert_rule_test:
      - {alertname: AtomixMemoryNearLimit, eval_time: 4m, exp_alerts: []}
      - alertname: AtomixMemoryNearLimit
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: peak, namespace: x, pod: peak}
            exp_annotations:
              summary: peak has used 95% of its memory
              description: Give the pods more memory, or delete data and lower the quota.
          - exp_labels: {severity: warning, job: a, instance: no-limit, namespace: x, pod: no-limit}
            exp_annotations:
              summary: no-limit has used 95% of its memory
              description: Give the pods more memory, or delete data and lower the quota.
  - name: AtomixClockWrong, ahead or behind
    interval: 1m
    input_series:
      - {series: 'atomix_clock_offset_seconds{job="a",instance="n1"}', values: 6x5}
      - {series: 'atomix_clock_offset_seconds{job="a",instance="n2"}', values: -6x5}
      - {series: 'atomix_clock_offset_seconds{job="a",instance="n3"}', values: 5x5}
      - {series: 'atomix_clock_offset_seconds{job="a",instance="n4"}', values: -5x5}
      - {series: 'atomix_clock_offset_seconds{job="a",instance="n5"}', values: 60 0x4}
    alert_rule_test:
      - {alertname: AtomixClockWrong, eval_time: 1m, exp_alerts: []}
      - alertname: AtomixClockWrong
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, job: a, instance: n1}
            exp_annotations:
              summary: The clock of n1 differs from the majority's by 6s
              description: Check the time synchronization (NTP) of its machine.
          - exp_labels: {severity: warning, job: a, instance: n2}
            exp_annotations:
              summary: The clock of n2 differs from the majority's by 6s
              description: Check the time synchronization (NTP) of its machine.
  - name: AtomixBackupTooOld. The namespace names the case; the time is in seconds since the test began
    interval: 5m
    input_series:
      - {series: 'kube_cronjob_status_last_successful_time{namespace="failing",cronjob="atomix-backup"}', values: -165600x30}
      - {series: 'kube_cronjob_status_last_schedule_time{namespace="failing",cronjob="atomix-backup"}', values: -600x30}
      - {series: 'kube_cronjob_next_schedule_time{namespace="failing",cronjob="atomix-backup"}', values: 85800x30}
      - {series: 'kube_cronjob_status_last_successful_time{namespace="overdue",cronjob="atomix-backup"}', values: -165600x30}
      - {series: 'kube_cronjob_status_last_schedule_time{namespace="overdue",cronjob="atomix-backup"}', values: -165700x30}
      - {series: 'kube_cronjob_next_schedule_time{namespace="overdue",cronjob="atomix-backup"}', values: -79300x30}
      - {series: 'kube_cronjob_status_last_successful_time{namespace="suspended",cronjob="atomix-backup"}', values: -165600x30}
      - {series: 'kube_cronjob_status_last_schedule_time{namespace="suspended",cronjob="atomix-backup"}', values: -165700x30}
      - {series: 'kube_cronjob_spec_suspend{namespace="suspended",cronjob="atomix-backup"}', values: 1x30}
      - {series: 'atomix_info{namespace="suspended"}', values: 1x30}
      - {series: 'kube_cronjob_status_last_successful_time{namespace="stopped",cronjob="atomix-backup"}', values: -165600x30}
      - {series: 'kube_cronjob_status_last_schedule_time{namespace="stopped",cronjob="atomix-backup"}', values: -165700x30}
      - {series: 'kube_cronjob_spec_suspend{namespace="stopped",cronjob="atomix-backup"}', values: 1x30}
      - {series: 'kube_cronjob_status_last_successful_time{namespace="weekly",cronjob="atomix-backup"}', values: -165600x30}
      - {series: 'kube_cronjob_status_last_schedule_time{namespace="weekly",cronjob="atomix-backup"}', values: -165700x30}
      - {series: 'kube_cronjob_next_schedule_time{namespace="weekly",cronjob="atomix-backup"}', values: 439100x30}
      - {series: 'kube_cronjob_status_last_successful_time{namespace="recent",cronjob="atomix-backup"}', values: -3600x30}
      - {series: 'kube_cronjob_status_last_schedule_time{namespace="recent",cronjob="atomix-backup"}', values: -600x30}
      - {series: 'kube_cronjob_next_schedule_time{namespace="recent",cronjob="atomix-backup"}', values: 85800x30}
      - {series: 'kube_cronjob_status_last_successful_time{namespace="foreign",cronjob="mysql-backup"}', values: -165600x30}
    alert_rule_test:
      - {alertname: AtomixBackupTooOld, eval_time: 119m, exp_alerts: []}
      - alertname: AtomixBackupTooOld
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, namespace: failing, cronjob: atomix-backup}
            exp_annotations:
              summary: The last backup of failing/atomix-backup is 2d 0h 0m 0s old
              description: Read the log of its last job, and check that the CronJob is not suspended.
          - exp_labels: {severity: warning, namespace: overdue, cronjob: atomix-backup}
            exp_annotations:
              summary: The last backup of overdue/atomix-backup is 2d 0h 0m 0s old
              description: Read the log of its last job, and check that the CronJob is not suspended.
          - exp_labels: {severity: warning, namespace: suspended, cronjob: atomix-backup}
            exp_annotations:
              summary: The last backup of suspended/atomix-backup is 2d 0h 0m 0s old
              description: Read the log of its last job, and check that the CronJob is not suspended.
  - name: AtomixBackupNeverSucceeded. The namespace names the case
    interval: 5m
    input_series:
      - {series: 'kube_cronjob_created{namespace="failing",cronjob="atomix-backup"}', values: -900x30}
      - {series: 'kube_cronjob_status_last_schedule_time{namespace="failing",cronjob="atomix-backup"}', values: -600x30}
      - {series: 'kube_cronjob_next_schedule_time{namespace="failing",cronjob="atomix-backup"}', values: 85800x30}
      - {series: 'kube_cronjob_created{namespace="overdue",cronjob="atomix-backup"}', values: -900x30}
      - {series: 'kube_cronjob_next_schedule_time{namespace="overdue",cronjob="atomix-backup"}', values: -600x30}
      - {series: 'kube_cronjob_created{namespace="not-due",cronjob="atomix-backup"}', values: -900x30}
      - {series: 'kube_cronjob_next_schedule_time{namespace="not-due",cronjob="atomix-backup"}', values: 85800x30}
      - {series: 'kube_cronjob_created{namespace="stopped",cronjob="atomix-backup"}', values: -900x30}
      - {series: 'kube_cronjob_spec_suspend{namespace="stopped",cronjob="atomix-backup"}', values: 1x30}
      - {series: 'kube_cronjob_created{namespace="fine",cronjob="atomix-backup"}', values: -900x30}
      - {series: 'kube_cronjob_status_last_schedule_time{namespace="fine",cronjob="atomix-backup"}', values: -600x30}
      - {series: 'kube_cronjob_status_last_successful_time{namespace="fine",cronjob="atomix-backup"}', values: -500x30}
      - {series: 'kube_cronjob_created{namespace="foreign",cronjob="mysql-backup"}', values: -900x30}
    alert_rule_test:
      - {alertname: AtomixBackupNeverSucceeded, eval_time: 119m, exp_alerts: []}
      - alertname: AtomixBackupNeverSucceeded
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, namespace: failing, cronjob: atomix-backup}
            exp_annotations:
              summary: failing/atomix-backup has never saved a backup
              description: Read the log of its last job, and check that the CronJob is not suspended.
          - exp_labels: {severity: warning, namespace: overdue, cronjob: atomix-backup}
            exp_annotations:
              summary: overdue/atomix-backup has never saved a backup
              description: Read the log of its last job, and check that the CronJob is not suspended.
