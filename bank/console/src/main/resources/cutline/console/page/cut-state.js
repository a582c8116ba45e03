/**
 * The bank's state after one event in a log: balances, messages in flight and recordings. The page fetches a
 * state from the server and then applies events to the state. Only the server knows the algorithm's rules.
 *
 * @typedef {import("./types.js").TraceEvent} TraceEvent
 *
 * @typedef {object} Flight a message in flight
 * @property {string} id
 * @property {number} amount 0 for a marker
 * @property {string|null} snapshot the marker's snapshot; null for money
 * @property {number|null} sentAt
 * @property {number|null} end when it will be received; null if not yet known
 * @property {boolean} late whether its sender had already recorded its state for a snapshot that is under way
 * @property {number} reach the farthest place at which it may be drawn yet; below 1 only in slow motion
 * @property {number} place where it was last drawn, from 0 at the sender to 1 at the receiver
 *
 * @typedef {object} Lane a channel
 * @property {string} from
 * @property {string} to
 * @property {Flight[]} queue money and markers, in the order sent
 * @property {number} count number of transfers in flight
 * @property {number} sum their total
 * @property {number} pace average time that a message takes, in microseconds; a guess until a message has arrived
 *
 * @typedef {object} Recording a process's part in a snapshot that is under way
 * @property {string} snapshot
 * @property {number|null} balance
 * @property {Map<string, number>} open the money recorded so far, by sender
 * @property {boolean} complete
 */

import { key } from "./key.js";

/** The travel time to assume before any message has arrived, in microseconds. */
const FIRST_GUESS = 1_000_000;

export class CutState {
  /** Whether the log is from real branches. A simulation may have a planted bug, so only its events count. */
  #real;
  /**
   * The sender and snapshot of each process's last marker that overtook nothing. If that marker makes the process
   * record, its channel is empty and is never recorded. But a real branch logs that only after sending its own markers.
   *
   * @type {Map<string, string>}
   */
  #marked = new Map();

  #lost;
  #ends;

