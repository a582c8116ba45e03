/**
 * The page's position in a log. It follows the newest events of a live bank, or shows the past by
 * playing, stepping or jumping to the slider's position. The server provides a state and the events after it, so
 * that most steps need no request. Slow motion is playing the past, while the bank's new events queue up.
 *
 * Fires `change` (the state has changed), `event` (an event was applied), `snapshot`, `notice` and `online`.
 */

import { ApiError, explain, get } from "./api.js";
import { CutState } from "./cut-state.js";
import { EventWindow } from "./event-window.js";
import { Motion } from "./motion.js";
import { EventStream } from "./stream.js";

/**
 * @typedef {import("./types.js").TraceEvent} TraceEvent
 * @typedef {import("./types.js").StateJson} StateJson
 */

/** How many events to fetch before and after a position. */
const BEFORE = 300;
const AFTER = 1_000;
/** The longest pause between two visible events during playback, in milliseconds. */
const MAX_PAUSE = 1_000;
/** The longest time to play until a given event, in milliseconds. */
const MAX_PLAY = 2_400;
/** Event types that aren't visible in the picture. */
const INVISIBLE = ["connect", "disconnect"];
/** Events after which only the server knows what is in flight. */
const OPAQUE = ["restore", "gap"];
/** How long a live bank's server may be silent, in milliseconds. It answers every second, even if nothing happens. */
const SILENCE_TIMEOUT = 4_000;

export class Player extends EventTarget {
  /** @type {StateJson|null} the last state from the server */
  json = null;
  /** @type {CutState|null} */
  state = null;
  /** The time shown, in microseconds since the log's start. */
  clock = 0;
  playing = false;
  following = false;
  first = 1;
  last = 0;
  /** Whether the log's time is counted in ticks. */
  ticks = false;
  /** Whether a live log will get no more events. */
  brokenOff = false;
  #speed = 1;
  /** Time of the newest event that the stream has delivered, in microseconds since the log's start. */
  #lastAt = 0;
  /** @type {((event: TraceEvent) => boolean)|undefined} recognizes the event that slow motion will skip to */
  #awaited;
  #motion = new Motion();
  #events = new EventWindow();
  /** Whether `json` may be from a server that has been restarted since. */
  #stale = false;
  /** @type {number|null} the position to show next, which is still being fetched; Infinity for the newest */
  #wanted = null;
  /** @type {Promise<void>|null} the request that is running; there is never more than one */
  #loading = null;
  /** @type {number|null} the event after which playing stops; null for the end of the log */
  #until = null;
  /** How much faster to play, so that playing doesn't take longer than `MAX_PLAY`. */
  #hurry = 1;
  /** Half the median time between two visible events of a simulation, in microseconds; 0 for other logs. */
  #usualGap = 0;
  /** Time of the last visible event, in microseconds since the log's start. */
  #seenAt = 0;
  /** @type {EventStream|null} */
  #stream = null;
  #closed = false;
  /** @type {number|undefined} the timer that reports a silent server */
  #silence;

  /** @param {string} log @param {string[]} [lost] ids of dropped messages */
  constructor(log, lost = []) {
    super();
    this.log = log;
    this.lost = lost;
  }

  get mode() {
    return this.json?.mode ?? "replay";
  }

  get seq() {
    return this.state?.seq ?? 0;
  }

  get atEnd() {
    return this.seq >= this.last;
  }

  /** Whether a live bank is shown in slow motion. */
  get slow() {
    return this.mode === "live" && this.playing && this.#speed < 1;
  }

  /** Whether the view is slow enough for the user to read about each step. */
  get leisurely() {
    return !this.playing || this.#speed < 1;
  }

  /** How far the view is behind the newest event, in microseconds. */
  get lag() {
    return Math.max(0, this.#lastAt - this.clock);
  }

  /** @param {number} speed 1 is normal; below 1, the view falls behind a live bank, until the speed is 1 or more again */
  set speed(speed) {
    const wasSlow = this.slow;
    this.#speed = speed;
    this.following &&= speed >= 1;
    if (wasSlow && !this.slow) {
      this.follow();
    }
    this.#fire("change");
  }

  /** The latest events up to the position shown, newest last. */
  get recent() {
    return this.#events.upTo(this.seq, BEFORE);
  }

  /** The event after the position shown, if the page has it. */
  get #next() {
    return this.#events.next(this.seq);
  }

