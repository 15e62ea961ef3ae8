# Example alert rules for Prometheus. docs/run/monitor.md describes each alert.
groups:
  - name: lockstep
    rules:
      - alert: LockstepDown
        expr: up{job="lockstep"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: Prometheus cannot scrape the server.
      - alert: LockstepNoLeader
        expr: lockstep_has_leader == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The server has no contact with a quorum.
      - alert: LockstepNoReplica
        expr: lockstep_resident_bytes unless on (job, instance) lockstep_has_leader
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The server runs no replica of any group.
      - alert: LockstepFrequentElections
        expr: increase(lockstep_leader_changes_total[15m]) > 3
        labels: { severity: warning }
        annotations:
          summary: More than three leaders were elected in 15 minutes.
      - alert: LockstepFollowerLag
        expr: lockstep_follower_lag_entries > 10000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A follower is more than 10,000 entries behind the leader.
      - alert: LockstepSlowRequests
        expr: histogram_quantile(0.99, rate(lockstep_request_duration_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The 99th percentile of request latency is above 500 ms.
      - alert: LockstepSlowFsync
        expr: histogram_quantile(0.99, rate(lockstep_fsync_duration_seconds_bucket[5m])) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The 99th percentile of fsync time is above 100 ms.
      - alert: LockstepRequestErrors
        expr: |
          sum without (kind) (rate(lockstep_request_errors_total{kind=~"BUSY|OOM|UNKNOWN"}[5m]))
            / rate(lockstep_requests_total[5m]) > 0.01
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: More than 1% of requests fail with BUSY, OOM or UNKNOWN.
      - alert: LockstepQuotaNearlyFull
        expr: lockstep_bytes / lockstep_quota_bytes > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The state exceeds 80% of maxStateBytes. At the quota, writes are refused.
      - alert: LockstepMigrationStuck
        expr: lockstep_migrations > 0 and changes(lockstep_shards[5m]) == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: A migration is in flight, and no shard has arrived or left for 15 minutes.
      - alert: LockstepDiskStalled
        expr: lockstep_disk_stalled_seconds > 0
        labels: { severity: critical }
        annotations:
          summary: A write to the disk does not complete, so the server cannot serve.
      - alert: LockstepStatesDiffer
        expr: lockstep_writes_refused == 1
        labels: { severity: critical }
        annotations:
          summary: The servers' states differ and none has a majority, so writes are refused.
      - alert: LockstepFollowerNotCatchingUp
        expr: lockstep_follower_lagging == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: A follower responds to the leader, but does not catch up.
      - alert: LockstepMemoryNearlyFull
        expr: lockstep_memory_estimate_bytes / lockstep_memory_limit_bytes > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The state exceeds 80% of its memory limit. At the limit, writes are refused.
      - alert: LockstepHeapNearlyExhausted
        expr: lockstep_heap_bytes / lockstep_heap_limit_bytes > 0.9
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: The heap exceeds 90% of its limit. At the limit, the process exits.
      - alert: LockstepClientsNearLimit
        expr: lockstep_clients / lockstep_max_clients > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Over 80% of the client connections are in use. At the limit, new clients are refused.
      - alert: LockstepDescriptorsNearLimit
        expr: lockstep_open_fds / lockstep_max_fds > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Over 80% of the file descriptors are in use.
      - alert: LockstepCertificateExpiresSoon
        expr: lockstep_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        labels: { severity: warning }
        annotations:
          summary: A certificate expires within 30 days.
      - alert: LockstepCertificateExpiryImminent
        expr: lockstep_certificate_expiry_timestamp_seconds - time() < 3 * 86400
        labels: { severity: critical }
        annotations:
          summary: A certificate expires within 3 days, or has expired.
