/**
 * Moves messages along their lanes, by one rule: a message moves evenly, so that it reaches the end of its lane when its
 * receipt is due. Until that receipt is the log's next event, it queues before the end, and it passes only messages
 * that the log receives later.
 *
 * A marker may take only microseconds, which no speed makes visible. So in slow motion and in lessons, messages have a
 * top speed, and a receipt waits for its message. A message whose receipt isn't in the log yet moves at that speed, too.
 */

import { messageOf } from "./key.js";

/**
 * @typedef {import("./cut-state.js").CutState} CutState
 * @typedef {import("./cut-state.js").Flight} Flight
 * @typedef {import("./types.js").TraceEvent} TraceEvent
 */

/** How long a message takes to cross its lane at top speed, in milliseconds at 1×. It takes twice as long at ¼×. */
const CROSSING_TIME = 800;
/** The distance between queued messages, and the longest queue, as parts of a lane. */
const SPACING = 0.12;
const MAX_QUEUE_LENGTH = 0.6;
/** With more lanes or messages than this, a snapshot has so many steps that their pauses get shorter. */
const CROWD = 12;

export class Motion {
  /** 1 is normal. */
  speed = 1;
  isLesson = false;
  /** @type {Map<string, TraceEvent>} the receipts that are still to be played, by their messages' keys */
  #receipts = new Map();
  /** How long the snapshot's next step must still wait, in milliseconds. */
  #pause = 0;

  get #crossingTime() {
    return CROSSING_TIME / Math.sqrt(this.speed);
  }

  get #waits() {
    return this.speed < 1 || this.isLesson;
  }

  /** @param {TraceEvent[]} events that will be played */
  expect(events) {
    for (const event of events.filter(({ type }) => type.endsWith("receive"))) {
      // A message may arrive twice, but it leaves its lane the first time.
      this.#receipts.set(messageOf(event), this.#receipts.get(messageOf(event)) ?? event);
    }
  }

  /**
   * Puts the messages where the log's times say that they are.
   *
   * @param {CutState} state
   * @param {number} clock in microseconds since the log's start
   * @param {TraceEvent[]} events that will be played
   * @param {CutState|null} before the state that is replaced, if its messages must stay where they are
   */
  jump(state, clock, events, before) {
    this.#receipts.clear();
    this.expect(events);
    this.#pause = before ? this.#pause : 0;
    const kept = new Map(before?.flights.map(({ key, place }) => [key, place]));
    state.flights.forEach((flight) => (flight.place = kept.get(flight.key) ?? 0));
    this.#advance(state, Infinity, undefined, ({ key, sentAt }, due) => {
      const time = due === undefined ? CROSSING_TIME * 1_000 : Math.max(1, due - sentAt);
      return kept.get(key) ?? Math.max(SPACING, (clock - sentAt) / time);
    });
  }

  /**
   * @param {CutState} state
   * @param {number} elapsed milliseconds on screen since the last frame
   * @param {TraceEvent|undefined} next the log's next event
   * @param {(at: number) => number} until how many milliseconds on screen it takes to reach a time in the log
   */
  move(state, elapsed, next, until) {
    this.#pause -= elapsed;
    const top = elapsed / this.#crossingTime;
    const arriving = next && !this.#pauses(next, state) ? state.flight(next) : undefined;
    this.#advance(state, this.#waits ? top : Infinity, arriving, ({ place }, due) =>
      due === undefined ? place + top : 1 - (1 - place) * (until(due) > 0 ? until(due) / (until(due) + elapsed) : 0),
    );
  }

  /** Whether the log's next event has to wait. @param {TraceEvent} event @param {CutState} state */
  holds(event, state) {
    return this.#pauses(event, state) || (this.#waits && (state.flight(event)?.place ?? 1) < 1);
  }

  /** @param {TraceEvent} event the event that is about to be applied @param {CutState} state */
  play(event, state) {
    if (event.type.endsWith("receive")) {
      this.#receipts.delete(messageOf(event));
    }
    if (this.speed < 1 && state.step(event)) {
      // A sentence about money or a balance takes longer to read than one about a channel's end.
      const weight = ["marker-receive", "channel-closed"].includes(event.type) ? 0.3 : 0.8;
      this.#pause = weight * this.#crossingTime * (CROWD / Math.max(CROWD, state.lanes.size, state.flights.length));
    }
  }

  /** In slow motion, a pause separates a snapshot's steps. @param {TraceEvent} event @param {CutState} state */
  #pauses(event, state) {
    return this.speed < 1 && this.#pause > 0 && state.step(event)?.continues === false;
  }

  /**
   * Moves each message toward its goal, as far as the messages ahead of it allow. No message moves backward.
   *
   * @param {CutState} state
   * @param {number} most the largest part of its lane that a message may cover
   * @param {Flight|undefined} arriving the only message that may go to the very end
   * @param {(flight: Flight, due: number|undefined) => number} goal `due` is the time of the receipt, if it is known
   */
  #advance(state, most, arriving, goal) {
    const turn = (/** @type {Flight} */ { key }) => this.#receipts.get(key)?.seq ?? Infinity;
    for (const { queue } of state.lanes.values()) {
      const apart = Math.min(SPACING, MAX_QUEUE_LENGTH / queue.length);
      // A message stays behind those that were sent earlier and are also received earlier. It overtakes the others.
      const byTurn = queue.map((flight) => ({ flight, seq: turn(flight) })).sort((a, b) => a.seq - b.seq || 0);
      const ranks = new Map(byTurn.map(({ flight }, rank) => [flight, rank]));
      const places = new PrefixMinimum(queue.length);
      queue.forEach((flight, index) => {
        const at = this.#receipts.get(flight.key)?.at;
        const rank = Number(ranks.get(flight));
        const ahead = places.before(rank);
        const limit = flight === arriving ? 1 : Math.min(1 - apart / 2, ahead - apart);
        const roomBehind = (queue.length - 1 - index) * apart;
        const wanted = Math.max(goal(flight, at), roomBehind);
        flight.place = Math.max(flight.place, Math.min(wanted, flight.place + most, limit));
        places.put(rank, flight.place);
      });
    }
  }
}

/** Finds the smallest value before an index in logarithmic time, with a Fenwick tree. */
class PrefixMinimum {
  #tree;

  /** @param {number} size */
  constructor(size) {
    this.#tree = new Array(size + 1).fill(Infinity);
  }

  /** @param {number} index @param {number} value */
  put(index, value) {
    for (let node = index + 1; node < this.#tree.length; node += node & -node) {
      this.#tree[node] = Math.min(this.#tree[node], value);
    }
  }

  /** @param {number} index */
  before(index) {
    let min = Infinity;
    for (let node = index; node > 0; node -= node & -node) {
      min = Math.min(min, this.#tree[node]);
    }
    return min;
  }
}