  /** @param {number|null} [at] show the state after this event; null for the newest */
  async open(at = null) {
    await this.#show(at ?? Infinity);
    if (this.mode === "live") {
      this.following = at === null;
      this.playing = this.following;
      this.#listen();
    } else {
      this.#measure();
    }
    this.#fire("change");
  }

  close() {
    this.#closed = true;
    clearTimeout(this.#silence);
    this.#stream?.close();
  }

  /** @param {number|null} [until] the event after which to stop; null for the end of the log */
  async play(until = null) {
    if (this.mode !== "live" && this.atEnd) {
      await this.seek(this.first - 1);
    }
    this.#until = until;
    let [time, before] = [0, this.#seenAt];
    for (const { at, seq, type } of this.#events.after(this.seq)) {
      if (until !== null && seq <= until && !INVISIBLE.includes(type)) {
        time += this.#pause(at - before);
        before = at;
      }
    }
    this.#hurry = Math.max(1, time / MAX_PLAY);
    this.#setPlaying(true);
  }

  pause() {
    this.#awaited = undefined;
    this.following = false;
    this.#setPlaying(false);
  }

  toggle() {
    if (this.playing) {
      this.pause();
    } else {
      this.play();
    }
  }

  async step() {
    this.pause();
    const next = this.#next;
    if (next && this.#wanted === null) {
      this.#apply(next);
      this.#settle(null);
      this.#fire("change");
    } else {
      await this.seek(this.#place + 1);
    }
  }

  async back() {
    this.pause();
    await this.seek(this.#place - 1);
  }

  /** The position shown or, while a position is being fetched, that position. */
  get #place() {
    return Math.min(this.#wanted ?? this.seq, this.last);
  }

  /** Shows the state after an event. @param {number} seq */
  async seek(seq) {
    this.following = false;
    await this.#show(Math.min(Math.max(seq, this.first - 1), this.last));
  }

  /** Jumps to the newest event and, if the log is live, continues from there at the chosen speed. */
  async follow() {
    if (this.mode !== "live") {
      return this.seek(this.last);
    }
    this.following = this.#speed >= 1;
    this.playing = true;
    this.#until = null;
    this.#hurry = 1;
    // The new stream starts at the new state. The old stream might be far behind it.
    this.#stream?.close();
    this.#stream = null;
    await this.#show(Infinity);
    if (!this.#stream && !this.#closed) {
      await this.#listen();
    }
  }

  /** Lets slow motion skip to an event as soon as it happens. @param {((event: TraceEvent) => boolean)|undefined} test */
  skipTo(test) {
    this.#awaited = this.slow ? test : undefined;
  }

  /** Stops the stream while the page is hidden. @param {boolean} visible */
  async show(visible) {
    if (!visible) {
      clearTimeout(this.#silence);
      this.#stream?.close();
      this.#stream = null;
    } else if (this.json && this.mode === "live" && !this.#stream) {
      this.#awaitAnswer();
      if (this.following) {
        await this.follow();
      } else {
        this.#listen();
      }
    }
  }

  /** @param {number} millis since the last frame */
  tick(millis) {
    if (!this.state || !this.playing || this.#wanted !== null) {
      return;
    }
    const elapsed = Math.min(millis, 500);
    this.#motion.speed = this.following ? 1 : this.#speed;
    this.#motion.isLesson = this.mode === "simulation";
    const changed = !this.following && this.#advance(elapsed * this.#speed);
    // Messages move after the events, so that a message is drawn at its lane's end before it is received.
    const next = this.#next;
    const pace = this.#pace() * this.#speed;
    this.#motion.move(this.state, elapsed, this.#isDone ? undefined : next, (at) => (at - this.clock) / pace);
    if (this.following) {
      this.clock = this.state.at;
      return;
    }
    if (this.playing && !next && this.#wanted === null) {
      if (!this.atEnd) {
        this.#show(this.seq);
      } else if (this.slow) {
        this.clock += elapsed * this.#speed * 1_000;
      } else if (this.mode === "live") {
        this.follow();
      } else {
        this.#setPlaying(false);
      }
    }
    if (changed) {
      this.#fire("change");
    }
  }

  /** @param {number} millis elapsed on screen @returns {boolean} whether an event was applied */
  #advance(millis) {
    let changed = false;
    for (let left = millis; this.playing && this.#wanted === null; changed = true) {
      const event = this.#next;
      const done = this.#isDone;
      if (!event && !done) {
        break;
      }
      const pace = this.#pace();
      const next = done ? this.#rest : /** @type {TraceEvent} */ (event).at;
      if (next > this.clock + left * pace) {
        this.clock += left * pace;
        break;
      }
      left -= Math.max(0, next - this.clock) / pace;
      this.clock = Math.max(this.clock, next);
      if (done) {
        this.#setPlaying(false);
      } else if (event && !this.#motion.holds(event, /** @type {CutState} */ (this.state))) {
        this.#apply(event);
      } else {
        break;
      }
    }
    return changed;
  }

  /** Whether playing has reached the event after which it stops. */
  get #isDone() {
    return this.#until !== null && this.seq >= this.#until;
  }

  /** Sets the clock and the messages' places after a jump. @param {CutState|null} before the replaced state, if the jump shouldn't show */
  #settle(before) {
    this.clock = this.#rest;
    this.#motion.jump(/** @type {CutState} */ (this.state), this.clock, this.#events.after(this.seq), before);
  }

  /** The time to show while a simulation stands still: halfway to the next event, where messages are seen in flight. */
  get #rest() {
    const at = this.state?.at ?? 0;
    const next = this.mode === "simulation" ? this.#next : undefined;
    return next ? (at + next.at) / 2 : at;
  }

  /** How many microseconds of the log pass in a millisecond on screen. */
  #pace() {
    const ahead = this.#events.after(this.seq);
    const next = ahead.find(({ type }) => !INVISIBLE.includes(type)) ?? ahead.at(-1) ?? this.state;
    const gap = Math.max(1, (next?.at ?? 0) - this.#seenAt);
    return (gap / this.#pause(gap)) * this.#hurry;
  }

  /** How long to wait between two events, in milliseconds. Long gaps are played faster. @param {number} gap in microseconds */
  #pause(gap) {
    return this.#usualGap > 0 ? (MAX_PAUSE * gap) / (gap + this.#usualGap) : Math.min(gap / 1_000, MAX_PAUSE);
  }

  /** @param {boolean} playing */
  #setPlaying(playing) {
    this.playing = playing;
    this.#fire("change");
  }

