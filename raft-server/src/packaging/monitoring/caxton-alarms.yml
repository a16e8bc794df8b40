# Alarms on a Caxton cluster, for Prometheus. 'page' wants somebody now, 'ticket' on a working day.
# What each node tells of the one state is the same: max takes any of them, sum would triple it.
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
          summary: Nobody leads {{ $labels.job }}, so nothing can be changed
          action: >-
            Start the nodes that are down; a majority must run and reach each other. If their disks are
            gone for good, one node's data is enough to go on.
          manual: docs/operating.md#when-most-nodes-are-gone-for-good

      - alert: CaxtonNodeDown
        expr: up{job=~"caxton.*"} == 0
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: Node {{ $labels.instance }} does not answer; one more may cost the majority
          action: >-
            Look at the last lines of its log and at its exit status, and start it again.
          manual: docs/operating.md#when-a-node-stops

      - alert: CaxtonNodeNotReady
        expr: caxton_ready == 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: Node {{ $labels.instance }} runs but does not serve
          action: >-
            It is behind, or hears no leader. If caxton_apply_lag_entries falls, wait. Else look at its
            log and at the network between the nodes.
          manual: docs/operating.md#when-a-node-stops

      - alert: CaxtonLeaderChangesOften
        expr: sum by (job) (increase(caxton_leader_terms_total[30m])) > 5
        labels: {severity: ticket}
        annotations:
          summary: The leader of {{ $labels.job }} changed {{ $value | humanize }} times in half an hour
          action: >-
            Each change stops work for half a second. Compare the times with syncs of the log, with
            collections of the heap and with the network; the logs say who stepped down and why.
          manual: docs/performance.md#what-bounds-it

      - alert: CaxtonReplicasDiffer
        expr: max by (job) (caxton_replicas_undecided) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: The replicas of {{ $labels.job }} differ, and no majority agrees
          action: >-
            Stop writing. Copy the data and the logs of all nodes before you restart any of them.
          manual: docs/operating.md#stopping-and-upgrading

      - alert: CaxtonStateRebuilt
        expr: increase(caxton_state_replacements_total[1h]) > 0
        labels: {severity: ticket}
        annotations:
          summary: Node {{ $labels.instance }} had another state than the majority, and took theirs
          action: >-
            It serves again. That never happens to a correct node: keep its log, and check its memory
            and its disk.
          manual: docs/operating.md#stopping-and-upgrading

      - alert: CaxtonCallsRefused
        expr: >-
          sum by (job, reason) (rate(caxton_refused_calls_total{reason=~"DISK_LOW|MEMORY_LOW|NO_QUORUM|OUTCOME_UNKNOWN|OVERLOADED"}[2m]))
          > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.job }} has refused calls for minutes: {{ $labels.reason }}"
          action: >-
            The table of errors says what the reason means. Purge or finish work, add memory or disk, or
            slow the clients down.
          manual: docs/api.md#errors

      - alert: CaxtonServerFault
        expr: sum by (job) (increase(caxton_refused_calls_total{reason="INTERNAL"}[1h])) > 0
        labels: {severity: ticket}
        annotations:
          summary: A call to {{ $labels.job }} failed by a fault of the server
          action: Look for "a fault of the server" in the logs of the nodes; the lines behind it name it.
          manual: docs/api.md#errors

  - name: caxton-node
    rules:
      - alert: CaxtonDiskLow
        expr: caxton_disk_free_bytes < 1e9
        for: 5m
        labels: {severity: page}
        annotations:
          summary: Node {{ $labels.instance }} has {{ $value | humanize1024 }}B left on its disk
          action: >-
            Below disk-free-bytes-min the leader refuses new work. Free space or enlarge the disk; what
            is in the data directory is needed.
          manual: docs/reference.md#settings

      - alert: CaxtonDiskSlow
        expr: caxton_raft_flush_micros_p99 > 250000
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: Node {{ $labels.instance }} takes {{ $value }} µs to sync its log
          action: >-
            Every write waits for a majority of the disks. See what else uses this one.
          manual: docs/performance.md#what-bounds-it

      - alert: CaxtonDiskHangs
        expr: increase(caxton_raft_leader_handovers_total[15m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: Node {{ $labels.instance }} led, could not commit, and gave up
          action: >-
            Look at its disk first (dmesg, smartctl), then at its network. Others lead meanwhile.
          manual: docs/operating.md#when-a-node-stops

      - alert: CaxtonSnapshotFailed
        expr: increase(caxton_snapshots_failed_total[30m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: Node {{ $labels.instance }} could not write a snapshot
          action: >-
            Nothing is lost, but its log and its next start get longer. Its log names the failure:
            mostly a full disk or missing rights.
          manual: docs/storage.md#snapshots

      - alert: CaxtonMemoryLow
        expr: >-
          max by (job) (caxton_state_memory_bytes)
          > 0.85 * min by (job) (caxton_state_memory_bytes_max)
        for: 5m
        labels: {severity: page}
        annotations:
          summary: The state of {{ $labels.job }} nearly fills the smallest heap
          action: >-
            New work is refused soon. Let workers finish tasks, purge a queue, or restart one node after
            the other with a larger heap.
          manual: docs/operating.md#memory

      - alert: CaxtonClockOff
        # Only the leader compares clocks: one that led keeps its last number.
        expr: abs(caxton_clock_disagreement_millis) > 1000 and caxton_leading == 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: The clock of {{ $labels.instance }} is {{ $value }} ms away from the others'
          action: Leases do not mind, schedules and deadlines do. Mend its time service.
          manual: docs/architecture.md#time

      - alert: CaxtonBackupOld
        expr: min by (job) (caxton_backup_age_seconds >= 0) > 26 * 3600
        labels: {severity: ticket}
        annotations:
          summary: The newest backup is {{ $value | humanizeDuration }} old
          action: Run 'caxton backup create' by hand, and see what it says.
          manual: docs/operating.md#backups

      - alert: CaxtonBackupMissing
        # The age is -1 until the first backup. The range bridges a restart at this time yesterday.
        expr: >-
          max by (job) (caxton_backup_age_seconds) < 0
          and max by (job) (last_over_time(caxton_backup_age_seconds[1h] offset 24h)) < 0
        labels: {severity: ticket}
        annotations:
          summary: The cluster {{ $labels.job }} has run for a day without any backup
          action: >-
            Run 'caxton backup create' by hand and read its output. A restored cluster needs a new
            place for its backups.
          manual: docs/operating.md#backups

      - alert: CaxtonCertificateEnds
        expr: caxton_certificate_expiry_seconds < 14 * 86400
        labels: {severity: ticket}
        annotations:
          summary: The certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}
          action: Replace the files; the node reads them again by itself.
          manual: docs/operating.md#certificates

  - name: caxton-work
    rules:
      - alert: CaxtonQueueStuck
        expr: >-
          max by (job, fleet, queue) (caxton_tasks{state="ready", queue!="(others)"}) > 0
          unless max by (job, fleet, queue) (increase(caxton_tasks_granted_total[5m])) > 0
        for: 10m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} tasks wait in queue {{ $labels.queue }}, and nobody takes any"
          action: >-
            'caxton task explain ID' says why one waits: no agent for the queue or the capability, a
            pause, a limit.
          manual: docs/api.md#tasks-and-queues

      - alert: CaxtonDeadLetters
        # The series of a new queue may begin with its dead letters, and then never rises.
        expr: >-
          max by (job, fleet, queue) (increase(caxton_tasks_dead_total[1h])) > 0
          or (max by (job, fleet, queue) (caxton_tasks{state="dead", queue!="(others)"}) > 0
          unless max by (job, fleet, queue) (caxton_tasks_dead_total offset 1h))
        labels: {severity: ticket}
        annotations:
          summary: Tasks of queue {{ $labels.queue }} have failed for good
          action: >-
            'caxton dead list --queue {{ $labels.queue }}' has the causes. Mend them, then 'caxton dead
            redrive'.
          manual: docs/api.md#tasks-and-queues

      - alert: CaxtonTasksForgotten
        expr: max by (job, cause) (caxton_stuck_tasks{cause!~"held|queue_paused|never_fits_budget"}) > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "Nothing will ever move {{ $value }} tasks of {{ $labels.job }} on: {{ $labels.cause }}"
          action: >-
            This is a fault of Caxton. Keep the logs and a copy of the data; the leader's log names the
            tasks. Cancel and submit them again.
          manual: docs/reference.md#metrics

      - alert: CaxtonChargeNeverFits
        expr: max by (job) (caxton_stuck_tasks{cause="never_fits_budget"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: In {{ $labels.job }}, {{ $value }} tasks need more than their budget can ever provide
          action: Run 'caxton task explain' to find the budget, and raise it with 'caxton budget put'.
          manual: docs/timing.md#find-a-charge-that-can-never-fit

      - alert: CaxtonCompensationHeld
        expr: max by (job) (caxton_compensations_stuck) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} compensations wait for somebody to resolve them"
          action: What was done is not undone yet. 'caxton saga list' has them and their last failure.
          manual: docs/sagas.md

      - alert: CaxtonAnswerOverdue
        expr: max by (job, fleet) (caxton_answer_owed_seconds_max) > 86400
        labels: {severity: ticket}
        annotations:
          summary: Somebody has waited {{ $value | humanizeDuration }} for an answer
          action: The console's page of conversations shows who owes it.
          manual: docs/api.md#messages

  - name: caxton-agents
    rules:
      - alert: CaxtonAgentLost
        # Silent an hour after the loss: by then the agent is given up, or somebody knows.
        expr: >-
          max by (job, fleet) (caxton_agents{state="lost"} - min_over_time(caxton_agents{state="lost"}[1h]))
          > 0
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} agents of fleet {{ $labels.fleet }} were lost and have not come back"
          action: >-
            Their tasks went to others. 'caxton agent list --state lost' names them; start their programs
            again, or delete the agents.
          manual: docs/agents.md#when-an-agent-is-lost-or-replaced

      - alert: CaxtonAgentQuarantined
        expr: max by (job, fleet) (caxton_agents{state="quarantined"}) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} agents of fleet {{ $labels.fleet }} die at one event again and again"
          action: >-
            'caxton agent list --state quarantined' names them, 'caxton agent explain ID' the event. Mend
            the code, then 'caxton agent release ID'.
          manual: docs/agents.md#what-to-rely-on

      - alert: CaxtonDataLost
        expr: sum by (job, cause) (increase(caxton_data_loss_events_total[1h])) > 0
        labels: {severity: page}
        annotations:
          summary: "An agent of {{ $labels.job }} came back without all that was acknowledged: {{ $labels.cause }}"
          action: >-
            It went on from an older checkpoint, or from fewer events. 'caxton agent explain ID' says what
            it had. Check the disks, and keep the logs.
          manual: docs/agents.md#checkpoints

      - alert: CaxtonRecoveriesFail
        expr: >-
          sum by (job) (increase(caxton_failed_recoveries_total[30m]))
          > 0.1 * sum by (job) (increase(caxton_recovery_attempts_total[30m]))
        for: 5m
        labels: {severity: page}
        annotations:
          summary: More than a tenth of the recoveries in {{ $labels.job }} are given up
          action: >-
            The agents die while they come back. Their logs have the reason, 'caxton agent explain ID'
            what they have to load.
          manual: docs/agents.md#when-an-agent-is-lost-or-replaced

      - alert: CaxtonRecoveriesSlow
        # The objective: 95 of 100 agents are back within 10 s. Both numbers may be others of yours; the
        # seconds must be a bound of the histogram.
        expr: >-
          sum by (job) (increase(caxton_recovery_time_seconds_bucket{le="10.0"}[30m]))
          < 0.95 * sum by (job) (increase(caxton_recovery_time_seconds_count[30m]))
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: More than 5 of 100 agents need over 10 s to come back
          action: >-
            'caxton agent explain ID' says what is slow: many events since the last checkpoint, or a
            large one. Let them save checkpoints more often.
          manual: docs/agents.md#checkpoints

      - alert: CaxtonAgentMissedObjective
        expr: max by (job, fleet) (caxton_agents_slow) > 0
        labels: {severity: ticket}
        annotations:
          summary: Agents of {{ $labels.fleet }} came back later than their own objective
          action: >-
            'caxton agent list --slow' names them, 'caxton agent explain ID' what took long.
          manual: docs/agents.md#checkpoints

      - alert: CaxtonIncidentMissedObjective
        expr: max by (job, kind) (increase(caxton_incidents_missed_total[1h])) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }} was slow to come back: {{ $labels.kind }}"
          action: >-
            'caxton cluster recoveries' shows which phase took long.
          manual: docs/operating.md#incidents-and-drills

      - alert: CaxtonDegraded
        expr: max by (job) (max_over_time(caxton_degraded[1m])) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: Work of low criticality has been waiting in {{ $labels.job }} for ten minutes
          action: >-
            'caxton cluster recoveries' names the cause. Send less, or free the disks.
          manual: docs/operating.md#overload
