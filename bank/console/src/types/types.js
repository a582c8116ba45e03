/**
 * The server's messages, with the fields that the page uses.
 *
 * @typedef {object} TraceEvent
 * @property {number} seq
 * @property {number} at microseconds since the log's start
 * @property {string} process
 * @property {string} type
 * @property {Object<string, number>} [clock]
 * @property {string} [to]
 * @property {string} [from]
 * @property {string} [message]
 * @property {number} [amount]
 * @property {number} [balance]
 * @property {string} [snapshot]
 * @property {string[]} [recorded]
 * @property {string} [reason]
 * @property {string} [peer]
 * @property {{arrived: string[], uncertain: string|null}} [correction] what the server has inferred from the event:
 *     the other messages in its channel that are no longer in flight, and why the total is uncertain now
 *
 * @typedef {object} InFlight
 * @property {string} from
 * @property {string} to
 * @property {number[]} amounts
 * @property {string[]} ids
 * @property {number[]} sentAt
 * @property {number[]} sent the numbers of the events that sent them
 *
 * @typedef {object} Recorded money recorded on a channel so far
 * @property {string} from
 * @property {number} count
 * @property {number} sum
 *
 * @typedef {object} StateJson
 * @property {string} run
 * @property {"live"|"replay"|"simulation"} mode
 * @property {string} title
 * @property {string|null} bug the planted bug, if any
 * @property {number} seq
 * @property {number} first
 * @property {number} last
 * @property {number} at
 * @property {TraceEvent[]} events the events after `seq`
 * @property {string[]} processes
 * @property {[string, string][]|null} channels
 * @property {Object<string, number|null>} balances
 * @property {InFlight[]} inFlight
 * @property {{from: string, to: string, snapshot: string, id: string, sentAt: number, sent: number}[]} markers
 * @property {number|null} total
 * @property {number|null} expected
 * @property {string|null} uncertain
 * @property {Object<string, string>} states
 * @property {{snapshot: string, process: string, recordedAt: number, balance: number|null,
 *     open: Recorded[], closed: Recorded[], complete: boolean, ended: boolean}[]} recordings
 * @property {number} restoredAt the latest restore's first event; 0 if there was none
 * @property {{sent: number, received: number}} counts
 * @property {string[]} commands
 * @property {boolean} brokenOff whether a live log will get no more events
 *
 * @typedef {object} Batch
 * @property {string} run
 * @property {number} after
 * @property {number} seq
 * @property {number} at
 * @property {TraceEvent[]} events
 * @property {StateJson} [state] the state after the last event, if the batch doesn't contain the transfers
 *
 * @typedef {object} Notice
 * @property {string} text
 * @property {string|null} command
 * @property {string|null} [process]
 * @property {boolean} done
 * @property {Object<string, number>} [balances]
 * @property {number} [sum]
 *
 * @typedef {object} Requests what users have asked for, as far as the log doesn't tell
 * @property {string[]} awaited the branches that were asked for a snapshot, but haven't started it
 * @property {{status: string, reason: string|null}|null} failure the latest request, if it has failed and no snapshot has started since
 * @property {{kind: string, process: string|null}[]} pending the commands that are still waiting or running
 * @property {boolean} paused whether transfers are paused now
 *
 * @typedef {object} Member one process's part in a snapshot
 * @property {string} process
 * @property {number|null} firstMarker
 * @property {number|null} recorded
 * @property {number|null} recordedSeq
 * @property {number|null} balance
 * @property {{from: string, at: number, count: number, sum: number}[]} closed
 * @property {number|null} complete
 * @property {number|null} aborted
 *
 * @typedef {object} Violation
 * @property {string|null} [snapshot]
 * @property {string} law
 * @property {string} sentence
 * @property {string|null} [from]
 * @property {string|null} [to]
 * @property {string|null} [message]
 *
 * @typedef {object} Snapshot
 * @property {string|null} id
 * @property {"COMPLETE"|"INCOMPLETE"|"ABORTED"|"UNDECIDED"|"UNPROVEN"} status
 * @property {string|null} reason
 * @property {Object<string, number>} balances
 * @property {{from: string, to: string, amounts: number[]}[]} channels
 * @property {number|null} balanceTotal
 * @property {number|null} inFlightTotal
 * @property {number|null} total
 * @property {number|null} expected
 * @property {boolean|null} consistent
 * @property {number|null} durationMicros
 * @property {number|null} first
 * @property {number|null} last
 * @property {Member[]} members
 * @property {string|null} slowest
 * @property {boolean} lacksEvents whether it has finished, but the log lacks some of its events
 * @property {string[]} waitingFor the processes that are down while it is undecided
 * @property {{asked: {process: string, at: number, seq: number, balance: number}[], sum: number,
 *     difference: number|null, errors: {missed: number, twice: number}|null, still: boolean}|null} naive
 * @property {string[]} silent the processes that wouldn't have answered the naive sum
 * @property {Violation[]|null} violations
 *
 * @typedef {object} LogInfo
 * @property {string} id
 * @property {"live"|"replay"|"simulation"} mode
 * @property {string} title
 * @property {string|null} lesson
 * @property {string|null} scenario
 * @property {number|null} seed
 * @property {{message: string, do: string}[]} changes
 * @property {string[]} forks
 *
 * @typedef {object} Diagram
 * @property {number} from
 * @property {number} to
 * @property {number} columns
 * @property {{snapshot: string, column: number, possible: boolean, because: string|null}|null} straight
 * @property {(TraceEvent & {column: number})[]} events
 * @property {DiagramMessage[]} messages
 * @property {DiagramCut[]} cuts
 *
 * @typedef {object} DiagramMessage
 * @property {string} from
 * @property {string} to
 * @property {string} message
 * @property {number|null} amount
 * @property {string|null} snapshot
 * @property {number|null} sent
 * @property {number|null} received
 * @property {number|null} caused the `record` event that the transfer caused, if any
 * @property {number|null} voided the `restore` event that voided the message, if any
 * @property {string[]} forward the snapshots at whose cuts it was in flight
 * @property {string[]} backward
 * @property {string[]} recorded
 *
 * @typedef {object} DiagramCut
 * @property {string} snapshot
 * @property {Object<string, number>} records
 * @property {Violation[]} violations
 *
 * @typedef {object} Caption
 * @property {number} after
 * @property {string} [read] the process that is asked for its balance
 * @property {number} [balance] its answer
 * @property {string} [say]
 * @property {string} [ask]
 * @property {string[]} [answers]
 * @property {number} [right]
 * @property {string} [because]
 *
 * @typedef {object} LessonInfo
 * @property {string} id
 * @property {string} title
 * @property {"basics"|"bugs"} part
 * @property {number} questions
 *
 * @typedef {object} Run a finished simulation
 * @property {string} log
 * @property {string} title
 * @property {number} last
 * @property {boolean} changed whether it differs from its scenario
 * @property {string[]} lost
 * @property {Caption[]} captions
 * @property {Violation[]} violations
 */

export {};