  /** Shows a position, after fetching it if necessary. Meanwhile, another call can replace the position. @param {number} seq */
  async #show(seq) {
    this.#wanted = seq;
    while (this.#wanted !== null && !this.#closed && !this.#jump(this.#wanted)) {
      await (this.#loading ??= this.#fetch(this.#wanted).finally(() => (this.#loading = null)));
    }
  }

  /** Shows a position if its state can be computed from the events that are already here. @param {number} seq */
  #jump(seq) {
    const { json } = this;
    if (json === null || this.#stale) {
      return false;
    }
    const events = this.#events.after(json.seq);
    const past = events.filter((event) => event.seq <= seq);
    const ahead = past.length < events.length || seq === this.last;
    if (json.seq + past.length !== seq || !ahead || past.some(isOpaque)) {
      return false;
    }
    this.#wanted = null;
    const before = this.following || this.seq === seq ? this.state : null;
    this.state = new CutState(json, this.lost);
    for (const event of past) {
      this.state.apply(event);
    }
    this.#settle(before);
    this.#seenAt = this.state.at;
    this.#fire("change");
    return true;
  }

  /** Fetches a state before a position, and the events around the position. @param {number} seq */
  async #fetch(seq) {
    const { log } = this;
    const newest = seq === Infinity;
    const from = (/** @type {number} */ at) => get("/api/state", { log, at, events: BEFORE + AFTER });
    try {
      let json = /** @type {StateJson} */ (await from(newest ? -BEFORE : Math.max(0, this.first - 1, seq - BEFORE)));
      const opaque = json.events.findLast((event) => isOpaque(event) && event.seq <= seq);
      if (opaque) {
        json = await from(opaque.seq);
      }
      this.last = this.json?.run === json.run ? Math.max(json.last, this.last) : json.last;
      this.first = json.first;
      this.json = json;
      this.#events = new EventWindow(json.events);
      this.#stale = false;
      if (this.#wanted === seq && seq > json.last) {
        this.#wanted = this.last = json.seq + json.events.length;
      }
      this.#answered(json.brokenOff);
    } catch (error) {
      const gone = error instanceof ApiError && [400, 404, 409].includes(error.status);
      if (gone && !newest && this.#wanted === seq) {
        this.#wanted = Infinity;
        if (this.mode === "live") {
          this.#fire("notice", { text: "The log no longer has that moment, so the view is back to now.", done: true });
          this.follow();
        }
        return;
      }
      this.#unanswered(error);
      if (error instanceof ApiError && error.status === 401 && this.json === null) {
        throw error;
      }
      await new Promise((resolve) => setTimeout(resolve, 1_000));
    }
  }

  #awaitAnswer() {
    clearTimeout(this.#silence);
    if (this.mode === "live" && !this.#closed && !document.hidden) {
      this.#silence = setTimeout(() => this.#unanswered(null), SILENCE_TIMEOUT);
    }
  }

  /** @param {boolean} [brokenOff] whether the log has broken off, if the answer says so */
  #answered(brokenOff = this.brokenOff) {
    this.brokenOff = brokenOff;
    this.#awaitAnswer();
    const reason = "The bank's log has ended, so this page gets no more events. The terminal says why.";
    this.#fire("online", { online: !brokenOff, reason: brokenOff ? reason : "" });
  }

  /** @param {unknown} error */
  #unanswered(error) {
    clearTimeout(this.#silence);
    this.#fire("online", { online: false, reason: explain(error) });
  }

  /** Finds out whether a simulation's time is counted in ticks, and how long the usual gap between its events is. */
  #measure() {
    const { events } = /** @type {StateJson} */ (this.json);
    const times = [...new Set(events.filter(({ type }) => !INVISIBLE.includes(type)).map(({ at }) => at))];
    const gaps = times.slice(1).map((at, index) => at - /** @type {number} */ (times[index]));
    this.ticks = this.mode === "simulation" && times.every((at) => at % 1_000 === 0);
    this.#usualGap =
      this.mode === "simulation" ? (gaps.sort((a, b) => a - b)[Math.floor(gaps.length / 2)] ?? 1_000) / 2 : 0;
  }

  /** @param {TraceEvent} event the next event */
  #apply(event) {
    const state = /** @type {CutState} */ (this.state);
    this.#motion.play(event, state);
    state.apply(event);
    if (!INVISIBLE.includes(event.type)) {
      this.#seenAt = event.at;
    }
    this.#fire("event", event);
    // A restore consists of one event for each branch. Only after the last of them is the money in flight known again.
    if (isOpaque(event) && !this.following && this.#next?.type !== "restore") {
      this.#show(event.seq);
    }
  }

  /** @returns {Promise<void>} resolves once no notice can be missed */
  #listen() {
    this.#stream?.close();
    const json = /** @type {StateJson} */ (this.json);
    const after = this.following ? this.seq : this.last;
    this.#stream = new EventStream(this.log, json.run, after, {
      batch: (batch) => this.#batch(batch),
      resync: () => this.#resync(),
      snapshot: (snapshot) => this.#fire("snapshot", snapshot),
      notice: (notice) => this.#fire("notice", notice),
      answered: (brokenOff) => this.#answered(brokenOff),
      unanswered: (error) => this.#unanswered(error),
    });
    return this.#stream.ready;
  }

  async #resync() {
    this.#stream = null;
    this.#stale = true;
    if (this.following) {
      await this.follow();
    } else {
      await this.#show(this.#wanted ?? this.seq);
      this.#listen();
    }
  }

  /** @param {import("./types.js").Batch} batch */
  #batch(batch) {
    this.last = Math.max(this.last, batch.seq);
    this.#lastAt = batch.at;
    if (this.following && this.state && this.#wanted === null) {
      const before = this.state;
      const events = batch.events.filter(({ seq }) => seq > before.seq);
      this.#events.add(events);
      if (batch.state && batch.seq > before.seq) {
        this.state = new CutState(batch.state, this.lost);
        this.#settle(before);
        events.forEach((event) => this.#fire("event", event));
      }
      while (this.#next && this.seq < batch.seq) {
        this.#apply(this.#next);
      }
      this.#events.trim(2 * AFTER);
      if (this.seq < batch.seq || events.some(isOpaque) || !this.state.known) {
        this.follow();
      }
    } else if (this.slow) {
      this.#queue(batch);
    }
    this.#fire("change");
  }

  /** Keeps new events for slow motion. Events that don't fit are fetched when their turn comes. @param {import("./types.js").Batch} batch */
  #queue({ events, state }) {
    if (!state && this.#events.size < 3 * AFTER) {
      this.#motion.expect(this.#events.add(events));
    }
    const awaited = this.#awaited && events.find(this.#awaited);
    if (awaited) {
      this.#awaited = undefined;
      this.#show(awaited.seq);
    }
  }

  /** @param {string} name @param {any} [detail] */
  #fire(name, detail) {
    this.dispatchEvent(new CustomEvent(name, { detail }));
  }
}

/** @param {TraceEvent} event */
function isOpaque({ type }) {
  return OPAQUE.includes(type);
}
