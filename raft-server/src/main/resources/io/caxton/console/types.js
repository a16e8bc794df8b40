// The fields of the HTTP API that the console reads. The proto files describe them.

/** @typedef {string} Int64 A 64-bit number, which JSON carries as text. */
/** @typedef {string} Base64 */
/** @typedef {Record<string, string>} Query The parameters in a page's URL. */
/** @typedef {{position: Int64, tick_millis: Int64}} ReadInfo */
/** @typedef {{key: string, unit: string, amount: Int64}} Charge */

/**
 * @typedef {object} Entry A RecordedEffect.
 * @property {string} key
 * @property {string} kind
 * @property {string} state
 * @property {string} subject
 * @property {number} tries
 * @property {number} unknowns
 * @property {string} settled
 * @property {Base64} result
 * @property {string} failure
 * @property {string} agent_id
 * @property {Int64} begun_wall_millis
 * @property {Int64} ended_wall_millis
 * @property {Int64} due_wall_millis
 * @property {Charge[]} reserved
 * @property {Charge[]} spent
 * @property {string} name
 * @property {string} child_id
 * @property {string[]} members
 * @property {string} winner
 * @property {boolean} timed_out
 * @property {boolean} cancelled
 * @property {boolean} reused
 * @property {boolean} truncated
 * @property {boolean} derived
 * @property {Question} [question]
 */

/**
 * @typedef {object} FailedAttempt
 * @property {number} attempt
 * @property {string} agent_id
 * @property {string} cause
 * @property {string} message
 * @property {Int64} tick
 * @property {Int64} wall_millis
 */

/**
 * @typedef {object} Task
 * @property {string} id
 * @property {string} state
 * @property {string} run_id
 * @property {string} queue
 * @property {{parent_task_id: string, root_task_id: string}} [lineage]
 * @property {string} parent_run_id
 * @property {string} redriven_to
 * @property {{after_failure: boolean}} [pause]
 * @property {Repair} [repair]
 * @property {Base64} payload
 * @property {Base64} result
 * @property {FailedAttempt[]} failures
 * @property {Int64} submitted_wall_millis
 */

/**
 * @typedef {object} Repair A RepairPreview.
 * @property {{task_id: string, key: string, kind: string, runs_again: boolean, reason: string}[]} entries
 * @property {boolean} truncated
 * @property {string} rejection
 */

/** @typedef {{tasks: Task[], next_page_token: string}} TaskPage */
/** @typedef {{fleet: string, filter: object, change: string, version?: string, retry_keys?: string[]}} TaskChange */

/**
 * @typedef {object} RunSummary
 * @property {string} run_id
 * @property {Task} [task]
 * @property {Int64} ended_wall_millis
 * @property {string} forked_from
 * @property {string} forked_at_key
 * @property {{unit: string, limit: Int64, spent: Int64, reserved: Int64, cap: {task_id: string, question_id: string}}[]} caps
 * @property {string} parent_task_id
 */

/** @typedef {RunSummary & {fleet: string, info: ReadInfo, entries: Entry[]}} Run All pages of GetRun. */

/** @typedef {{name: string, type: string, may_be_missing: boolean}} FormField */

/**
 * @typedef {object} Question
 * @property {string} id
 * @property {{text: string, choices: string[], approvers: string[], form: FormField[], permits: string, within_millis: Int64}} asked
 * @property {string} state
 * @property {string} debtor
 * @property {string} permits_sha256
 * @property {Int64} asked_wall_millis
 * @property {string} answer
 * @property {{key: string, value: string}[]} values
 * @property {string} note
 * @property {string} answered_by
 * @property {boolean} authenticated
 * @property {string} claimed_by
 * @property {string} asked_by
 * @property {string} run_id
 * @property {string} subject
 */

/**
 * @typedef {object} AuditEntry
 * @property {Int64} wall_millis
 * @property {string} identity
 * @property {string} action
 * @property {string} fleet
 * @property {string} target
 * @property {{key: string, value: string}[]} details
 * @property {string} error
 */

export {};
