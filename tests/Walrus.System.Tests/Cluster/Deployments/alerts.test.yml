# Each rule of deploy/alerts.yml, by what Prometheus would see. Run: promtool test rules FILE
rule_files: [../../../../deploy/alerts.yml]
tests:
  - name: A healthy network raises nothing
    interval: 1m
    input_series:
      - {series: 'up{job="walrus", instance="gateway:31415"}', values: 1x600}
      - {series: 'up{job="another", instance="elsewhere:80"}', values: 0x600}
      - {series: 'walrus_node_up{instance="gateway:31415", node="0"}', values: 1x600}
      - {series: 'walrus_stores_total{instance="gateway:31415", result="failed"}', values: 3x600}
      - {series: 'walrus_stores_total{instance="gateway:31415", result="refused"}', values: 0+5x600}
      - {series: 'walrus_reads_total{instance="gateway:31415", result="failed"}', values: 3x600}
      - {series: 'walrus_reads_total{instance="gateway:31415", result="abandoned"}', values: 0+5x600}
      - {series: 'walrus_ledger_lag_seconds{instance="gateway:31415"}', values: 30x600}
      - {series: 'walrus_epoch_overdue_seconds{instance="gateway:31415"}', values: 0x600}
      - {series: 'walrus_epoch_phase{instance="gateway:31415", phase="ChangeSync"}', values: 1x300 0x300}
      - {series: 'walrus_epoch_phase{instance="gateway:31415", phase="ChangeDone"}', values: 0x300 1x300}
      - {series: 'walrus_node_repairs{instance="node:9185", node="0"}', values: 0x100 9x50 0x450}
      - {series: 'walrus_node_damage_total{instance="node:9185", node="0"}', values: 2x600}
      - {series: 'walrus_node_unproven{instance="node:9185", node="0"}', values: 0x600}
      - {series: 'walrus_capacity_left_days{instance="gateway:31415"}', values: 400x600}
      - {series: 'walrus_consensus_failed_rounds_total{instance="gateway:31415", member="node-1"}', values: 1x100 2x100 3x400}
      - {series: 'walrus_consensus_halting_nodes{instance="gateway:31415"}', values: 2x600}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[10h])', eval_time: 10h, exp_samples: []}

  - name: Processes report problems
    interval: 1m
    input_series:
      - {series: 'walrus_health_problem{instance="a:1", problem="spool_full", status="degraded"}', values: 0x2 1x10}
      - {series: 'walrus_health_problem{instance="a:1", problem="drained", status="unhealthy"}', values: 1x12}
      - {series: 'walrus_health_problem{instance="a:1", problem="clock_wrong", status="degraded"}', values: 1x2 0x10}
      - {series: 'walrus_health_problem{instance="b:1", problem="s3_database", status="unhealthy"}', values: 1x12}
    alert_rule_test:
      - alertname: WalrusUnhealthy
        eval_time: 9m
        exp_alerts:
          - exp_labels: {severity: critical, instance: 'b:1', problem: s3_database, status: unhealthy}
            exp_annotations: {summary: 'A role of b:1 is out of service (s3_database). Its log or its status says why.'}
      - alertname: WalrusDegraded
        eval_time: 9m
        exp_alerts:
          - exp_labels: {severity: warning, instance: 'a:1', problem: spool_full, status: degraded}
            exp_annotations: {summary: 'The process a:1 is degraded (spool_full). Its log says why.'}
          - exp_labels: {severity: warning, instance: 'a:1', problem: drained, status: unhealthy}
            exp_annotations: {summary: 'The process a:1 is degraded (drained). Its log says why.'}

  - name: All processes are down
    interval: 1m
    input_series:
      - {series: 'up{job="walrus", instance="gateway:31415"}', values: 1x5 0x10}
      - {series: 'walrus_node_up{instance="gateway:31415", node="0"}', values: 1x5 stale}
    alert_rule_test:
      - alertname: WalrusProcessDown
        eval_time: 9m
        exp_alerts:
          - exp_labels: {severity: critical, job: walrus, instance: 'gateway:31415'}
            exp_annotations: {summary: 'The process gateway:31415 does not respond to Prometheus.'}
      - alertname: WalrusGatewaysDown
        eval_time: 9m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: No gateway responds to Prometheus.}

  - name: Prometheus was never told where the gateways are
    interval: 1m
    input_series: []
    alert_rule_test:
      - alertname: WalrusGatewaysDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: No gateway responds to Prometheus.}

  - name: A storage node is down, and requests fail
    interval: 1m
    input_series:
      - {series: 'walrus_node_up{instance="gateway:31415", node="3"}', values: 1x5 0x20}
      - {series: 'walrus_stores_total{instance="gateway:31415", result="failed"}', values: 0x5 1+1x20}
      - {series: 'walrus_reads_total{instance="gateway:31415", result="failed"}', values: 0x5 1+1x20}
    alert_rule_test:
      - alertname: WalrusNodeDown
        eval_time: 9m
        exp_alerts:
          - exp_labels: {severity: warning, instance: 'gateway:31415', node: 3}
            exp_annotations: {summary: 'Storage node 3 does not respond to the gateway gateway:31415.'}
      - alertname: WalrusStoresFail
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, instance: 'gateway:31415', result: failed}
            exp_annotations: {summary: 'The gateway gateway:31415 fails to store blobs.'}
      - alertname: WalrusReadsFail
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, instance: 'gateway:31415', result: failed}
            exp_annotations: {summary: 'The gateway gateway:31415 fails to read blobs.'}

  - name: The ledger stands, and the epoch with it
    interval: 1m
    input_series:
      - {series: 'walrus_ledger_lag_seconds{instance="gateway:31415"}', values: 0+60x30}
      - {series: 'walrus_epoch_overdue_seconds{instance="gateway:31415"}', values: 0+60x30}
    alert_rule_test:
      - alertname: WalrusLedgerStands
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, instance: 'gateway:31415'}
            exp_annotations: {summary: 'The process gateway:31415 has seen no new block for 5m 0s.'}
      - alertname: WalrusEpochOverdue
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: critical, instance: 'gateway:31415'}
            exp_annotations: {summary: The next step of the epoch is 11m 0s late.}

  - name: A clock was a day ahead, and another is a day behind
    interval: 1m
    input_series:
      - {series: 'walrus_ledger_lag_seconds{instance="gateway:31415"}', values: -86400x10}
      - {series: 'walrus_clock_leap_seconds{instance="node:9185"}', values: 0 -86400x10}
    alert_rule_test:
      - alertname: WalrusLedgerAhead
        eval_time: 1m
        exp_alerts: []
      - alertname: WalrusLedgerAhead
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: critical, instance: 'gateway:31415'}
            exp_annotations: {summary: "The ledger's time is ahead of the clock of gateway:31415 by 1d 0h 0m 0s."}
      - alertname: WalrusClockWrong
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, instance: 'node:9185'}
            exp_annotations: {summary: 'The clock of node:9185 is off by 1d 0h 0m 0s.'}

  - name: Shards do not arrive, and blobs are not repaired
    interval: 1m
    input_series:
      - {series: 'walrus_epoch_phase{instance="gateway:31415", phase="ChangeSync"}', values: 1x400}
      - {series: 'walrus_node_repairs{instance="node:9185", node="0"}', values: 7x400}
    alert_rule_test:
      - alertname: WalrusShardsMoveSlowly
        eval_time: 361m
        exp_alerts:
          - exp_labels: {severity: warning, instance: 'gateway:31415', phase: ChangeSync}
            exp_annotations: {summary: The nodes have not got their new shards after 6 hours.}
      - alertname: WalrusRepairsPending
        eval_time: 61m
        exp_alerts:
          - exp_labels: {severity: warning, instance: 'node:9185', node: 0}
            exp_annotations: {summary: Storage node 0 has lacked parts of blobs for an hour; 7 blobs now.}

  - name: A disk is damaged, and shards are unproven
    interval: 1m
    input_series:
      - {series: 'walrus_node_damage_total{instance="node:9185", node="0"}', values: 0x5 2x5}
      - {series: 'walrus_node_unproven{instance="node:9185", node="0"}', values: 0x5 4x5}
    alert_rule_test:
      - alertname: WalrusDiskDamaged
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, instance: 'node:9185', node: 0}
            exp_annotations: {summary: The store of node 0 has damaged records.}
      - alertname: WalrusStorageUnproven
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, instance: 'node:9185', node: 0}
            exp_annotations: {summary: 'Storage node 0 has not proven 4 of its shards in its last storage challenge.'}

  - name: Capacity runs out
    interval: 1m
    input_series:
      - {series: 'walrus_capacity_left_days{instance="gateway:31415"}', values: 12.345x70}
    alert_rule_test:
      - alertname: WalrusCapacityShort
        eval_time: 61m
        exp_alerts:
          - exp_labels: {severity: warning, instance: 'gateway:31415'}
            exp_annotations: {summary: All capacity is sold in 12 days.}

  - name: Fees rise for a moment, then for long
    interval: 1m
    input_series:
      - {series: 'walrus_fee_surge{instance="gateway:31415"}', values: 4096x5 1x5 512x20}
    alert_rule_test:
      - alertname: WalrusFeesHigh
        eval_time: 11m
      - alertname: WalrusFeesHigh
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, instance: 'gateway:31415'}
            exp_annotations: {summary: Transactions pay 512 times the floor price.}

  - name: The pool fills for a moment, then for long
    interval: 1m
    input_series:
      - {series: 'walrus_consensus_pool_percent{instance="gateway:31415"}', values: 100x2 3x5 94x10}
    alert_rule_test:
      - alertname: WalrusPoolFull
        eval_time: 6m
      - alertname: WalrusPoolFull
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, instance: 'gateway:31415'}
            exp_annotations: {summary: 'The pool of gateway:31415 is full, and evicts the cheapest transactions.'}

  - name: S3 recovers from short trouble, then runs out of funds
    interval: 1m
    input_series:
      - {series: 'walrus_s3_funded_time_seconds{instance="gateway:31415"}', values: 1209600x30 1123200x40}
      - {series: 'walrus_s3_unsaved_time_seconds{instance="gateway:31415"}', values: 3600x28 90000 0 7200x40}
      - {series: 'walrus_s3_chores_total{instance="gateway:31415", chore="prolong", result="done"}', values: 0+1x70}
      - {series: 'walrus_s3_chores_total{instance="gateway:31415", chore="prolong", result="failed"}', values: 1+1x5 6x25 7+1x40}
      - {series: 'walrus_s3_chores_total{instance="gateway:31415", chore="prolong", result="lost"}', values: _x60 1x10}
    alert_rule_test:
      - alertname: WalrusS3FundsLow
        eval_time: 30m
      - alertname: WalrusS3FundsLow
        eval_time: 40m
        exp_alerts:
          - exp_labels: {instance: 'gateway:31415', severity: warning}
            exp_annotations: {summary: 'The S3 account can extend its blobs by only 13d 0h 0m 0s.'}
      - alertname: WalrusS3NamesUnsaved
        eval_time: 29m
      - alertname: WalrusS3NamesUnsaved
        eval_time: 40m
        exp_alerts:
          - exp_labels: {instance: 'gateway:31415', severity: warning}
            exp_annotations: {summary: 'S3 names have changed, and their last snapshot is 2h 0m 0s old.'}
      - alertname: WalrusS3ChoresFail
        eval_time: 25m
      - alertname: WalrusS3ChoresFail
        eval_time: 55m
        exp_alerts:
          - exp_labels: {instance: 'gateway:31415', severity: warning, chore: prolong, result: failed}
            exp_annotations: {summary: 'The S3 chore prolong keeps failing on gateway:31415.'}
      - alertname: WalrusS3ObjectsLost
        eval_time: 59m
      - alertname: WalrusS3ObjectsLost
        eval_time: 60m
        exp_alerts:
          - exp_labels: {instance: 'gateway:31415', severity: critical, chore: prolong, result: lost}
            exp_annotations: {summary: 'S3 objects are lost; the log of gateway:31415 names their blobs.'}

  - name: The committee has an absent member, a faulty one, and one with too many shards
    interval: 1m
    input_series:
      - {series: 'walrus_consensus_failed_rounds_total{instance="a:1", member="node-1"}', values: 1x10 2+1x30}
      - {series: 'walrus_consensus_double_votes_total{instance="a:1", member="node-2"}', values: _x20 1x99 2x10}
      - {series: 'walrus_consensus_halting_nodes{instance="a:1"}', values: 2x10 1x20}
    alert_rule_test:
      - alertname: WalrusRoundsFail
        eval_time: 25m
      - alertname: WalrusRoundsFail
        eval_time: 27m
        exp_alerts:
          - exp_labels: {instance: 'a:1', member: node-1, severity: warning}
            exp_annotations: {summary: 'Rounds keep failing when node-1 is the proposer.'}
      - alertname: WalrusDoubleVote
        eval_time: 19m
      - alertname: WalrusDoubleVote
        eval_time: 20m
        exp_alerts: &double-vote
          - exp_labels: {instance: 'a:1', member: node-2, severity: critical}
            exp_annotations: {summary: 'Node node-2 voted twice in one round; a:1 has the evidence.'}
      - alertname: WalrusDoubleVote
        eval_time: 90m
      - alertname: WalrusDoubleVote
        eval_time: 121m
        exp_alerts: *double-vote
      - alertname: WalrusOneNodeCanHalt
        eval_time: 20m
      - alertname: WalrusOneNodeCanHalt
        eval_time: 22m
        exp_alerts:
          - exp_labels: {instance: 'a:1', severity: warning}
            exp_annotations: {summary: 'One node alone can halt the ledger, because it holds a third of the shards or more.'}

  - name: A disk fills, a user's site nears its end, and nodes lose their data
    interval: 1m
    input_series:
      - series: 'walrus_outlook_left_seconds{instance="a:1", kind="disk", name="node-0", owner="operator"}'
        values: 2505600x19 864000x19 86400x20
      - {series: 'walrus_outlook_left_seconds{instance="a:1", kind="site", name="next", owner="user"}', values: 86400x60}
      - {series: 'walrus_shards_held_percent{instance="a:1"}', values: 100x9 75x10}
      - {series: 'walrus_margin_exhausted{instance="a:1"}', values: 0x9 1x10}
      - {series: 'walrus_margin_disks{instance="single-disk:1"}', values: 0x20}
      - {series: 'walrus_margin_exhausted{instance="single-disk:1"}', values: 0x20}
    alert_rule_test:
      - alertname: WalrusRunningOut
        eval_time: 34m
      - alertname: WalrusRunningOut
        eval_time: 35m
        exp_alerts:
          - exp_labels: {instance: 'a:1', kind: disk, name: node-0, owner: operator, severity: warning}
            exp_annotations: {summary: 'On a:1, disk node-0 runs out in 10d 0h 0m 0s.'}
      - alertname: WalrusRunsOutThisWeek
        eval_time: 54m
      - alertname: WalrusRunsOutThisWeek
        eval_time: 55m
        exp_alerts:
          - exp_labels: {instance: 'a:1', kind: disk, name: node-0, owner: operator, severity: critical}
            exp_annotations: {summary: 'On a:1, disk node-0 runs out in 1d 0h 0m 0s.'}
      - alertname: WalrusContentExpires
        eval_time: 55m
        exp_alerts:
          - exp_labels: {kind: site, severity: info}
            exp_annotations: {summary: 'The next site expires in 1d 0h 0m 0s.'}
      - alertname: WalrusRedundancyLow
        eval_time: 14m
      - alertname: WalrusRedundancyLow
        eval_time: 15m
        exp_alerts:
          - exp_labels: {instance: 'a:1', severity: critical}
            exp_annotations:
              summary: Blobs are unreadable, or one more failure can make them so. `walrus status` names the disks and nodes.

  - name: A keeper runs out of gas, and then its light client is about to freeze
    interval: 1m
    input_series:
      - {series: 'walrus_health_problem{instance="a:1", problem="keeper_gas_low"}', values: 0x9 1x30}
      - {series: 'walrus_health_problem{instance="a:1", problem="light_client_expiring"}', values: 0x19 1x20}
    alert_rule_test:
      - alertname: WalrusKeeperFundsLow
        eval_time: 14m
      - alertname: WalrusKeeperFundsLow
        eval_time: 15m
        exp_alerts:
          - exp_labels: {instance: 'a:1', problem: keeper_gas_low, severity: warning}
            exp_annotations: {summary: 'The keeper on a:1 is running out of gas or WAL.'}
      - alertname: WalrusLightClientFreezes
        eval_time: 20m
      - alertname: WalrusLightClientFreezes
        eval_time: 21m
        exp_alerts:
          - exp_labels: {instance: 'a:1', problem: light_client_expiring, severity: critical}
            exp_annotations: {summary: 'The light client of the keeper on a:1 is about to freeze, or has frozen.'}
