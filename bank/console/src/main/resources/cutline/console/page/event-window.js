/**
 * The part of a log that the page has. Answers and the stream may overlap, and a busy bank's stream leaves events out.
 * Events are therefore found only by their numbers, so that none is played twice or skipped.
 *
 * @typedef {import("./types.js").TraceEvent} TraceEvent
 */

export class EventWindow {
  /** @type {TraceEvent[]} in ascending order */
  #events;

  /** @param {TraceEvent[]} events */
  constructor(events = []) {
    this.#events = [...events];
  }

  get size() {
    return this.#events.length;
  }

  /** Adds the events that are newer than all others, and returns them. @param {TraceEvent[]} events */
  add(events) {
    const added = events.filter(({ seq }) => seq > (this.#events.at(-1)?.seq ?? 0));
    this.#events.push(...added);
    return added;
  }

  /** Keeps only the newest events. @param {number} count */
  trim(count) {
    this.#events.splice(0, this.size - count);
  }

  /** The events that follow an event, up to the first that is missing. @param {number} seq */
  after(seq) {
    return this.#events.slice(this.#count(seq)).filter((event, index) => event.seq === seq + 1 + index);
  }

  /** The event that directly follows an event, if it is here. @param {number} seq */
  next(seq) {
    const event = this.#events[this.#count(seq)];
    return event?.seq === seq + 1 ? event : undefined;
  }

  /** The latest events up to and including an event. Some may be missing. @param {number} seq @param {number} count */
  upTo(seq, count) {
    const end = this.#count(seq);
    return this.#events.slice(Math.max(0, end - count), end);
  }

  /** @param {number} seq */
  #count(seq) {
    return this.#events.findLastIndex((event) => event.seq <= seq) + 1;
  }
}
