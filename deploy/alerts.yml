# Prometheus rules for a Walrus.Cloud network. docs/reference/metrics.md says what to do when one fires.
groups:
  - name: walrus
    rules:
      - alert: WalrusProcessDown
        expr: up{job=~".*walrus.*"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The process {{ $labels.instance }} does not respond to Prometheus.

      # The rules below use metrics that the processes report. This one fires when there are none.
      - alert: WalrusGatewaysDown
        expr: absent(walrus_node_up)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: No gateway responds to Prometheus.

      # These two cover every problem that /health reports. docs/reference/health.md lists them.
      - alert: WalrusUnhealthy
        expr: walrus_health_problem{status="unhealthy", problem!="drained"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A role of {{ $labels.instance }} is out of service ({{ $labels.problem }}). Its log or its status says why.

      - alert: WalrusDegraded
        expr: walrus_health_problem{status="degraded"} == 1 or walrus_health_problem{problem="drained"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The process {{ $labels.instance }} is degraded ({{ $labels.problem }}). Its log says why.

      - alert: WalrusNodeDown
        expr: walrus_node_up == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Storage node {{ $labels.node }} does not respond to the gateway {{ $labels.instance }}.

      - alert: WalrusStoresFail
        expr: increase(walrus_stores_total{result="failed"}[5m]) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The gateway {{ $labels.instance }} fails to store blobs.

      - alert: WalrusReadsFail
        expr: increase(walrus_reads_total{result="failed"}[5m]) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The gateway {{ $labels.instance }} fails to read blobs.

      - alert: WalrusLedgerStands
        expr: walrus_ledger_lag_seconds > 120
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The process {{ $labels.instance }} has seen no new block for {{ humanizeDuration $value }}.

      - alert: WalrusLedgerAhead
        expr: -walrus_ledger_lag_seconds > 60
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The ledger's time is ahead of the clock of {{ $labels.instance }} by {{ $value | humanizeDuration }}.

      - alert: WalrusClockWrong
        expr: abs(walrus_clock_leap_seconds) > 60
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The clock of {{ $labels.instance }} is off by {{ $value | humanizeDuration }}.

      - alert: WalrusRoundsFail
        expr: increase(walrus_consensus_failed_rounds_total[10m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Rounds keep failing when {{ $labels.member }} is the proposer.

      # The series starts with the first double vote, which increase() would miss.
      - alert: WalrusDoubleVote
        expr: >-
          increase(walrus_consensus_double_votes_total[1h]) > 0
          or (walrus_consensus_double_votes_total > 0 unless walrus_consensus_double_votes_total offset 1h)
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.member }} voted twice in one round; {{ $labels.instance }} has the evidence.

      - alert: WalrusOneNodeCanHalt
        expr: walrus_consensus_halting_nodes == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: One node alone can halt the ledger, because it holds a third of the shards or more.

      - alert: WalrusEpochOverdue
        expr: walrus_epoch_overdue_seconds > 600
        labels: {severity: critical}
        annotations:
          summary: The next step of the epoch is {{ humanizeDuration $value }} late.

      - alert: WalrusShardsMoveSlowly
        expr: walrus_epoch_phase{phase="ChangeSync"} == 1
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: The nodes have not got their new shards after 6 hours.

      - alert: WalrusRepairsPending
        expr: walrus_node_repairs > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: Storage node {{ $labels.node }} has lacked parts of blobs for an hour; {{ $value }} blobs now.

      - alert: WalrusDiskDamaged
        expr: increase(walrus_node_damage_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: The store of node {{ $labels.node }} has damaged records.

      - alert: WalrusStorageUnproven
        expr: walrus_node_unproven > 0
        labels: {severity: warning}
        annotations:
          summary: Storage node {{ $labels.node }} has not proven {{ $value }} of its shards in its last storage challenge.

      - alert: WalrusCapacityShort
        expr: walrus_capacity_left_days < 30
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: All capacity is sold in {{ printf "%.0f" $value }} days.

      - alert: WalrusRunningOut
        expr: walrus_outlook_left_seconds{owner="operator"} < 28 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: On {{ $labels.instance }}, {{ $labels.kind }} {{ $labels.name }} runs out in {{ humanizeDuration $value }}.

      - alert: WalrusRunsOutThisWeek
        expr: walrus_outlook_left_seconds{owner="operator"} < 7 * 86400
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: On {{ $labels.instance }}, {{ $labels.kind }} {{ $labels.name }} runs out in {{ humanizeDuration $value }}.

      # Any user can cause this one, so it should not page anybody.
      - alert: WalrusContentExpires
        expr: min by (kind) (walrus_outlook_left_seconds{owner="user"}) < 28 * 86400
        for: 15m
        labels: {severity: info}
        annotations:
          summary: The next {{ $labels.kind }} expires in {{ humanizeDuration $value }}.

      # A layout that never had a margin, such as a single disk, does not raise this one. Releases before 1.4 have only the second metric.
      - alert: WalrusRedundancyLow
        expr: walrus_margin_exhausted == 1 or walrus_shards_held_percent < 50
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Blobs are unreadable, or one more failure can make them so. `walrus status` names the disks and nodes.

      - alert: WalrusFeesHigh
        expr: walrus_fee_surge > 100
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Transactions pay {{ printf "%.0f" $value }} times the floor price.

      - alert: WalrusPoolFull
        expr: walrus_consensus_pool_percent > 90
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The pool of {{ $labels.instance }} is full, and evicts the cheapest transactions.

      - alert: WalrusS3FundsLow
        expr: walrus_s3_funded_time_seconds < 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The S3 account can extend its blobs by only {{ humanizeDuration $value }}.

      - alert: WalrusS3NamesUnsaved
        expr: walrus_s3_unsaved_time_seconds > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: S3 names have changed, and their last snapshot is {{ humanizeDuration $value }} old.

      - alert: WalrusS3ChoresFail
        expr: increase(walrus_s3_chores_total{result="failed"}[10m]) > 0
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: The S3 chore {{ $labels.chore }} keeps failing on {{ $labels.instance }}.

      # The series starts with the first loss, which increase() would miss.
      - alert: WalrusS3ObjectsLost
        expr: walrus_s3_chores_total{result="lost"} > 0
        labels: {severity: critical}
        annotations:
          summary: S3 objects are lost; the log of {{ $labels.instance }} names their blobs.

      - alert: WalrusLightClientFreezes
        expr: walrus_health_problem{problem=~"light_client_expiring|light_client_frozen"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The light client of the keeper on {{ $labels.instance }} is about to freeze, or has frozen.

      - alert: WalrusKeeperFundsLow
        expr: walrus_health_problem{problem=~"keeper_gas_low|keeper_wal_low"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The keeper on {{ $labels.instance }} is running out of gas or WAL.
