/** The Compare screen: a snapshot next to the naive sum, which asks the branches for their balances one by one. */

import "./run-strip.js";
import { get } from "./api.js";
import { h, setChild, setText } from "./dom.js";
import { nothingYet } from "./snapshot-button.js";
import { strip } from "./snapshot-strip.js";
import { counted, dollars, listed } from "./format.js";
import { details, naiveVerdict, verdict } from "./verdict.js";

/**
 * @typedef {import("./app.js").App} App
 * @typedef {import("./run-strip.js").RunStrip} RunStrip
 * @typedef {import("./types.js").Snapshot} Snapshot
 */

/** How many events before and after the snapshot are searched for its messages. */
const MARGIN = 300;

class CompareScreen extends HTMLElement {
  #strip = strip("differences", "The naive sum's error at each snapshot", (id) => this.#app?.pin(id));
  #summary = h("p", { class: "summary" });
  #left = panel("Snapshot");
  #right = panel("Naive sum");
  #replay = h("button", { type: "button" }, "Play it");
  #none = h("div");
  #head = h("div", { class: "head" }, this.#strip, h("div", { class: "side" }, this.#summary, this.#replay));
  #panels = h("div", { class: "panels" }, this.#left.section, this.#right.section);
  /** @type {App|null} */
  #app = null;
  /** @type {Snapshot|null} the snapshot in the panels */
  #current = null;
  /** Identifies the snapshot that the panels show, or will show once its events have been fetched. */
  #wanted = "";
  /** There is one fetch at a time. If each new snapshot replaced it, a slow server's answers would never be drawn. */
  #isFetching = false;
  /** The start of the period shown, in microseconds since the log's start. */
  #begin = 0;

  constructor() {
    super();
    this.#replay.addEventListener("click", async () => {
      const { player } = /** @type {App} */ (this.#app);
      if (this.#current?.first) {
        const { first, last, id } = this.#current;
        /** @type {App} */ (this.#app).pinned = id;
        await player.seek(first - 1);
        player.play(last);
      }
    });
  }