  /**
   * @param {import("./types.js").StateJson} json
   * @param {string[]} lost ids of dropped messages, which are not shown
   * @param {Map<string, number>} ends when messages will be received, by their keys; unknown messages are left out
   */
  constructor(json, lost, ends) {
    this.#real = json.mode !== "simulation";
    this.#lost = lost;
    this.#ends = ends;
    this.seq = json.seq;
    this.at = json.at;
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
    for (const channel of json.inFlight) {
      const lane = this.#lane(channel.from, channel.to);
      channel.amounts.forEach((amount, index) => {
        this.#add(lane, flight(channel.ids[index] ?? "", amount, null, channel.sentAt?.[index] ?? null));
      });
    }
    for (const marker of json.markers) {
      this.#add(this.#lane(marker.from, marker.to), flight(marker.id, 0, marker.snapshot, marker.sentAt ?? null));
    }
    this.down = new Set(json.processes.filter((name) => json.states[name] === "down"));
    /** @type {Map<string, Map<string, Recording>>} by snapshot, then by process */
    this.recordings = new Map();
    for (const part of json.recordings) {
      this.#part(part.snapshot).set(part.process, {
        snapshot: part.snapshot,
        balance: part.balance,
        open: new Map(part.open.map(({ from, sum }) => [from, sum])),
        complete: part.complete,
      });
    }
    for (const lane of this.lanes.values()) {
      lane.queue.sort(inOrder);
      this.#findLate(lane);
    }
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

  /** @param {string} from @param {string} to */
  lane(from, to) {
    return this.lanes.get(key(from, to));
  }

  /** The message in flight that an event has sent or will receive, if any. @param {TraceEvent} event */
  flight({ process, from = process, to = process, message }) {
    return this.lane(from, to)?.queue.find((one) => one.id === message);
  }

  /**
   * The process's part in the newest snapshot under way, or null.
   *
   * @param {string} process
   * @returns {Recording|null}
   */
  recording(process) {
    let newest = null;
    for (const parts of this.recordings.values()) {
      newest = parts.get(process) ?? newest;
    }
    return newest;
  }

  /** @param {TraceEvent} event @returns {Flight|null} the message that the event has delivered, if any */
  apply(event) {
    this.seq = event.seq;
    this.at = event.at;
    const { process, type } = event;
    if (event.balance !== undefined && type !== "record") {
      this.balances.set(process, event.balance);
    }
    switch (type) {
      case "send": {
        const lane = this.#lane(process, String(event.to));
        const amount = event.amount ?? 0;
        const sent = flight(String(event.message), amount, null, event.at);
        sent.late = this.recording(process) !== null;
        this.#add(lane, sent);
        return null;
      }
      case "receive": {
        const lane = this.#lane(String(event.from), process);
        const arrived = take(lane, event);
        if (arrived) {
          lane.sum -= arrived.amount;
          lane.count--;
        }
        for (const snapshot of event.recorded ?? []) {
          const open = this.recordings.get(snapshot)?.get(process)?.open;
          if (open?.has(lane.from)) {
            open.set(lane.from, Number(open.get(lane.from)) + (event.amount ?? 0));
          }
        }
        return learn(lane, arrived, event.at);
      }
      case "marker-send":
        this.#add(
          this.#lane(process, String(event.to)),
          flight(String(event.message), 0, String(event.snapshot), event.at),
        );
        return null;
      case "marker-receive": {
        const lane = this.#lane(String(event.from), process);
        if (this.#real && lane.queue[0]?.id === event.message) {
          this.#marked.set(process, key(lane.from, String(event.snapshot)));
        }
        return learn(lane, take(lane, event), event.at);
      }
      case "record":
        this.#part(String(event.snapshot)).set(process, {
          snapshot: String(event.snapshot),
          balance: event.balance ?? null,
          open: new Map(
            (this.into.get(process) ?? [])
              .filter(({ from }) => this.#marked.get(process) !== key(from, String(event.snapshot)))
              .map(({ from }) => [from, 0]),
          ),
          complete: false,
        });
        return null;
      case "channel-closed":
        this.recordings.get(String(event.snapshot))?.get(process)?.open.delete(String(event.from));
        return null;
      case "complete": {
        const parts = this.recordings.get(String(event.snapshot));
        const part = parts?.get(process);
        if (parts && part) {
          part.complete = true;
          if (parts.size === this.processes.length && [...parts.values()].every((p) => p.complete)) {
            this.decided(String(event.snapshot));
          }
        } else {
          // The decision has overtaken this event, and perhaps another process's "record", too.
          this.decided(String(event.snapshot));
        }
        return null;
      }
      case "abort": {
        const parts = this.recordings.get(String(event.snapshot));
        parts?.delete(process);
        if (parts?.size === 0) {
          this.decided(String(event.snapshot));
        }
        return null;
      }
      case "kill":
        this.down.add(process);
        return null;
      case "restart":
        this.down.delete(process);
        return null;
      case "restore":
        // Only the server knows which money is in flight after a restore, so the state must be fetched again.
        this.known = false;
        this.recordings.clear();
        return null;
      default:
        return null;
    }
  }

  /** Removes a decided snapshot, because no process is still recording for it. @param {string} snapshot */
  decided(snapshot) {
    this.recordings.delete(snapshot);
    for (const lane of this.lanes.values()) {
      for (const money of lane.queue) {
        money.late &&= this.recordings.size > 0;
      }
    }
  }

  /** Marks the money that was sent after its sender's cut, which is the money behind the marker. @param {Lane} lane */
  #findLate(lane) {
    const part = this.recording(lane.from);
    if (part) {
      const marker = lane.queue.findIndex((one) => one.snapshot === part.snapshot);
      lane.queue.forEach((one, index) => (one.late = one.snapshot === null && index > marker));
    }
  }

  /** @param {string} from @param {string} to @returns {Lane} */
  #lane(from, to) {
    const name = key(from, to);
    let lane = this.lanes.get(name);
    if (!lane) {
      lane = { from, to, queue: [], count: 0, sum: 0, pace: FIRST_GUESS };
      this.lanes.set(name, lane);
      this.into.get(to)?.push(lane);
    }
    return lane;
  }

  /** @param {Lane} lane @param {Flight} sent */
  #add(lane, sent) {
    if (this.#lost.includes(sent.id)) {
      return;
    }
    sent.end = this.#ends.get(key(lane.from, lane.to, sent.id)) ?? null;
    lane.queue.push(sent);
    if (sent.snapshot === null) {
      lane.count++;
      lane.sum += sent.amount;
    }
  }

  /** @param {string} snapshot */
  #part(snapshot) {
    let parts = this.recordings.get(snapshot);
    if (!parts) {
      parts = new Map();
      this.recordings.set(snapshot, parts);
    }
    return parts;
  }
}

/**
 * @param {string} id
 * @param {number} amount
 * @param {string|null} snapshot
 * @param {number|null} sentAt
 * @returns {Flight}
 */
function flight(id, amount, snapshot, sentAt) {
  return { id, amount, snapshot, sentAt, end: null, late: false, reach: 1, place: 0 };
}

/** Takes the received message out of its lane, unless it arrives for the second time. @param {Lane} lane @param {TraceEvent} event @returns {Flight|null} */
function take(lane, { message }) {
  const index = lane.queue.findIndex((one) => one.id === message);
  return index < 0 ? null : (lane.queue.splice(index, 1)[0] ?? null);
}

/** Compares messages by the time they were sent, then by the number at the end of their ids. @param {Flight} a @param {Flight} b */
function inOrder(a, b) {
  return (a.sentAt ?? 0) - (b.sentAt ?? 0) || number(a.id) - number(b.id);
}

/** @param {string} id */
function number(id) {
  return Number(/\d+$/.exec(id)?.[0] ?? 0);
}

/** @param {Lane} lane @param {Flight|null} arrived @param {number} at */
function learn(lane, arrived, at) {
  if (arrived && arrived.sentAt !== null && at > arrived.sentAt) {
    lane.pace += (at - arrived.sentAt - lane.pace) * (lane.pace === FIRST_GUESS ? 1 : 0.2);
  }
  return arrived;
}

/** @param {string[]} names @returns {[string, string][]} */
function pairs(names) {
  return names.flatMap((from) =>
    names.filter((to) => to !== from).map((to) => /** @type {[string, string]} */ ([from, to])),
  );
}
