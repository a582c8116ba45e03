/** State and actions that all screens share: the open log, the chosen snapshot, commands and notices. */

import { explain, get, post } from "./api.js";
import { h } from "./dom.js";
import { Player } from "./player.js";
import { Recording } from "./recording.js";

/** @typedef {import("./types.js").Snapshot} Snapshot */

/** How many of the latest snapshots are fetched, beside the one that is shown. */
const MAX_SNAPSHOTS = 60;
/** How long a notice is shown, in milliseconds. */
const NOTICE_DURATION = 9_000;
/**
 * Recognizes the first event that a command causes. Slow motion skips to it, because it would stretch the bank's
 * response time to many seconds.
 *
 * @type {Object<string, (event: import("./types.js").TraceEvent) => boolean>}
 */
const EFFECTS = {
  snapshot: ({ type, process, snapshot }) => type === "record" && String(snapshot).startsWith(`${process}.`),
  kill: ({ type }) => type === "kill",
  restart: ({ type }) => type === "restart",
  restore: ({ type }) => type === "restore",
};

const NO_REQUESTS = { awaited: [], failure: null, pending: [], paused: false };

export class App extends EventTarget {
  /** @type {Player} */
  player = new Player("main");
  /** @type {import("./types.js").LogInfo[]} */
  logs = [];
  /** @type {Map<string, import("./types.js").Run>} simulations run from this page, by log id */
  runs = new Map();
  /** @type {Snapshot[]} the log's latest snapshots, newest last */
  snapshots = [];
  /** @type {import("./types.js").Requests} */
  requests = NO_REQUESTS;
  /** Whether the user has straightened the cut. */
  straight = false;
  /** Whether `snapshots` has been fetched for the open log. */
  hasSnapshots = false;
  /** @type {string|null} */
  #pinned = null;
  /** The number of the log's newest event when the user chose the snapshot. */
  #pinnedAt = 0;
  /** @type {string|undefined} the id of the snapshot that the user has cleared from the picture */
  cleared;
  /** @type {string|null} the selected process, to which kill and restart apply */
  chosen = null;
  /** @type {Object<string, number>|null} the answers of the branches that were asked for their balances, one after another */
  naive = null;
  /** Whether transfers were paused when the branches gave those answers. */
  wasPaused = false;
  #turn = 0;
  /** @type {Set<{kind: string, process: string|null}>} the commands that the server hasn't accepted yet */
  #unsent = new Set();

  /** The id of the snapshot that the user chose; null to show the newest. */
  get pinned() {
    return this.#pinned;
  }

  set pinned(snapshot) {
    this.#pinned = snapshot;
    this.#pinnedAt = this.player.last;
  }