  connectedCallback() {
    this.replaceChildren(this.#head, this.#none, this.#panels);
  }

  /** @param {App} app */
  show(app) {
    this.#app = app;
    this.#head.hidden = true;
    this.#explain(nothingYet(app));
  }

  frame() {
    const player = this.#app?.player;
    if (player && this.#current) {
      this.#sums(this.#current, player.following || player.clock < this.#begin ? Infinity : player.clock);
    }
  }

  render() {
    const app = /** @type {App} */ (this.#app);
    const { snapshots, snapshot: current } = app;
    this.#head.hidden = !current;
    if (!current) {
      this.#explain(nothingYet(app));
      return;
    }
    const off = (/** @type {Snapshot} */ one) => one.naive?.difference ?? 0;
    const differences = snapshots.filter(hasSums).map(off);
    const most = Math.max(1, ...differences.map(Math.abs));
    const wrong = differences.filter((one) => one !== 0).length;
    this.#summary.hidden = differences.length === 0;
    setText(
      this.#summary,
      `Of ${counted(differences.length, "naive sum")}, ${wrong === 0 ? "none was wrong." : `${wrong} ${wrong === 1 ? "was" : "were"} wrong, by up to ${dollars(most)}.`}`,
    );
    this.#strip.show(snapshots, current, (one) => {
      const bar = h("i", { class: off(one) < 0 ? "less" : "more", "aria-hidden": true });
      bar.style.height = `${Math.max(2, (36 * Math.abs(off(one))) / most)}px`;
      return hasSums(one)
        ? { tone: "", words: judgeNaive(one).words, picture: [h("div", { class: "axis" }, bar)] }
        : { tone: "", words: "no sums to compare", picture: [h("div", { class: "axis none" })] };
    });
    const wanted = `${current.id} ${current.consistent}`;
    if (!hasSums(current)) {
      this.#explain(
        h("p", { class: "empty" }, `Snapshot ${current.id} has no sums to compare: ${whyNoSums(current)}.`),
      );
    } else if (wanted !== this.#wanted && !this.#isFetching) {
      if (!this.#current) {
        this.#explain(h("p", { class: "empty" }, "Loading…"));
      }
      this.#wanted = wanted;
      this.#isFetching = true;
      this.#draw(current).finally(() => {
        this.#isFetching = false;
        this.render();
      });
    }
  }

  /** Shows a text instead of the panels. @param {Element} text */
  #explain(text) {
    this.#wanted = "";
    this.#current = null;
    setChild(this.#none, text);
    this.#panels.hidden = this.#replay.disabled = true;
  }

  /** @param {Snapshot} snapshot */
  #describe({ id, balanceTotal, inFlightTotal, consistent, naive }) {
    setText(this.#left.title, `Snapshot ${id}`);
    setText(
      this.#left.story,
      `${dollars(balanceTotal)} recorded and ${dollars(inFlightTotal)} in flight${consistent ? ", each counted once" : ""}`,
    );
    setText(
      this.#right.story,
      naive?.errors
        ? `Asking each branch during this snapshot would have ${mistakes(naive.errors)}`
        : "The log doesn't account for every transfer.",
    );
  }

  /** Fetches a snapshot's events, and then replaces its sums and its pictures together. @param {Snapshot} snapshot */
  async #draw(snapshot) {
    const wanted = this.#wanted;
    const player = /** @type {App} */ (this.#app).player;
    const after = Math.max(player.first, Number(snapshot.first) - MARGIN) - 1;
    const until = Number(snapshot.last) + MARGIN;
    /** @type {import("./types.js").TraceEvent[]} */
    let events = [];
    try {
      events = (
        await get("/api/log", {
          log: player.log,
          after,
          limit: Math.min(2_000, until - after),
          types: "send,receive,restore",
        })
      ).events;
    } catch {
      // If the events can't be fetched, draw the picture without messages.
    }
    if (wanted !== this.#wanted || player !== this.#app?.player) {
      return;
    }
    this.#current = snapshot;
    this.#none.replaceChildren();
    this.#panels.hidden = this.#replay.disabled = false;
    this.#describe(snapshot);
    const asked = snapshot.naive?.asked ?? [];
    const times = [
      ...snapshot.members.flatMap((one) => [one.recorded, one.complete]),
      ...asked.map((one) => one.at),
    ].filter((at) => at !== null);
    const pad = (Math.max(...times) - Math.min(...times)) * 0.06 || 500;
    const stretch = {
      processes: snapshot.members.map((one) => one.process),
      events,
      begin: Math.min(...times) - pad,
      end: Math.max(...times) + pad,
    };
    this.#begin = stretch.begin;
    this.#left.strip.show({
      ...stretch,
      snapshot,
      readings: snapshot.members
        .filter((one) => one.recorded !== null)
        .map((one) => ({
          process: one.process,
          at: Number(one.recorded),
          balance: one.balance,
          before: (event) => event.seq < Number(one.recordedSeq),
        })),
    });
    this.#right.strip.show({
      ...stretch,
      readings: asked.map((one) => ({ ...one, before: (event) => event.seq <= one.seq })),
    });
    this.frame();
  }

  /** Shows what each side has counted up to a time. @param {Snapshot} snapshot @param {number} at */
  #sums(snapshot, at) {
    this.#left.strip.cursor(at);
    this.#right.strip.cursor(at);
    const members = snapshot.members.filter((one) => one.recorded !== null && one.recorded <= at);
    const balances = members.reduce((sum, one) => sum + (one.balance ?? 0), 0);
    const flight = members
      .flatMap((one) => one.closed)
      .filter((one) => one.at <= at)
      .reduce((sum, one) => sum + one.sum, 0);
    const done = snapshot.members.every((one) => one.complete !== null && one.complete <= at);
    setText(this.#left.sum, dollars(done ? snapshot.total : balances + flight));
    judge(this.#left, done ? verdict(snapshot) : null);
    const asked = snapshot.naive?.asked ?? [];
    const read = asked.filter((one) => one.at <= at);
    setText(this.#right.sum, dollars(read.reduce((sum, one) => sum + one.balance, 0)));
    judge(this.#right, read.length === asked.length ? judgeNaive(snapshot) : null);
  }
}

/** @param {{missed: number, twice: number}} errors */
function mistakes({ missed, twice }) {
  const all = [missed && `missed ${dollars(missed)} in flight`, twice && `counted ${dollars(twice)} twice`];
  return all.filter(Boolean).join(", and ") || "counted every transfer once";
}

/** @param {Panel} panel @param {ReturnType<typeof verdict>|null} found null while still counting */
function judge(panel, found) {
  panel.verdict.className = `verdict ${found?.tone ?? ""}`;
  setText(panel.verdict, !found ? "counting" : found.tone && `${found.sign} ${found.words}`);
  panel.story.classList.toggle("ahead", !found);
}

/** @param {Snapshot} snapshot */
function judgeNaive({ naive }) {
  return !naive || naive.difference === null
    ? { sign: "", tone: "", words: "the bank's total is unknown" }
    : naiveVerdict(naive.difference, naive.still);
}

/** @param {Snapshot} snapshot */
function hasSums({ naive, total }) {
  return naive !== null && total !== null;
}

/** @param {Snapshot} snapshot */
function whyNoSums(snapshot) {
  const { status, silent, lacksEvents } = snapshot;
  if (lacksEvents) {
    return "the log lacks some of its events";
  }
  if (status !== "COMPLETE") {
    const more = details(snapshot);
    return `it is ${verdict(snapshot).words}${more && ` (${more})`}`;
  }
  return silent.length > 0
    ? `it waited for ${listed(silent)}, which wouldn't have answered a naive sum`
    : "the log doesn't show every balance at that time";
}

/** @typedef {ReturnType<typeof panel>} Panel */

/** @param {string} name */
function panel(name) {
  const title = h("h2", {}, name);
  const sum = h("output", { "aria-live": "off" });
  const verdict = h("span", { class: "verdict" });
  const story = h("p", { class: "story" });
  const strip = /** @type {RunStrip} */ (h(/** @type {any} */ ("run-strip")));
  const section = h("section", { "aria-label": name }, title, h("div", { class: "sum" }, sum, verdict), story, strip);
  return { section, title, sum, verdict, story, strip };
}

customElements.define("compare-screen", CompareScreen);
