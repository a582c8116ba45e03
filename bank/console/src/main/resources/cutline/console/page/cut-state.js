/**
 * The bank's state after one event in a log: balances, messages in flight and recordings. The page fetches a
 * state from the server and then applies events to the state. Only the server knows the algorithm's rules.
 *
 * @typedef {import("./types.js").TraceEvent} TraceEvent
 *
 * @typedef {object} Flight a message in flight
 * @property {string} id
 * @property {string} key its channel and id
 * @property {number} amount 0 for a marker
 * @property {string|null} snapshot the marker's snapshot; null for money
 * @property {number} seq the event that sent it
 * @property {number} sentAt
 * @property {number} place where it is, from 0 at the sender to 1 at the receiver
 * @property {boolean} [isCopy] whether it has already arrived once, so that no balance lacks its money
 *
 * @typedef {object} Lane a channel
 * @property {string} from
 * @property {string} to
 * @property {Flight[]} queue money and markers, in the order sent
 * @property {Flight[]} markers the queue's markers
 * @property {number} count number of transfers in flight
 * @property {number} sum their total
 */

import { key, messageOf } from "./key.js";
import { Recording } from "./recording.js";
import { step } from "./steps.js";

/** How many snapshots are kept before those that have ended are forgotten. */
const MAX_RECORDINGS = 16;

export class CutState {
  /** Whether the log is from real branches. A simulation may have a planted bug, so only its events count. */
  #real;
  #lost;
  #hasBug;
  /** @type {Map<string, TraceEvent[]>|null} each transfer's later receipts; null in a live log, which may not have them yet */
  #receipts;