  /** Opens a log. The page keeps showing the old log until the new log has loaded. @param {string} log @param {number|null} [at] */
  async open(log, at = null) {
    const turn = ++this.#turn;
    const player = new Player(log, this.runs.get(log)?.lost);
    for (const name of ["notice", "online", "snapshot"]) {
      player.addEventListener(name, (event) => this.#onPlayerEvent(name, /** @type {CustomEvent} */ (event).detail));
    }
    player.addEventListener("event", (event) => {
      const { type, snapshot } = /** @type {CustomEvent} */ (event).detail;
      const text = `Restored snapshot ${snapshot}.`;
      // A restore restarts the stream, which may then miss the server's notice. The page therefore shows a notice
      // for the restore events, but only once, although every branch has such an event.
      if (
        type === "restore" &&
        player.following &&
        document.getElementById("notices")?.lastElementChild?.textContent !== text
      ) {
        this.notify(text);
      }
    });
    await player.open(at);
    if (turn !== this.#turn) {
      player.close();
      return;
    }
    this.player.close();
    this.player = player;
    this.chosen = null;
    this.pinned = null;
    this.cleared = undefined;
    this.naive = null;
    this.wasPaused = false;
    this.snapshots = [];
    this.hasSnapshots = false;
    this.requests = NO_REQUESTS;
    this.straight = false;
    this.dispatchEvent(new CustomEvent("player"));
  }

  /**
   * Runs a scenario and opens its log.
   *
   * @param {object} scenario the body of the request
   * @param {number} [at]
   */
  async simulate(scenario, at = 0) {
    const run = await post("/api/simulations", scenario);
    this.runs.set(run.log, run);
    await this.refreshLogs();
    await this.open(run.log, at);
  }

  async refreshLogs() {
    this.logs = await get("/api/logs");
    this.runs = new Map([...this.runs].filter(([log]) => this.logs.some((one) => one.id === log)));
    this.dispatchEvent(new CustomEvent("logs"));
  }

  /** @returns {Promise<boolean>} whether it succeeded */
  async refreshSnapshots() {
    const { player, requests: before } = this;
    /** @type {[Snapshot[]|null, import("./types.js").Requests]} */
    const [snapshots, fetched] = await Promise.all([
      get("/api/snapshots", { log: player.log, limit: MAX_SNAPSHOTS }).catch(() => null),
      player.mode === "live" ? get("/api/requests", { log: player.log }).catch(() => this.requests) : NO_REQUESTS,
    ]);
    const shown = this.pinned ?? player.state?.newest?.id;
    if (shown && snapshots?.length === MAX_SNAPSHOTS && !snapshots.some(({ id }) => id === shown)) {
      snapshots.unshift(...(await get("/api/snapshots", { log: player.log, id: shown }).catch(() => [])));
      snapshots.sort((a, b) => Number(a.first) - Number(b.first));
    }
    const done = snapshots !== null && this.player === player;
    if (done) {
      // If a command or a notice has updated the requests meanwhile, the fetched ones may be older.
      const requests = this.requests === before ? fetched : this.requests;
      const news = (/** @type {Snapshot[]} */ all) =>
        all.map((one) => [one.id, one.status, one.last, one.durationMicros, one.reason, one.waitingFor]).join();
      const isNew =
        snapshots.length === 0 ||
        news(snapshots) !== news(this.snapshots) ||
        JSON.stringify(requests) !== JSON.stringify(this.requests);
      this.requests = requests;
      this.snapshots = snapshots;
      this.hasSnapshots = true;
      if (this.pinned === shown && !snapshots.some(({ id }) => id === shown)) {
        this.notify(`The log has no snapshot ${shown}, so the newest is shown.`, "bad");
        this.pinned = null;
      }
      if (isNew) {
        this.dispatchEvent(new CustomEvent("snapshots"));
      }
    }
    return done;
  }

  /** The id of the open lesson; null if the log isn't a lesson's. */
  get lesson() {
    return this.logs.find((one) => one.id === this.player.log)?.lesson ?? null;
  }

  /** The snapshots that a screen may show: the one that the user chose, or else all that have begun. */
  get #candidates() {
    const chosen = this.snapshots.filter((one) => one.id === this.pinned);
    const { following, seq } = this.player;
    return chosen.length > 0 ? chosen : this.snapshots.filter((one) => following || Number(one.first) <= seq);
  }

  /** The snapshot whose progress is shown, even if it is still running. */
  get newest() {
    return this.#candidates.at(-1);
  }

  /** The snapshot whose cut is drawn, preferably a decided one. */
  get snapshot() {
    return this.#candidates.findLast((one) => one.status !== "UNDECIDED") ?? this.newest ?? this.snapshots[0];
  }

  /** What the pinned snapshot, or else the newest, had recorded at the current position; undefined if it hadn't started. */
  get recording() {
    const { pinned, result, player } = this;
    const logged = pinned === null ? player.state?.newest : player.state?.recordings.get(pinned);
    return result ? Recording.of(result, logged?.step) : logged;
  }

  /** Whether the latest request has no snapshot in the log, so that an older one would look like the answer. */
  get isUnanswered() {
    const { awaited, failure } = this.requests;
    return (
      (awaited.length > 0 || failure !== null) && this.pinned === null && (this.player.following || this.player.slow)
    );
  }

  /** The recording, unless the user has cleared it or has asked for another, or the bank has been restored since. */
  get pictured() {
    const { recording, cleared, player } = this;
    return recording &&
      !this.isUnanswered &&
      recording.id !== cleared &&
      recording.first > Number(player.state?.restoredAt)
      ? recording
      : undefined;
  }

  /** The recording's result, if it was decided before the current position. */
  get result() {
    return this.#resultOf(this.pinned ?? this.player.state?.newest?.id);
  }

