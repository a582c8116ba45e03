/**
 * What one snapshot has recorded, up to a position in the log.
 *
 * @typedef {import("./types.js").TraceEvent} TraceEvent
 *
 * @typedef {object} Part what one process has recorded
 * @property {number} seq the event in which it recorded its balance
 * @property {number|null} balance
 * @property {Set<string>} open the senders whose channels it is still recording
 * @property {Map<string, number>} caught the money recorded as in flight, by sender
 * @property {boolean} complete
 */

export class Recording {
  /** @type {Map<string, Part>} by process, in the order of recording */
  parts = new Map();
  /** @type {Map<string, string>} the sender of each marker that reached a process before it recorded, by process */
  firstMarkers = new Map();
  /** @type {import("./steps.js").Step|null} the latest step; null if it was before the events that the page has */
  step = null;
  running = true;
  aborted = false;

  /** @param {string} id @param {number} size the number of processes */
  constructor(id, size) {
    this.id = id;
    this.size = size;
  }

  /**
   * Returns all that a decided snapshot has recorded, even if the log lacks some of it.
   *
   * @param {import("./types.js").Snapshot} snapshot
   * @param {import("./steps.js").Step|null} [step]
   */
  static of({ id, status, members, balances, channels, first }, step = null) {
    const recording = Object.assign(new Recording(String(id), members.length), { running: false, step });
    for (const { process, recordedSeq, complete } of members.filter(({ process }) =>
      Object.hasOwn(balances, process),
    )) {
      recording.parts.set(process, {
        seq: recordedSeq ?? Number(first),
        balance: balances[process] ?? null,
        open: new Set(),
        caught: new Map(),
        complete: complete !== null || status === "COMPLETE",
      });
    }
    channels.forEach(({ from, to, amounts }) => recording.parts.get(to)?.caught.set(from, sum(amounts)));
    return recording;
  }

  /** The number of its first event. */
  get first() {
    return Math.min(...[...this.parts.values()].map(({ seq }) => seq));
  }

  /** The number of processes that have finished their parts. */
  get finished() {
    return [...this.parts.values()].filter(({ complete }) => complete).length;
  }

  /** The channels on which money was caught. */
  get caught() {
    return [...this.parts].flatMap(([to, { caught }]) => [...caught].map(([from, amount]) => ({ from, to, amount })));
  }

  /** @param {string} process */
  phase(process) {
    const part = this.parts.get(process);
    return part?.complete ? "complete" : part && this.running ? "recording" : "up";
  }

  /** Whether a process is recording the channel from a sender. @param {string} from @param {string} to */
  isOpen(from, to) {
    return this.running && (this.parts.get(to)?.open.has(from) ?? false);
  }

  /** Whether a message was sent after its sender's cut. @param {string} from @param {import("./cut-state.js").Flight} flight */
  isLate(from, { seq }) {
    return seq > (this.parts.get(from)?.seq ?? Infinity);
  }

  /** @param {TraceEvent} event one of this snapshot's events, but not `record` */
  apply({ type, process, from = "", amount = 0 }) {
    const part = this.parts.get(process);
    if (type === "abort") {
      this.aborted = true;
    } else if (type === "marker-receive" && !part) {
      this.firstMarkers.set(process, from);
    } else if (type === "receive") {
      part?.caught.set(from, (part.caught.get(from) ?? 0) + amount);
    } else if (type === "channel-closed") {
      part?.open.delete(from);
    } else if (type === "complete" && part) {
      part.complete = true;
    }
    this.running &&= !this.aborted && this.finished < this.size;
  }
}

/** @param {number[]} amounts */
export function sum(amounts) {
  return amounts.reduce((total, amount) => total + amount, 0);
}