  /** @param {import("./types.js").StateJson} json @param {string[]} lost ids of dropped messages, which are not shown */
  constructor(json, lost) {
    this.#real = json.mode !== "simulation";
    this.#lost = lost;
    this.#hasBug = json.bug !== null;
    const receipts = json.events.filter(({ type }) => type === "receive");
    this.#receipts = json.mode === "live" ? null : Map.groupBy(receipts, messageOf);
    this.seq = json.seq;
    this.at = json.at;
    this.restoredAt = json.restoredAt;
    this.processes = json.processes;
    this.expected = json.expected;
    this.uncertain = json.uncertain;
    /** False during a restore, when only the server knows which money is in flight. */
    this.known = json.total !== null || Object.values(json.balances).includes(null);
    /** @type {Map<string, number|null>} */
    this.balances = new Map(json.processes.map((name) => [name, json.balances[name] ?? null]));
    /** @type {Map<string, Lane>} */
    this.lanes = new Map();
    /** @type {Map<string, Lane[]>} */
    this.into = new Map(json.processes.map((name) => [name, []]));
    for (const [from, to] of json.channels ?? pairs(json.processes)) {
      this.#lane(from, to);
    }
    for (const { from, to, amounts, ids, sent, sentAt } of json.inFlight) {
      ids.forEach((id, i) => this.#add(from, to, id, Number(amounts[i]), null, Number(sent[i]), Number(sentAt[i])));
    }
    for (const { from, to, id, snapshot, sent, sentAt } of json.markers) {
      this.#add(from, to, id, 0, snapshot, sent, sentAt);
    }
    this.lanes.forEach(({ queue }) => queue.sort((a, b) => a.seq - b.seq));
    this.down = new Set(json.processes.filter((name) => json.states[name] === "down"));
    this.unreachable = new Set(json.processes.filter((name) => json.states[name] === "unreachable"));
    /** @type {Map<string, Recording>} the running snapshots and some that have ended, by id, newest last */
    this.recordings = new Map();
    for (const { snapshot, process, recordedAt: seq, balance, open, closed, complete, ended } of json.recordings) {
      const recording = this.recordings.get(snapshot) ?? this.#keep(new Recording(snapshot, this.processes.length));
      const caught = new Map([...closed, ...open].filter(({ count }) => count > 0).map(({ from, sum }) => [from, sum]));
      recording.parts.set(process, { seq, balance, open: new Set(open.map(({ from }) => from)), caught, complete });
      recording.running = !ended;
      recording.aborted = ended && recording.finished < recording.size;
    }
  }

  get flights() {
    return [...this.lanes.values()].flatMap(({ queue }) => queue);
  }

  /** The snapshot that started last, if any. */
  get newest() {
    return [...this.recordings.values()].at(-1);
  }

  get balanceTotal() {
    const all = [...this.balances.values()];
    return all.includes(null) ? null : all.reduce((sum, one) => Number(sum) + Number(one), 0);
  }

  get inFlightTotal() {
    return [...this.lanes.values()].reduce((total, lane) => total + lane.sum, 0);
  }

  get total() {
    const balances = this.balanceTotal;
    return balances === null || !this.known ? null : balances + this.inFlightTotal;
  }

  /** Says why a process is absent; undefined if it isn't. @param {string} process */
  absence(process) {
    return this.down.has(process) ? "killed" : this.unreachable.has(process) ? "not answering" : undefined;
  }

  /** @param {string} from @param {string} to */
  lane(from, to) {
    return this.lanes.get(key(from, to));
  }

  /** The message in flight that an event receives, if any. @param {TraceEvent} event */
  flight({ type, process, from = "", message }) {
    return type.endsWith("receive") ? this.lane(from, process)?.queue.find(({ id }) => id === message) : undefined;
  }

  /**
   * Whether a snapshot is going to catch a transfer. Only a live bank's future is predicted, from the algorithm.
   *
   * @param {Recording} recording @param {Lane} lane @param {Flight} flight
   */
  willCatch(recording, { from, to }, flight) {
    return this.#receipts
      ? recording.parts.has(to) && Boolean(this.#receipts.get(flight.key)?.[0]?.recorded?.includes(recording.id))
      : recording.isOpen(from, to) && !recording.isLate(from, flight);
  }

  /** The channels that a snapshot is recording. With a planted bug, only the next transfer's receipt can show that. @param {Recording} recording */
  recorded(recording) {
    return [...this.lanes.values()].filter((lane) => {
      const next = lane.queue.find(({ snapshot }) => snapshot === null);
      return this.#hasBug ? next && this.willCatch(recording, lane, next) : recording.isOpen(lane.from, lane.to);
    });
  }

  /** The step that the next event is in a snapshot, if it is one. @param {TraceEvent} event */
  step(event) {
    return this.#concerned(event).reduce(
      (found, recording) => step(event, recording, this) ?? found,
      /** @type {import("./steps.js").Step|null} */ (null),
    );
  }

  /** The snapshots that an event is about. A transfer matters to all that are running. @param {TraceEvent} event */
  #concerned({ type, process, snapshot = "", recorded = [] }) {
    if (type === "receive") {
      return [...this.recordings.values()].filter(({ id, running }) => running || recorded.includes(id));
    }
    const known = this.recordings.get(snapshot);
    // A restarted branch may record for a snapshot that ended long ago. Only the initiator's record starts one.
    const initiator = (this.#real && /^(.+)\.\d+\.\d+$/.exec(snapshot)?.[1]) || process;
    const starts = type === "record" && process === initiator;
    return known ? [known] : starts ? [new Recording(snapshot, this.processes.length)] : [];
  }

  /** @param {TraceEvent} event */
  apply(event) {
    const { seq, at, process, type, from = "", to = "", message = "" } = event;
    this.seq = seq;
    this.at = at;
    const before = this.balances.get(process) ?? null;
    const change = (type === "send" ? -1 : 1) * (event.amount ?? 0);
    this.balances.set(process, event.balance ?? (before === null ? null : before + change));
    for (const recording of this.#concerned(event).filter(({ aborted }) => !aborted)) {
      recording.step = step(event, recording, this) ?? recording.step;
      if (type === "record") {
        this.#record(this.#keep(recording), event);
      } else if (type !== "receive" || event.recorded?.includes(recording.id)) {
        recording.apply(event);
      }
    }
    switch (type) {
      case "send":
      case "marker-send":
        this.#add(process, to, message, event.amount ?? 0, event.snapshot ?? null, seq, at);
        break;
      case "receive":
      case "marker-receive":
        this.#take(this.#lane(from, process), event);
        break;
      case "kill":
        this.down.add(process);
        break;
      case "restart":
        this.down.delete(process);
        break;
      case "unreachable":
        this.unreachable.add(process);
        break;
      case "reachable":
        this.unreachable.delete(process);
        break;
      case "restore":
        // Only the server knows which money is in flight after a restore, so the state must be fetched again.
        this.known = false;
        this.restoredAt = seq;
    }
    if (event.correction) {
      this.uncertain = event.correction.uncertain;
      for (const id of event.correction.arrived) {
        this.#remove(to ? this.#lane(process, to) : this.#lane(from, process), id);
      }
    }
  }

  /** @param {Recording} recording @param {TraceEvent} event */
  #record(recording, { process, seq, balance }) {
    // The first marker's channel is empty, unless the marker has overtaken money. A real branch never records such a
    // channel, but logs that only after sending its own markers.
    const isEmpty = (/** @type {Lane} */ { from, queue }) =>
      this.#real && recording.firstMarkers.get(process) === from && queue.every((one) => recording.isLate(from, one));
    const open = new Set(this.into.get(process)?.flatMap((lane) => (isEmpty(lane) ? [] : [lane.from])));
    const caught = recording.parts.get(process)?.caught ?? new Map();
    recording.parts.set(process, { seq, balance: balance ?? null, open, caught, complete: false });
  }