  /** @param {string|undefined} snapshot */
  #resultOf(snapshot) {
    const { following, seq } = this.player;
    const result = this.snapshots.find(({ id }) => id === snapshot);
    return result?.status !== "UNDECIDED" && (following || Number(result?.last) <= seq) ? result : undefined;
  }

  /** Ends the recordings that have a result, even if the log lacks the last events of a killed branch. */
  endDecided() {
    this.player.state?.recordings.forEach((recording) => (recording.running &&= !this.#resultOf(recording.id)));
  }

  /**
   * Shows the newest snapshot again if one has started after a restore, because the restored snapshot would hide all
   * later ones. The restore itself keeps the choice, so that nothing changes under the user's pointer.
   */
  unpinAfterRestore() {
    const { state, following, slow } = this.player;
    const restoredAt = Number(state?.restoredAt);
    if ((following || slow) && restoredAt > this.#pinnedAt && Number(state?.newest?.first) > restoredAt) {
      this.pin(null);
    }
  }

  /** Deselects the chosen branch or, if there is none, clears the snapshot from the picture. */
  clear() {
    this.cleared = this.chosen === null ? this.recording?.id : this.cleared;
    this.chosen = null;
    this.dispatchEvent(new CustomEvent("snapshots"));
  }

  /** @param {string|null} snapshot */
  pin(snapshot) {
    this.pinned = snapshot;
    this.cleared = snapshot === null ? this.cleared : undefined;
    this.dispatchEvent(new CustomEvent("snapshots"));
  }

  /** @param {string} command */
  may(command) {
    return this.player.json?.commands.includes(command) ?? false;
  }

  /** The commands of a kind that are still waiting or running. @param {string} command */
  pending(command) {
    return [...this.#unsent, ...this.requests.pending].filter(({ kind }) => kind === command);
  }

  /** The branches that are being restarted. */
  get restarting() {
    return [...new Set(this.pending("restart").map(({ process }) => String(process)))];
  }

  /** Returns the view to the present, because that is what a command acts on. */
  async present() {
    if (!this.player.following) {
      await this.player.follow();
    }
  }

  /** Why this page doesn't accept a command, and what to do instead. */
  get reasonForNoControl() {
    const { mode, json } = this.player;
    if (mode !== "live") {
      return `A ${mode} can't be controlled.${this.lesson === null ? "" : " The tab “Bank” ends the lesson."}`;
    }
    return json?.commands.length
      ? "This page didn't start the bank, so it can't kill, restart or pause it. Stop and start a process in its own terminal, or run ./cutline demo."
      : "View only. To control the bank, use the “Page:” link.";
  }

  /** @param {string} command @param {string|null} [process] @param {string|null} [snapshot] the snapshot to restore */
  async command(command, process = null, snapshot) {
    if (!this.may(command)) {
      this.notify(this.reasonForNoControl);
      return;
    }
    // Snapshots may overlap. Any other command would only repeat the pending one.
    if (command !== "snapshot" && this.pending(command).some((one) => one.process === process)) {
      return;
    }
    const unsent = { kind: command, process };
    this.#unsent.add(unsent);
    // A restore keeps its snapshot on the screen. After a request for a snapshot, the user wants to see the new one.
    if (command === "snapshot" || command === "restore") {
      this.pinned = snapshot ?? null;
    }
    this.dispatchEvent(new CustomEvent("snapshots"));
    try {
      await this.present();
      this.player.skipTo(EFFECTS[command]);
      const { player } = this;
      const { requests } = await post("/api/commands", { command, process, snapshot });
      this.requests = this.player === player ? requests : this.requests;
    } catch (error) {
      this.player.skipTo(undefined);
      this.notify(explain(error), "bad");
    }
    this.#unsent.delete(unsent);
    this.dispatchEvent(new CustomEvent("snapshots"));
  }

  /**
   * Shows a notice, which disappears after a while.
   *
   * @param {string} text
   * @param {string} [tone] good or bad
   */
  notify(text, tone = "") {
    const box = /** @type {HTMLElement} */ (document.getElementById("notices"));
    const line = h("p", { class: tone }, text);
    box.append(line);
    while (box.childElementCount > 3) {
      box.firstElementChild?.remove();
    }
    setTimeout(() => line.remove(), NOTICE_DURATION);
  }

  /** @param {string} name @param {any} detail */
  #onPlayerEvent(name, detail) {
    if (name === "notice") {
      const { command, process, done, text, balances } = /** @type {import("./types.js").Notice} */ (detail);
      if (command && !done) {
        this.player.skipTo(undefined);
      }
      const isPause = done && (command === "pause" || command === "resume");
      const pending = this.requests.pending.filter((one) => one.kind !== command || one.process !== process);
      this.requests = { ...this.requests, pending, paused: isPause ? command === "pause" : this.requests.paused };
      if (balances) {
        this.naive = balances;
        this.wasPaused = this.requests.paused;
      } else if (!isPause && !(done && command === "restore" && this.player.following)) {
        this.notify(text, done ? "" : "bad");
      }
    }
    this.dispatchEvent(new CustomEvent(name, { detail }));
  }
}
