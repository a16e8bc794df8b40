# Prometheus alerting rules for Caxton. Severity 'page' needs immediate action; 'ticket' can wait for a working day.
# Every node reports the same replicated state, so the rules aggregate those metrics with max instead of sum.
groups:
  - name: caxton-cluster
    rules:
      - alert: CaxtonNoLeader
        expr: >-
          sum by (job) (caxton_leading) != 1
          or sum by (job) (up{job=~"caxton.*"}) == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "Cluster {{ $labels.job }} has no leader and cannot commit writes"
          action: >-
            Start the nodes that are down. A majority must be running and able to reach each other. If most
            disks are permanently lost, rebuild the cluster from one surviving node.
          manual: docs/how-to/quorum-loss.md

      - alert: CaxtonNodeDown
        expr: up{job=~"caxton.*"} == 0
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "Node {{ $labels.instance }} is not responding"
          action: >-
            Check the node's exit status and the end of its log, then restart it. Another node failure may
            cost the cluster its quorum.
          manual: docs/how-to/node-failures.md

      - alert: CaxtonNodeNotReady
        expr: caxton_ready == 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Node {{ $labels.instance }} is running but is not ready for requests"
          action: >-
            The node is catching up or cannot reach a leader. If caxton_apply_lag_entries is falling, wait.
            Otherwise check its log and the network between the nodes.
          manual: docs/how-to/node-failures.md

      - alert: CaxtonLeaderChangesOften
        expr: sum by (job) (increase(caxton_leader_terms_total[30m])) > 5
        labels: {severity: ticket}
        annotations:
          summary: "The leader of {{ $labels.job }} changed {{ $value | humanize }} times in 30 minutes"
          action: >-
            Each election briefly pauses writes. The node logs say why a leader stepped down. Look for slow
            fsyncs, garbage collection pauses or network faults at those times.
          manual: docs/how-to/node-failures.md

      - alert: CaxtonReplicasDiffer
        expr: max by (job) (caxton_replicas_undecided) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The replicas of {{ $labels.job }} have diverged, and no majority agrees on the state"
          action: >-
            Stop all clients from writing. Copy the data directory and logs of every node before you restart
            any node.
          manual: docs/recovery/troubleshooting.md

      - alert: CaxtonStateRebuilt
        expr: increase(caxton_state_replacements_total[1h]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "Node {{ $labels.instance }} diverged and replaced its state with the majority's"
          action: >-
            The node has repaired itself, but divergence indicates a hardware fault or a bug. Keep its log,
            and check its memory and disk.
          manual: docs/recovery/troubleshooting.md

      - alert: CaxtonFileRepaired
        expr: >-
          increase(caxton_scrub_repairs_total[1h]) > 0
          or (caxton_scrub_repairs_total > 0 unless caxton_scrub_repairs_total offset 1h)
        labels: {severity: ticket}
        annotations:
          summary: "Node {{ $labels.instance }} repaired a corrupt snapshot file"
          action: >-
            No data was lost. Check the node's disk, and replace it if repairs continue.
          manual: docs/how-to/node-failures.md

      - alert: CaxtonFileCorrupt
        expr: caxton_scrub_corrupt_files > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "Node {{ $labels.instance }} has a corrupt snapshot file that it cannot repair"
          action: >-
            Read the cause in the node's log, and run 'caxton cluster verify --deep'. If another node has intact
            files, make sure that it is reachable and that this node has disk space for a copy. Otherwise, restore a backup.
          manual: docs/how-to/node-failures.md

      - alert: CaxtonCallsRefused
        expr: >-
          sum by (job, reason) (rate(caxton_refused_calls_total{reason=~"DISK_LOW|MEMORY_LOW|NO_QUORUM|OUTCOME_UNKNOWN|OVERLOADED"}[2m]))
          > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "Cluster {{ $labels.job }} has been rejecting requests with {{ $labels.reason }} for 5 minutes"
          action: >-
            Look up the reason in the error reference. Depending on the reason, restore the quorum, add
            memory or disk space, purge tasks or reduce the request rate.
          manual: docs/reference/errors.md

      - alert: CaxtonServerFault
        expr: sum by (job) (increase(caxton_refused_calls_total{reason="INTERNAL"}[1h])) > 0
        labels: {severity: ticket}
        annotations:
          summary: "A request to {{ $labels.job }} failed with an internal server error"
          action: >-
            This indicates a bug in Caxton. Find the stack trace in the node logs and include it in a bug
            report.
          manual: docs/reference/errors.md

  - name: caxton-node
    rules:
      - alert: CaxtonDiskLow
        expr: caxton_disk_free_bytes < 1e9
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "Node {{ $labels.instance }} has {{ $value | humanize1024 }}B of free disk space"
          action: >-
            Free some space or enlarge the disk, but do not delete files from the data directory. The leader
            rejects new work below disk-free-bytes-min.
          manual: docs/how-to/overload.md

      - alert: CaxtonDiskSlow
        expr: caxton_raft_flush_micros_p99 > 250000
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The p99 fsync latency of the Raft log on {{ $labels.instance }} is {{ $value }} µs"
          action: >-
            Check whether another process is using this node's disk. Every write waits for an fsync on a
            majority of nodes.
          manual: docs/how-to/node-failures.md

      - alert: CaxtonDiskHangs
        expr: increase(caxton_raft_leader_handovers_total[15m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "Node {{ $labels.instance }} gave up leadership because it could not commit writes"
          action: >-
            Check the node's disk (dmesg, smartctl), then its network. Another node takes over as leader.
          manual: docs/how-to/node-failures.md

      - alert: CaxtonSnapshotFailed
        expr: increase(caxton_snapshots_failed_total[30m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "Node {{ $labels.instance }} could not write a snapshot"
          action: >-
            Check the node's log for the cause, usually a full disk or missing permissions. No data is lost,
            but the Raft log grows and restarts take longer until a snapshot succeeds.
          manual: docs/internals/storage.md

      - alert: CaxtonMemoryLow
        expr: >-
          max by (job) (caxton_state_memory_bytes)
          > 0.85 * min by (job) (caxton_state_memory_bytes_max)
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "The state of {{ $labels.job }} uses more than 85 percent of its memory limit"
          action: >-
            New work is rejected at the limit. Let agents finish tasks, purge a queue, or restart the nodes
            one at a time with a larger heap.
          manual: docs/how-to/size-memory.md

      - alert: CaxtonQuotaNearlyFull
        expr: >-
          max by (job, fleet, quota) (caxton_quota_usage)
          > 0.85 * max by (job, fleet, quota) (caxton_quota_limit > 0)
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Fleet {{ $labels.fleet }} uses more than 85 percent of its {{ $labels.quota }} quota"
          action: >-
            The fleet's new work is rejected at the limit. Add workers, delete data, or raise the limit with
            caxton quota set.
          manual: docs/how-to/quotas.md

      - alert: CaxtonClockOff
        # Only the leader compares clocks. A former leader keeps reporting its last value.
        expr: abs(caxton_clock_disagreement_millis) > 1000 and caxton_leading == 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the other nodes by {{ $value }} ms"
          action: >-
            Fix time synchronization (NTP) on this node. Clock skew affects schedules and deadlines, but not
            leases.
          manual: docs/concepts/time-and-consistency.md

      - alert: CaxtonBackupOld
        expr: min by (job) (caxton_backup_age_seconds >= 0) > 26 * 3600
        labels: {severity: ticket}
        annotations:
          summary: "The newest backup of {{ $labels.job }} is {{ $value | humanizeDuration }} old"
          action: >-
            Run 'caxton backup create' manually and check its output for errors.
          manual: docs/how-to/backup-and-restore.md

      - alert: CaxtonBackupMissing
        # The age is -1 until the first backup. The range bridges a restart at this time yesterday.
        expr: >-
          max by (job) (caxton_backup_age_seconds) < 0
          and max by (job) (last_over_time(caxton_backup_age_seconds[1h] offset 24h)) < 0
        labels: {severity: ticket}
        annotations:
          summary: "Cluster {{ $labels.job }} has run for a day without any backup"
          action: >-
            Run 'caxton backup create' manually and check its output for errors. A restored cluster needs a
            new backup location.
          manual: docs/how-to/backup-and-restore.md

      - alert: CaxtonCertificateEnds
        expr: caxton_certificate_expiry_seconds < 14 * 86400
        labels: {severity: ticket}
        annotations:
          summary: "The TLS certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          action: >-
            Replace the certificate and key files. The node reloads them without a restart.
          manual: docs/how-to/tls.md

  - name: caxton-work
    rules:
      - alert: CaxtonQueueStuck
        expr: >-
          max by (job, fleet, queue) (caxton_tasks{state="ready", queue!="(others)"}) > 0
          unless max by (job, fleet, queue) (increase(caxton_tasks_granted_total[5m])) > 0
        for: 10m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} tasks are ready in queue {{ $labels.queue }}, but no agent is taking them"
          action: >-
            Run 'caxton task explain ID' on a waiting task. Common causes are a paused queue, a concurrency
            or rate limit, or no agent for the queue or capability.
          manual: docs/how-to/stuck-tasks.md

      - alert: CaxtonDeadLettersDiscarded
        # A node that restarts may briefly report an older total, which increase() would take for a reset.
        expr: >-
          max by (job, kind) (caxton_failed_work_discarded_total{kind!="compensated"})
          > min_over_time((max by (job, kind) (max_over_time(caxton_failed_work_discarded_total[10m])))[1h:15s])
        labels: {severity: page}
        annotations:
          summary: "Dead-lettered {{ $labels.kind }}s were deleted by a retention limit"
          action: >-
            Redrive or purge the remaining dead letters, which 'caxton dead list' and 'caxton conversation dead' show.
            For tasks, caxton_tasks_discarded_total names the queue; raise its --dead-retention or --dead-tasks-max.
          manual: docs/how-to/retention.md

      - alert: CaxtonCompensatedWorkDiscarded
        expr: >-
          max by (job, kind) (caxton_failed_work_discarded_total{kind="compensated"})
          > min_over_time((max by (job, kind) (max_over_time(caxton_failed_work_discarded_total[10m])))[1h:15s])
        labels: {severity: ticket}
        annotations:
          summary: "Records of failed sagas or compensated tasks were deleted by a retention limit"
          action: >-
            Their compensations are not affected. Run 'caxton saga list' and 'caxton task list --state dead' to see
            why work fails. Remove this alert if your application expects such failures.
          manual: docs/how-to/retention.md

      - alert: CaxtonDeadLetters
        # The series of a new queue may begin with its dead letters, and then never rises.
        expr: >-
          max by (job, fleet, queue) (increase(caxton_tasks_dead_total[1h])) > 0
          or (max by (job, fleet, queue) (caxton_tasks{state="dead", queue!="(others)"}) > 0
          unless max by (job, fleet, queue) (caxton_tasks_dead_total offset 1h))
        labels: {severity: ticket}
        annotations:
          summary: "Tasks in queue {{ $labels.queue }} failed permanently and were dead-lettered"
          action: >-
            Run 'caxton dead list --queue {{ $labels.queue }}' to see the failures. Fix the cause, then
            resubmit the tasks with 'caxton dead redrive'.
          manual: docs/how-to/retries-and-timeouts.md

      - alert: CaxtonTasksForgotten
        expr: max by (job, cause) (caxton_stuck_tasks{cause!~"held|queue_paused|never_fits_budget|storage_quota|paused|version_without_worker"}) > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} tasks in {{ $labels.job }} can never make progress ({{ $labels.cause }})"
          action: >-
            This is a bug in Caxton. Keep the logs and a copy of the data directory. Cancel and resubmit the
            tasks that the leader's log names.
          manual: docs/how-to/stuck-tasks.md

      - alert: CaxtonChargeNeverFits
        expr: max by (job) (caxton_stuck_tasks{cause="never_fits_budget"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} tasks in {{ $labels.job }} need more than their budget can ever provide"
          action: >-
            Run 'caxton task explain ID' to find the budget, and raise it with 'caxton budget put'.
          manual: docs/how-to/budgets.md

      - alert: CaxtonRunsWaitForOperator
        expr: max by (job, cause) (caxton_stuck_tasks{cause=~"paused|version_without_worker"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} runs in {{ $labels.job }} wait for an operator ({{ $labels.cause }})"
          action: >-
            Run 'caxton task list --paused' and 'caxton run versions', and then resume or move the runs.
          manual: docs/recovery/runs.md

      - alert: CaxtonCompensationHeld
        expr: max by (job) (caxton_compensations_stuck) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} compensations have failed and need an operator"
          action: >-
            The work that they should undo is still in effect. Find them with 'caxton saga list', then retry
            each compensation or undo the work manually.
          manual: docs/advanced/sagas.md

      - alert: CaxtonAnswerOverdue
        expr: max by (job, fleet) (caxton_answer_owed_seconds_max) > 86400
        labels: {severity: ticket}
        annotations:
          summary: "A question in fleet {{ $labels.fleet }} has been unanswered for {{ $value | humanizeDuration }}"
          action: >-
            In the console, the Conversations page shows which agent owes a reply, and the Overview page
            lists open questions to people.
          manual: docs/how-to/console.md

  - name: caxton-agents
    rules:
      - alert: CaxtonAgentLost
        # Resolves an hour after the loss, so that a retired agent does not keep the alert firing.
        expr: >-
          max by (job, fleet) (caxton_agents{state="lost"} - min_over_time(caxton_agents{state="lost"}[1h]))
          > 0
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} agents in fleet {{ $labels.fleet }} lost their lease and have not recovered"
          action: >-
            Their tasks were released for other agents. Find the agents with 'caxton agent list --state
            lost', then restart their processes or delete them.
          manual: docs/recovery/scenarios.md

      - alert: CaxtonAgentQuarantined
        expr: max by (job, fleet) (caxton_agents{state="quarantined"}) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} agents in fleet {{ $labels.fleet }} are quarantined after crashing repeatedly on the same event"
          action: >-
            Find the agents with 'caxton agent list --state quarantined' and the event with 'caxton agent
            explain ID'. Fix the agent's code, then run 'caxton agent release ID'.
          manual: docs/recovery/troubleshooting.md

      - alert: CaxtonDataLost
        expr: sum by (job, cause) (increase(caxton_data_loss_events_total[1h])) > 0
        labels: {severity: page}
        annotations:
          summary: "An agent in {{ $labels.job }} recovered without some acknowledged data ({{ $labels.cause }})"
          action: >-
            The agent used an older checkpoint or an incomplete event journal. Run 'caxton agent explain ID'
            to see what it restored. Check the disks and keep the logs.
          manual: docs/recovery/troubleshooting.md

      - alert: CaxtonRecoveriesFail
        expr: >-
          sum by (job) (increase(caxton_failed_recoveries_total[30m]))
          > 0.1 * sum by (job) (increase(caxton_recovery_attempts_total[30m]))
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "More than 10 percent of agent recoveries in {{ $labels.job }} are failing"
          action: >-
            Agents are crashing while they rebuild their state. Check their logs for the cause. 'caxton
            agent explain ID' shows the checkpoint and events that an agent must load.
          manual: docs/recovery/troubleshooting.md

      - alert: CaxtonRecoveriesSlow
        # The objective is that 95% of recoveries finish within 10 s. You can change both numbers, but the
        # seconds must be a bucket boundary of the histogram.
        expr: >-
          sum by (job) (increase(caxton_recovery_time_seconds_bucket{le="10.0"}[30m]))
          < 0.95 * sum by (job) (increase(caxton_recovery_time_seconds_count[30m]))
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "More than 5 percent of agent recoveries in {{ $labels.job }} take over 10 s"
          action: >-
            Run 'caxton agent explain ID' to see whether the checkpoint is large or many events follow it.
            If replay is the slow part, save checkpoints more often.
          manual: docs/recovery/troubleshooting.md

      - alert: CaxtonAgentMissedObjective
        expr: max by (job, fleet) (caxton_agents_slow) > 0
        labels: {severity: ticket}
        annotations:
          summary: "Agents in fleet {{ $labels.fleet }} missed their recovery time objective"
          action: >-
            Find the agents with 'caxton agent list --slow'. 'caxton agent explain ID' shows which part of
            the recovery was slow.
          manual: docs/recovery/troubleshooting.md

      - alert: CaxtonIncidentMissedObjective
        expr: max by (job, kind) (increase(caxton_incidents_missed_total[1h])) > 0
        labels: {severity: ticket}
        annotations:
          summary: "Cluster {{ $labels.job }} missed its recovery time objective after an incident ({{ $labels.kind }})"
          action: >-
            Run 'caxton cluster recoveries' to see which phase of the recovery was slow.
          manual: docs/how-to/drills.md

      - alert: CaxtonDegraded
        expr: max by (job) (max_over_time(caxton_degraded[1m])) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "Cluster {{ $labels.job }} has been throttling low-criticality work for 10 minutes"
          action: >-
            Run 'caxton cluster recoveries' to see the cause, then reduce the load or free disk space.
          manual: docs/how-to/overload.md