  /** @param {string} from @param {string} to @returns {Lane} */
  #lane(from, to) {
    const name = key(from, to);
    let lane = this.lanes.get(name);
    if (!lane) {
      lane = { from, to, queue: [], markers: [], count: 0, sum: 0 };
      this.lanes.set(name, lane);
      this.into.get(to)?.push(lane);
    }
    return lane;
  }

  /**
   * @param {string} from @param {string} to @param {string} id @param {number} amount
   * @param {string|null} snapshot @param {number} seq @param {number} sentAt
   */
  #add(from, to, id, amount, snapshot, seq, sentAt) {
    const lane = this.#lane(from, to);
    if (!this.#lost.includes(id)) {
      const flight = { id, key: key(from, to, id), amount, snapshot, seq, sentAt, place: 0 };
      lane.queue.push(flight);
      lane.markers.push(...(snapshot === null ? [] : [flight]));
      lane.count += snapshot === null ? 1 : 0;
      lane.sum += amount;
    }
  }

  /** Takes a received message out of its lane. If the log receives it again, a copy follows. @param {Lane} lane @param {TraceEvent} event */
  #take(lane, { message, at }) {
    const flight = this.#remove(lane, message);
    if (flight) {
      const receipts = this.#receipts?.get(flight.key) ?? [];
      receipts.shift();
      if (receipts.length > 0) {
        lane.queue.unshift({ ...flight, sentAt: at, place: 0, isCopy: true });
      }
    }
  }

  /** Removes a message from its lane, and returns it. @param {Lane} lane @param {string|undefined} message */
  #remove(lane, message) {
    const index = lane.queue.findIndex(({ id }) => id === message);
    const [flight] = index < 0 ? [] : lane.queue.splice(index, 1);
    if (flight && flight.snapshot !== null) {
      lane.markers = lane.markers.filter((one) => one !== flight);
    } else if (flight && !flight.isCopy) {
      lane.count--;
      lane.sum -= flight.amount;
    }
    return flight;
  }

  /** Keeps a recording, and forgets old ones. @param {Recording} recording */
  #keep(recording) {
    this.recordings.forEach(
      (old) => this.recordings.size > MAX_RECORDINGS && !old.running && this.recordings.delete(old.id),
    );
    this.recordings.set(recording.id, recording);
    return recording;
  }
}

/** @param {string[]} names @returns {[string, string][]} */
function pairs(names) {
  return names.flatMap((from) =>
    names.filter((to) => to !== from).map((to) => /** @type {[string, string]} */ ([from, to])),
  );
}
