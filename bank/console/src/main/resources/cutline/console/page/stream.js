/**
 * Receives a log's new events. A browser opens at most six connections to a server, and every stream needs a
 * connection. Only four pages may therefore use a stream, and all other pages poll. Hidden pages do neither.
 */

import { ApiError, get, withKey } from "./api.js";

const MAX_STREAMS = 4;
const POLL_INTERVAL = 500;
const RETRY_DELAY = 1_500;
const MAX_EVENTS = 2_000;

/**
 * @typedef {object} Listener
 * @property {(batch: import("./types.js").Batch) => void} batch
 * @property {() => void} resync called when the state must be fetched again; the stream has then ended
 * @property {(snapshot: import("./types.js").Snapshot) => void} snapshot
 * @property {(notice: import("./types.js").Notice) => void} notice
 * @property {(brokenOff?: boolean) => void} answered called at least every second while the server answers
 * @property {(error: unknown) => void} unanswered
 */

export class EventStream {
  /** @type {EventSource|null} */
  #source = null;
  /** @type {number|undefined} */
  #timer;
  #closed = false;
  /** @type {() => void} */
  #release = () => {};
  #settle = () => {};
  /** @type {Promise<void>} resolves once the stream is open, or it is clear that there will be none for now */
  ready = new Promise((resolve) => (this.#settle = resolve));

  /**
   * @param {string} log
   * @param {string} run
   * @param {number} after
   * @param {Listener} listener
   */
  constructor(log, run, after, listener) {
    this.log = log;
    this.run = run;
    this.after = after;
    this.listener = listener;
    this.#begin();
  }

  close() {
    this.#closed = true;
    this.#source?.close();
    clearTimeout(this.#timer);
    this.#settle();
    this.#release();
  }

  async #begin() {
    const mayStream = await this.#acquire();
    if (this.#closed) {
      this.#release();
    } else if (mayStream) {
      this.#listen();
    } else {
      this.#settle();
      this.#poll();
    }
  }

  /** Acquires one of the locks that limit the number of streams, and holds it until `#release`. Returns false if all locks are taken. */
  async #acquire() {
    if (!navigator.locks) {
      return true;
    }
    for (let slot = 0; slot < MAX_STREAMS; slot++) {
      const acquired = await new Promise((resolve) => {
        navigator.locks.request(`cutline-stream-${slot}`, { ifAvailable: true }, (lock) => {
          resolve(lock !== null);
          return lock && new Promise((done) => (this.#release = () => done(null)));
        });
      });
      if (acquired) {
        return true;
      }
    }
    return false;
  }

  #listen() {
    const { log, run, after } = this;
    const source = new EventSource(withKey("/api/events", { log, run, after }));
    this.#source = source;
    const on = (/** @type {string} */ name, /** @type {(data: any) => void} */ take) =>
      source.addEventListener(name, (event) => {
        if (!this.#closed) {
          this.listener.answered();
          take(JSON.parse(/** @type {MessageEvent} */ (event).data));
        }
      });
    source.onopen = () => {
      this.#settle();
      this.listener.answered();
    };
    source.onerror = () => {
      this.#settle();
      if (!this.#closed) {
        this.listener.unanswered(null);
        if (source.readyState === EventSource.CLOSED) {
          this.#timer = setTimeout(() => this.#resync(), RETRY_DELAY);
        }
      }
    };
    on("batch", (batch) => this.#batch(batch));
    on("alive", ({ brokenOff }) => this.listener.answered(brokenOff));
    on("resync", () => this.#resync());
    on("snapshot", (snapshot) => this.listener.snapshot(snapshot));
    on("notice", (notice) => this.listener.notice(notice));
  }

  async #poll() {
    try {
      const { log, after } = this;
      const answer = await get("/api/log", { log, after, limit: MAX_EVENTS });
      if (this.#closed) {
        return;
      }
      this.listener.answered(answer.brokenOff);
      if (answer.run !== this.run) {
        return this.#resync();
      }
      const last = answer.events.at(-1);
      if (last) {
        this.#batch({
          run: answer.run,
          after,
          seq: last.seq,
          at: last.at,
          events: answer.events,
        });
      }
    } catch (error) {
      if (error instanceof ApiError && error.status === 409) {
        return this.#resync();
      }
      this.listener.unanswered(error);
    }
    if (!this.#closed) {
      this.#timer = setTimeout(() => this.#poll(), POLL_INTERVAL);
    }
  }

  /** @param {import("./types.js").Batch} batch */
  #batch(batch) {
    if (batch.run !== this.run || batch.after !== this.after) {
      this.#resync();
    } else {
      this.after = batch.seq;
      this.listener.batch(batch);
    }
  }

  #resync() {
    if (!this.#closed) {
      this.close();
      this.listener.resync();
    }
  }
}
