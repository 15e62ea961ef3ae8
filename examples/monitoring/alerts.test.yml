# Run with: promtool test rules examples/monitoring/alerts.test.yml
# Each test has one series that must fire the alert, and at least one that must not.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: 'up{job="lockstep",instance="a"}'
        values: 0x30
      - series: 'up{job="lockstep",instance="b"}'
        values: 1x30
    alert_rule_test:
      - alertname: LockstepDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: lockstep, instance: a }
            exp_annotations:
              summary: Prometheus cannot scrape the server.
  - interval: 1m
    input_series:
      - series: 'lockstep_has_leader{job="lockstep",instance="a",group="1"}'
        values: 0x30
      - series: 'lockstep_has_leader{job="lockstep",instance="b",group="1"}'
        values: 1x19 0 1x10
    alert_rule_test:
      - alertname: LockstepNoLeader
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: critical, job: lockstep, instance: a, group: "1" }
            exp_annotations:
              summary: The server has no contact with a quorum.
  - interval: 1m
    input_series:
      - series: 'lockstep_resident_bytes{job="lockstep",instance="a"}'
        values: 1x30
      - series: 'lockstep_resident_bytes{job="lockstep",instance="b"}'
        values: 1x30
      - series: 'lockstep_has_leader{job="lockstep",instance="b",group="1"}'
        values: 1x30
    alert_rule_test:
      - alertname: LockstepNoReplica
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: lockstep, instance: a }
            exp_annotations:
              summary: The server runs no replica of any group.
  - interval: 1m
    input_series:
      - series: 'lockstep_leader_changes_total{job="lockstep",instance="a"}'
        values: 1+1x30
      - series: 'lockstep_leader_changes_total{job="lockstep",instance="b"}'
        values: 1x10 2x20
    alert_rule_test:
      - alertname: LockstepFrequentElections
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: lockstep, instance: a }
            exp_annotations:
              summary: More than three leaders were elected in 15 minutes.
  - interval: 1m
    input_series:
      - series: 'lockstep_follower_lag_entries{job="lockstep",instance="a",follower="s2"}'
        values: 0+2000x30
      - series: 'lockstep_follower_lag_entries{job="lockstep",instance="a",follower="s3"}'
        values: 500x30
    alert_rule_test:
      - alertname: LockstepFollowerLag
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: lockstep, instance: a, follower: "s2" }
            exp_annotations:
              summary: A follower is more than 10,000 entries behind the leader.
  - interval: 1m
    input_series:
      - series: 'lockstep_request_duration_seconds_bucket{job="lockstep",instance="a",le="0.5"}'
        values: 0+90x30
      - series: 'lockstep_request_duration_seconds_bucket{job="lockstep",instance="a",le="1"}'
        values: 0+100x30
      - series: 'lockstep_request_duration_seconds_bucket{job="lockstep",instance="a",le="+Inf"}'
        values: 0+100x30
      - series: 'lockstep_request_duration_seconds_bucket{job="lockstep",instance="b",le="0.5"}'
        values: 0+100x30
      - series: 'lockstep_request_duration_seconds_bucket{job="lockstep",instance="b",le="1"}'
        values: 0+100x30
      - series: 'lockstep_request_duration_seconds_bucket{job="lockstep",instance="b",le="+Inf"}'
        values: 0+100x30
    alert_rule_test:
      - alertname: LockstepSlowRequests
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: lockstep, instance: a }
            exp_annotations:
              summary: The 99th percentile of request latency is above 500 ms.
  - interval: 1m
    input_series:
      - series: 'lockstep_fsync_duration_seconds_bucket{job="lockstep",instance="a",le="0.1"}'
        values: 0+90x30
      - series: 'lockstep_fsync_duration_seconds_bucket{job="lockstep",instance="a",le="0.25"}'
        values: 0+100x30
      - series: 'lockstep_fsync_duration_seconds_bucket{job="lockstep",instance="a",le="+Inf"}'
        values: 0+100x30
      - series: 'lockstep_fsync_duration_seconds_bucket{job="lockstep",instance="b",le="0.1"}'
        values: 0+100x30
      - series: 'lockstep_fsync_duration_seconds_bucket{job="lockstep",instance="b",le="0.25"}'
        values: 0+100x30
      - series: 'lockstep_fsync_duration_seconds_bucket{job="lockstep",instance="b",le="+Inf"}'
        values: 0+100x30
    alert_rule_test:
      - alertname: LockstepSlowFsync
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: lockstep, instance: a }
            exp_annotations:
              summary: The 99th percentile of fsync time is above 100 ms.
  - interval: 1m
    input_series:
      - series: 'lockstep_requests_total{job="lockstep",instance="a"}'
        values: 0+100x30
      - series: 'lockstep_request_errors_total{job="lockstep",instance="a",kind="UNKNOWN"}'
        values: 0+5x30
      - series: 'lockstep_requests_total{job="lockstep",instance="b"}'
        values: 0+100x30
      - series: 'lockstep_request_errors_total{job="lockstep",instance="b",kind="UNKNOWN"}'
        values: 0x30
      - series: 'lockstep_request_errors_total{job="lockstep",instance="b",kind="NOTLEADER"}'
        values: 0+50x30
    alert_rule_test:
      - alertname: LockstepRequestErrors
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: critical, job: lockstep, instance: a }
            exp_annotations:
              summary: More than 1% of requests fail with BUSY, OOM or UNKNOWN.
  - interval: 1m
    input_series:
      - series: 'lockstep_bytes{job="lockstep",instance="a"}'
        values: 81x30
      - series: 'lockstep_quota_bytes{job="lockstep",instance="a"}'
        values: 100x30
      - series: 'lockstep_bytes{job="lockstep",instance="b"}'
        values: 79x30
      - series: 'lockstep_quota_bytes{job="lockstep",instance="b"}'
        values: 100x30
    alert_rule_test:
      - alertname: LockstepQuotaNearlyFull
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: lockstep, instance: a }
            exp_annotations:
              summary: The state exceeds 80% of maxStateBytes. At the quota, writes are refused.
  - interval: 1m
    input_series:
      - series: 'lockstep_migrations{job="lockstep",instance="a",group="1"}'
        values: 1x30
      - series: 'lockstep_shards{job="lockstep",instance="a",group="1"}'
        values: 5x30
      - series: 'lockstep_migrations{job="lockstep",instance="a",group="2"}'
        values: 40-1x30
      - series: 'lockstep_shards{job="lockstep",instance="a",group="2"}'
        values: 0+1x30
      - series: 'lockstep_migrations{job="lockstep",instance="a",group="3"}'
        values: 0x30
      - series: 'lockstep_shards{job="lockstep",instance="a",group="3"}'
        values: 5x30
    alert_rule_test:
      - alertname: LockstepMigrationStuck
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: lockstep, instance: a, group: "1" }
            exp_annotations:
              summary: A migration is in flight, and no shard has arrived or left for 15 minutes.
  - interval: 1m
    input_series:
      - series: 'lockstep_disk_stalled_seconds{job="lockstep",instance="a"}'
        values: 0x18 5+60x11
      - series: 'lockstep_disk_stalled_seconds{job="lockstep",instance="b"}'
        values: 0x30
    alert_rule_test:
      - alertname: LockstepDiskStalled
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: critical, job: lockstep, instance: a }
            exp_annotations:
              summary: A write to the disk does not complete, so the server cannot serve.
  - interval: 1m
    input_series:
      - series: 'lockstep_writes_refused{job="lockstep",instance="a"}'
        values: 0x18 1x11
      - series: 'lockstep_writes_refused{job="lockstep",instance="b"}'
        values: 0x30
    alert_rule_test:
      - alertname: LockstepStatesDiffer
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: critical, job: lockstep, instance: a }
            exp_annotations:
              summary: The servers' states differ and none has a majority, so writes are refused.
  - interval: 1m
    input_series:
      - series: 'lockstep_follower_lagging{job="lockstep",instance="a"}'
        values: 1x30
      - series: 'lockstep_follower_lagging{job="lockstep",instance="b"}'
        values: 0x19 1 0x10
    alert_rule_test:
      - alertname: LockstepFollowerNotCatchingUp
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: lockstep, instance: a }
            exp_annotations:
              summary: A follower responds to the leader, but does not catch up.
  - interval: 1m
    input_series:
      - series: 'lockstep_memory_estimate_bytes{job="lockstep",instance="a"}'
        values: 81x30
      - series: 'lockstep_memory_limit_bytes{job="lockstep",instance="a"}'
        values: 100x30
      - series: 'lockstep_memory_estimate_bytes{job="lockstep",instance="b"}'
        values: 79x30
      - series: 'lockstep_memory_limit_bytes{job="lockstep",instance="b"}'
        values: 100x30
    alert_rule_test:
      - alertname: LockstepMemoryNearlyFull
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: lockstep, instance: a }
            exp_annotations:
              summary: The state exceeds 80% of its memory limit. At the limit, writes are refused.
  - interval: 1m
    input_series:
      - series: 'lockstep_heap_bytes{job="lockstep",instance="a"}'
        values: 91x30
      - series: 'lockstep_heap_limit_bytes{job="lockstep",instance="a"}'
        values: 100x30
      - series: 'lockstep_heap_bytes{job="lockstep",instance="b"}'
        values: 50x19 95 50x10
      - series: 'lockstep_heap_limit_bytes{job="lockstep",instance="b"}'
        values: 100x30
    alert_rule_test:
      - alertname: LockstepHeapNearlyExhausted
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: critical, job: lockstep, instance: a }
            exp_annotations:
              summary: The heap exceeds 90% of its limit. At the limit, the process exits.
  - interval: 1m
    input_series:
      - series: 'lockstep_clients{job="lockstep",instance="a"}'
        values: 81x30
      - series: 'lockstep_max_clients{job="lockstep",instance="a"}'
        values: 100x30
      - series: 'lockstep_clients{job="lockstep",instance="b"}'
        values: 79x30
      - series: 'lockstep_max_clients{job="lockstep",instance="b"}'
        values: 100x30
    alert_rule_test:
      - alertname: LockstepClientsNearLimit
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: lockstep, instance: a }
            exp_annotations:
              summary: Over 80% of the client connections are in use. At the limit, new clients are refused.
  - interval: 1m
    input_series:
      - series: 'lockstep_open_fds{job="lockstep",instance="a"}'
        values: 81x30
      - series: 'lockstep_max_fds{job="lockstep",instance="a"}'
        values: 100x30
      - series: 'lockstep_open_fds{job="lockstep",instance="b"}'
        values: 79x30
      - series: 'lockstep_max_fds{job="lockstep",instance="b"}'
        values: 100x30
    alert_rule_test:
      - alertname: LockstepDescriptorsNearLimit
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: lockstep, instance: a }
            exp_annotations:
              summary: Over 80% of the file descriptors are in use.
  - interval: 1m
    input_series:
      - series: 'lockstep_certificate_expiry_timestamp_seconds{job="lockstep",instance="a"}'
        values: 2592600x30
      - series: 'lockstep_certificate_expiry_timestamp_seconds{job="lockstep",instance="b"}'
        values: 2678400x30
    alert_rule_test:
      - alertname: LockstepCertificateExpiresSoon
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, job: lockstep, instance: a }
            exp_annotations:
              summary: A certificate expires within 30 days.
  - interval: 1m
    input_series:
      - series: 'lockstep_certificate_expiry_timestamp_seconds{job="lockstep",instance="a"}'
        values: 600x30
      - series: 'lockstep_certificate_expiry_timestamp_seconds{job="lockstep",instance="b"}'
        values: 345600x30
    alert_rule_test:
      - alertname: LockstepCertificateExpiryImminent
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: critical, job: lockstep, instance: a }
            exp_annotations:
              summary: A certificate expires within 3 days, or has expired.
