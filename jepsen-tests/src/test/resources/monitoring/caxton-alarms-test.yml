# For 'promtool test rules': an hour of quiet, then a fault for each alarm, each in a cluster (job) of
# its own. Samples come once a minute.
rule_files: [caxton-alarms.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      # A healthy cluster, which no alarm may name.
      - {series: 'up{job="caxton", instance="n1"}', values: 1x130}
      - {series: 'up{job="caxton", instance="n2"}', values: 1x130}
      - {series: 'caxton_leading{job="caxton", instance="n1"}', values: 1x130}
      - {series: 'caxton_leading{job="caxton", instance="n2"}', values: 0x130}
      - {series: 'caxton_ready{job="caxton", instance="n1"}', values: 1x130}
      - {series: 'caxton_tasks{job="caxton", queue="busy", state="ready"}', values: 9x130}
      - {series: 'caxton_tasks_granted_total{job="caxton", queue="busy"}', values: 5+5x130}
      - {series: 'caxton_tasks_dead_total{job="caxton", queue="busy"}', values: 3x130}
      - {series: 'caxton_failed_work_discarded_total{job="caxton", kind="task"}', values: 7x70 2 7x58}
      - {series: 'caxton_agents{job="caxton", state="lost"}', values: 2x130}
      - {series: 'caxton_data_loss_events_total{job="caxton", cause="events_trimmed"}', values: 0x130}
      - {series: 'caxton_refused_calls_total{job="caxton", reason="NOT_LEADER"}', values: 0+9x130}

      - {series: 'caxton_leading{job="caxton-1"}', values: 1x60 0x70}
      - {series: 'up{job="caxton-2", instance="n1"}', values: 1x60 0x70}
      - {series: 'up{job="caxton-2", instance="n2"}', values: 1x130}
      - {series: 'caxton_ready{job="caxton-3"}', values: 1x60 0x70}
      - {series: 'caxton_leader_terms_total{job="caxton-4"}', values: 1x60 2+1x70}
      - {series: 'caxton_replicas_undecided{job="caxton-5"}', values: 0x60 1x70}
      - {series: 'caxton_state_replacements_total{job="caxton-6"}', values: 0x60 1x70}
      - {series: 'caxton_scrub_repairs_total{job="caxton-scrub"}', values: 0x60 1x70}
      - {series: 'caxton_scrub_corrupt_files{job="caxton-scrub"}', values: 0x60 1x70}
      - {series: 'caxton_refused_calls_total{job="caxton-7", reason="OVERLOADED"}', values: 0x60 1+1x70}
      - {series: 'caxton_refused_calls_total{job="caxton-8", reason="INTERNAL"}', values: 0x60 1x70}
      - {series: 'caxton_disk_free_bytes{job="caxton-9"}', values: 5000000000x60 900000000x70}
      - {series: 'caxton_raft_flush_micros_p99{job="caxton-10"}', values: 9000x60 400000x70}
      - {series: 'caxton_raft_leader_handovers_total{job="caxton-11"}', values: 0x60 1x70}
      - {series: 'caxton_snapshots_failed_total{job="caxton-12"}', values: 0x60 1x70}
      - {series: 'caxton_state_memory_bytes{job="caxton-13", instance="n1"}', values: 50x60 90x70}
      - {series: 'caxton_state_memory_bytes_max{job="caxton-13", instance="n1"}', values: 200x130}
      - {series: 'caxton_state_memory_bytes_max{job="caxton-13", instance="n2"}', values: 100x130}
      - {series: 'caxton_quota_usage{job="caxton-quota", fleet="a", quota="stored_bytes"}', values: 50x60 90x70}
      - {series: 'caxton_quota_limit{job="caxton-quota", fleet="a", quota="stored_bytes"}', values: 100x130}
      - {series: 'caxton_quota_usage{job="caxton-quota", fleet="unlimited", quota="stored_bytes"}', values: 90x130}
      - {series: 'caxton_quota_limit{job="caxton-quota", fleet="unlimited", quota="stored_bytes"}', values: 0x130}
      - {series: 'caxton_clock_disagreement_millis{job="caxton-14"}', values: 5x60 -2000x70}
      - {series: 'caxton_leading{job="caxton-14"}', values: 1x130}
      - {series: 'caxton_certificate_expiry_seconds{job="caxton-15"}', values: 2000000x60 1000000x70}
      - {series: 'caxton_tasks{job="caxton-16", queue="q", state="ready"}', values: 9x130}
      - {series: 'caxton_tasks_granted_total{job="caxton-16", queue="q"}', values: 0+5x60 300x70}
      - {series: 'caxton_tasks_dead_total{job="caxton-17", queue="q"}', values: 0x60 1x70}
      - {series: 'caxton_failed_work_discarded_total{job="caxton-task", kind="task"}', values: 0x60 1x70}
      - {series: 'caxton_failed_work_discarded_total{job="caxton-message", kind="message"}', values: 4x60 5x70}
      - {series: 'caxton_failed_work_discarded_total{job="caxton-saga", kind="compensated"}', values: 0x60 1x70}
      - {series: 'caxton_stuck_tasks{job="caxton-18", cause="no_lease"}', values: 0x60 1x70}
      - {series: 'caxton_stuck_tasks{job="caxton-18", cause="queue_paused"}', values: 1x130}
      - {series: 'caxton_compensations_stuck{job="caxton-19"}', values: 0x60 1x70}
      - {series: 'caxton_answer_owed_seconds_max{job="caxton-20"}', values: 9x60 90000x70}
      - {series: 'caxton_agents{job="caxton-21", state="lost"}', values: 2x60 3x70}
      - {series: 'caxton_agents{job="caxton-22", state="quarantined"}', values: 0x60 1x70}
      - {series: 'caxton_data_loss_events_total{job="caxton-23", cause="events_trimmed"}', values: 0x60 1x70}
      - {series: 'caxton_recovery_attempts_total{job="caxton-24"}', values: 0+1x130}
      - {series: 'caxton_failed_recoveries_total{job="caxton-24"}', values: 0x60 1+1x70}
      - {series: 'caxton_recovery_time_seconds_count{job="caxton-25"}', values: 0+1x130}
      - {series: 'caxton_recovery_time_seconds_bucket{job="caxton-25", le="10.0"}', values: 0+1x60 60x70}
      - {series: 'caxton_backup_age_seconds{job="caxton-26", instance="n1"}', values: 80000x60 99000x70}
      - {series: 'caxton_backup_age_seconds{job="caxton-26", instance="n2"}', values: -1x130}
      - {series: 'caxton_agents_slow{job="caxton-27", fleet="default"}', values: 0x60 1x70}
      - {series: 'caxton_incidents_missed_total{job="caxton-28", kind="leader_lost"}', values: 0x60 1x70}
      - {series: 'caxton_degraded{job="caxton-29"}', values: 0x60 1x70}
      - {series: 'caxton_stuck_tasks{job="caxton-30", cause="never_fits_budget"}', values: 0x60 1x70}
      - {series: 'caxton_stuck_tasks{job="caxton-paused", cause="paused"}', values: 0x60 1x70}
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[1h])
        eval_time: 60m
        exp_samples: []
      # How many minutes each has rung when the fault is half an hour old.
      - expr: sum by (alertname, job) (count_over_time(ALERTS{alertstate="firing"}[30m]))
        eval_time: 90m
        exp_samples:
          - {labels: '{alertname="CaxtonNoLeader", job="caxton-1"}', value: 29}
          - {labels: '{alertname="CaxtonNodeDown", job="caxton-2"}', value: 29}
          - {labels: '{alertname="CaxtonNodeNotReady", job="caxton-3"}', value: 25}
          - {labels: '{alertname="CaxtonLeaderChangesOften", job="caxton-4"}', value: 25}
          - {labels: '{alertname="CaxtonReplicasDiffer", job="caxton-5"}', value: 29}
          - {labels: '{alertname="CaxtonStateRebuilt", job="caxton-6"}', value: 30}
          - {labels: '{alertname="CaxtonFileRepaired", job="caxton-scrub"}', value: 30}
          - {labels: '{alertname="CaxtonFileCorrupt", job="caxton-scrub"}', value: 25}
          - {labels: '{alertname="CaxtonCallsRefused", job="caxton-7"}', value: 25}
          - {labels: '{alertname="CaxtonServerFault", job="caxton-8"}', value: 30}
          - {labels: '{alertname="CaxtonDiskLow", job="caxton-9"}', value: 25}
          - {labels: '{alertname="CaxtonDiskSlow", job="caxton-10"}', value: 20}
          - {labels: '{alertname="CaxtonDiskHangs", job="caxton-11"}', value: 15}
          - {labels: '{alertname="CaxtonSnapshotFailed", job="caxton-12"}', value: 30}
          - {labels: '{alertname="CaxtonMemoryLow", job="caxton-13"}', value: 25}
          - {labels: '{alertname="CaxtonQuotaNearlyFull", job="caxton-quota"}', value: 25}
          - {labels: '{alertname="CaxtonClockOff", job="caxton-14"}', value: 25}
          - {labels: '{alertname="CaxtonCertificateEnds", job="caxton-15"}', value: 30}
          - {labels: '{alertname="CaxtonQueueStuck", job="caxton-16"}', value: 16}
          - {labels: '{alertname="CaxtonDeadLetters", job="caxton-17"}', value: 30}
          - {labels: '{alertname="CaxtonDeadLettersDiscarded", job="caxton-task"}', value: 30}
          - {labels: '{alertname="CaxtonDeadLettersDiscarded", job="caxton-message"}', value: 30}
          - {labels: '{alertname="CaxtonCompensatedWorkDiscarded", job="caxton-saga"}', value: 30}
          - {labels: '{alertname="CaxtonTasksForgotten", job="caxton-18"}', value: 28}
          - {labels: '{alertname="CaxtonCompensationHeld", job="caxton-19"}', value: 29}
          - {labels: '{alertname="CaxtonAnswerOverdue", job="caxton-20"}', value: 30}
          - {labels: '{alertname="CaxtonAgentLost", job="caxton-21"}', value: 28}
          - {labels: '{alertname="CaxtonAgentQuarantined", job="caxton-22"}', value: 29}
          - {labels: '{alertname="CaxtonDataLost", job="caxton-23"}', value: 30}
          - {labels: '{alertname="CaxtonRecoveriesFail", job="caxton-24"}', value: 22}
          - {labels: '{alertname="CaxtonRecoveriesSlow", job="caxton-25"}', value: 24}
          - {labels: '{alertname="CaxtonBackupOld", job="caxton-26"}', value: 30}
          - {labels: '{alertname="CaxtonAgentMissedObjective", job="caxton-27"}', value: 30}
          - {labels: '{alertname="CaxtonIncidentMissedObjective", job="caxton-28"}', value: 30}
          - {labels: '{alertname="CaxtonDegraded", job="caxton-29"}', value: 20}
          - {labels: '{alertname="CaxtonChargeNeverFits", job="caxton-30"}', value: 25}
          - {labels: '{alertname="CaxtonRunsWaitForOperator", job="caxton-paused"}', value: 25}
      - expr: ALERTS{alertname="CaxtonAgentLost"}
        eval_time: 125m
        exp_samples: []
  - interval: 1m
    input_series:
      - {series: 'caxton_backup_age_seconds{job="never"}', values: -1x600 stale _x20 -1x900}
      - {series: 'caxton_backup_age_seconds{job="late"}', values: -1x1450 5x70}
      - {series: 'caxton_backup_age_seconds{job="new-node", instance="n1"}', values: 5x1520}
      - {series: 'caxton_backup_age_seconds{job="new-node", instance="n2"}', values: -1x1520}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 23h
        exp_samples: []
      - expr: sum by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 25h
        exp_samples:
          - {labels: '{alertname="CaxtonBackupMissing", job="never"}', value: 1}
