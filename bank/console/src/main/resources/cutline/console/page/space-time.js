/**
 * A space-time diagram: one lane for each branch, time running to the right, and each cut as a line. The
 * server computes the positions and which messages cross a cut. Clicking an event fires `seek`, and clicking
 * a message fires `message`.
 */

import { arrowhead } from "./arrowhead.js";
import { h, s, set } from "./dom.js";
import { dollars, listed, short } from "./format.js";
import { key } from "./key.js";
import { Labels } from "./labels.js";
import { describe } from "./legend.js";
import { words } from "./words.js";

/**
 * @typedef {import("./types.js").Diagram} Diagram
 * @typedef {import("./types.js").DiagramMessage} Message
 * @typedef {import("./types.js").TraceEvent} TraceEvent
 * @typedef {{message: Message, line: SVGLineElement, hit: SVGLineElement, tag: SVGTextElement|null}} Drawn
 */

const LEFT = 46;
const RIGHT = 46;
const TOP = 46;
/** The room below the lanes, for the legend. */
const BOTTOM = 64;
/** How long events take to slide to new positions, in milliseconds. */
const SLIDE_DURATION = 900;
/** Length of a lane's dotted ends, in pixels. A message starts or ends there if the event isn't shown. */
const BEYOND = 30;
/** Length of the line of a message that was never received, in pixels. */
const STUB = 120;
const MAX_COLUMN_WIDTH = 120;
const MIN_LANE_HEIGHT = 34;
const DASHES = ["", "9 5", "3 4", "12 4 3 4"];
const calm = matchMedia("(prefers-reduced-motion: reduce)");

export class SpaceTime extends HTMLElement {
  #names = h("div", { class: "names" });
  #svg = s("svg", { role: "img" });
  #scroller = h(
    "div",
    { class: "scroller", tabindex: 0, role: "region", "aria-label": "Space-time diagram" },
    this.#svg,
  );
  /** @type {Diagram|null} */
  #diagram = null;
  /** @type {Diagram|null} the diagram as it is before its cut is straightened */
  #plain = null;
  #wantsStraight = false;
  /** @type {Map<string, number>} */
  #lanes = new Map();
  /** @type {Map<number, number>} current x position of each event */
  #x = new Map();
  /** @type {Map<number, {mark: SVGElement, tag: SVGTextElement|null, process: string}>} */
  #marks = new Map();
  /** @type {Drawn[]} */
  #messages = [];
  /** @type {Map<string, {line: SVGGElement, label: SVGTextElement, past: SVGPolygonElement|null}>} */
  #cuts = new Map();
  #arrowhead = arrowhead();
  #legend = h("ul", { class: "legend" });
  #playhead = s("line", { class: "playhead" });
  #laneHeight = 90;
  #width = 600;
  #moving = 0;
  /** @type {string|null} */
  #chosen = null;
  /** @type {Set<string>} keys of the messages that a violation names */
  #guilty = new Set();
  #column = 30;
  #sizes = new ResizeObserver(() => {
    const { cursor } = this.dataset;
    delete this.dataset.cursor;
    const spare = this.#scroller.clientHeight - Number(this.#svg.getAttribute("height"));
    if (this.#diagram && !this.#diagram.straight && (spare < 0 || spare > BOTTOM)) {
      const processes = [...this.#lanes.keys()];
      this.#lay(processes);
      this.#build(this.#diagram, processes);
    }
    this.#place(false);
    if (cursor !== undefined) {
      this.cursor(Number(cursor));
    }
  });
  /** Whether the log continues after the diagram, so that messages may be received later. */
  continues = false;

  connectedCallback() {
    this.replaceChildren(
      this.#names,
      this.#scroller,
      h("div", { class: "time-axis" }, h("span", {}, "time →")),
      this.#legend,
    );
    this.#sizes.observe(this);
    this.#svg.onclick = (event) => {
      const target = /** @type {SVGElement} */ (event.target);
      if (target.dataset.seq) {
        this.dispatchEvent(new CustomEvent("seek", { detail: Number(target.dataset.seq), bubbles: true }));
      } else if (target.dataset.index) {
        const detail = this.#messages[Number(target.dataset.index)]?.message;
        this.dispatchEvent(new CustomEvent("message", { detail, bubbles: true }));
      }
    };
  }

  /** @param {number} factor */
  zoom(factor) {
    this.#column = Math.min(90, Math.max(6, this.#column * factor));
    this.#place(false);
  }

  /**
   * @param {string[]} processes
   * @param {Diagram} diagram
   * @param {string|null} chosen the snapshot whose cut is highlighted
   * @param {import("./types.js").Violation[]} [violations] violations that aren't part of a cut
   */
  show(processes, diagram, chosen, violations = []) {
    this.#diagram = this.#plain = diagram;
    this.#chosen = chosen;
    this.#guilty = new Set(
      [...diagram.cuts.flatMap((cut) => cut.violations), ...violations].map((one) =>
        key(one.from ?? "", one.to ?? "", one.message ?? ""),
      ),
    );
    this.#lay(processes);
    this.#build(diagram, processes);
    this.#place(false);
    describe(this.#legend, this.#svg);
  }

  get #cut() {
    return this.#diagram?.cuts.find((one) => one.snapshot === this.#chosen);
  }

  /** Whether every branch is part of the highlighted cut. Only then can it be straightened. */
  get isWhole() {
    return this.#cut !== undefined && Object.keys(this.#cut.records).length === this.#lanes.size;
  }

  /**
   * Moves the events until the highlighted cut is straight, or moves them back.
   *
   * @param {boolean} wanted
   * @param {(snapshot: string|null) => Promise<Diagram>} fetch returns the same events with a straight cut
   * @returns {Promise<Diagram|null>} the diagram that the events move to; null if they stay where they are
   */
  async straighten(wanted, fetch) {
    const plain = this.#plain;
    const straight = (this.#wantsStraight = wanted && this.isWhole);
    if (straight === this.classList.contains("straight")) {
      return null;
    }
    const diagram = straight ? await fetch(this.#chosen) : plain;
    if (plain !== this.#plain || straight !== this.#wantsStraight) {
      return null;
    }
    this.#diagram = diagram;
    this.classList.toggle("straight", straight);
    this.#place(!calm.matches);
    return diagram;
  }

  /** Shows a position in the log by making later events faint. @param {number} seq the last event that has happened */
  cursor(seq) {
    if (this.dataset.cursor === String(seq)) {
      return;
    }
    const moved = this.dataset.cursor !== undefined;
    this.dataset.cursor = String(seq);
    let at = LEFT - 14;
    for (const [number, { mark, tag }] of this.#marks) {
      const past = number <= seq;
      mark.classList.toggle("ahead", !past);
      tag?.classList.toggle("ahead", !past);
      if (past) {
        at = Math.max(at, this.#x.get(number) ?? 0);
      }
    }
    let judged = false;
    for (const { snapshot, records } of this.#diagram?.cuts ?? []) {
      const passed = Object.values(records).every((record) => record <= seq);
      const cut = this.#cuts.get(snapshot);
      for (const part of [cut?.line, cut?.label, cut?.past]) {
        part?.classList.toggle("ahead", !passed);
      }
      judged ||= passed && snapshot === this.#chosen;
    }
    const atEnd = seq >= (this.#diagram?.to ?? 0);
    for (const { message, line, tag } of this.#messages) {
      const arrived = (message.caused ?? message.received ?? message.voided ?? Infinity) <= seq;
      line.classList.toggle("ahead", (message.sent ?? 0) > seq);
      line.classList.toggle("underway", !arrived);
      // Until the cut is complete, nobody can say whether a message crosses the cut.
      line.classList.toggle("unjudged", !judged && !atEnd);
      tag?.classList.toggle("ahead", (!judged && !atEnd) || (message.sent ?? 0) > seq);
    }
    describe(this.#legend, this.#svg);
    this.#playhead.toggleAttribute("hidden", atEnd);
    set(this.#playhead, { x1: at + 8, x2: at + 8 });
    // A lesson's text is about its latest events, so they are always in view.
    if ((!atEnd && moved) || this.classList.contains("veil")) {
      const box = this.#scroller;
      if (at > box.scrollLeft + box.clientWidth - 60 || at < box.scrollLeft) {
        box.scrollLeft = at - box.clientWidth / 2;
      }
    }
  }

  get #cutXs() {
    return Object.values(this.#cut?.records ?? {}).map((seq) => this.#x.get(seq) ?? 0);
  }

  center() {
    const xs = this.#cutXs;
    if (xs.length > 0) {
      this.#scroller.scrollLeft = (Math.min(...xs) + Math.max(...xs)) / 2 - this.#scroller.clientWidth / 2;
    }
  }

  /** @param {string[]} processes */
  #lay(processes) {
    this.style.setProperty("--least-height", `${TOP + BOTTOM + MIN_LANE_HEIGHT * processes.length}px`);
    const room = Math.max(this.clientHeight - TOP - BOTTOM, 100);
    this.#laneHeight = Math.min(140, Math.max(MIN_LANE_HEIGHT, room / Math.max(processes.length, 1)));
    const middle = TOP + this.#laneHeight / 2;
    this.#lanes = new Map(processes.map((name, index) => [name, middle + index * this.#laneHeight]));
    this.#names.style.width = `${Math.max(...processes.map((name) => short(name, 12).length)) + 3}ch`;
    this.#names.replaceChildren(
      ...processes.map((name) => {
        const label = h("span", { title: name }, short(name, 12));
        label.style.top = `${this.#y(name) - 11}px`;
        return label;
      }),
    );
  }

  /** @param {string} name */
  #y(name) {
    return this.#lanes.get(name) ?? TOP;
  }

  /** @param {Diagram} diagram @param {string[]} processes */
  #build(diagram, processes) {
    const height = TOP + processes.length * this.#laneHeight + 14;
    this.#marks.clear();
    this.#cuts.clear();
    this.#x.clear();
    delete this.dataset.cursor;
    this.classList.remove("straight");
    const cut = this.#cut;
    this.#svg.replaceChildren(
      s("title", {}, `Space-time diagram of events ${diagram.from} to ${diagram.to}`),
      this.#arrowhead,
    );
    set(this.#svg, { height });
    const unrecorded = processes.filter((name) => cut?.records[name] === undefined);
    const without = unrecorded.length > 0 ? `, without ${listed(unrecorded)}` : "";
    const past = cut && !without ? s("polygon", { class: "past" }) : null;
    if (past) {
      this.#svg.append(past);
    }
    for (const name of processes) {
      const y = { y1: this.#y(name), y2: this.#y(name) };
      this.#svg.append(
        s("line", { class: "beyond", x1: 0, x2: "100%", ...y }),
        s("line", { class: "lane", x1: BEYOND, ...y }),
      );
    }
    this.#messages = diagram.messages.map((message, index) => this.#message(message, cut, index));
    for (const { line, hit } of this.#messages) {
      this.#svg.append(line, hit);
    }
    diagram.cuts.forEach((one, index) => {
      const main = one === cut;
      const line = s("g", {
        class: main ? "cut chosen" : "cut",
        "stroke-dasharray": main ? null : DASHES[1 + (index % 3)],
      });
      line.dataset.snapshot = one.snapshot;
      const label = s(
        "text",
        { class: main ? "cut-name chosen" : "cut-name", y: 18 },
        main ? `cut of snapshot ${one.snapshot}${without}` : one.snapshot,
      );
      this.#cuts.set(one.snapshot, { line, label, past: main ? past : null });
      this.#svg.append(line, label);
    });
    for (const event of diagram.events) {
      const { seq, process } = event;
      const isInCut = event.snapshot === this.#chosen && !unrecorded.includes(process);
      const mark = shape(event, isInCut);
      mark.dataset.seq = String(seq);
      mark.append(s("title", {}, `${seq}: ${words(event)}`));
      const text =
        event.type === "restore"
          ? restored(event, diagram)
          : event.type === "record" && isInCut && dollars(event.balance);
      const tag = text ? s("text", { class: "state" }, text) : null;
      this.#marks.set(seq, { mark, tag, process });
      this.#svg.append(mark, ...(tag ? [tag] : []));
    }
    for (const { tag } of this.#messages) {
      if (tag) {
        this.#svg.append(tag);
      }
    }
    set(this.#playhead, { y1: 26, y2: height - 6, hidden: true });
    this.#svg.append(this.#playhead);
  }

  /**
   * @param {Message} message
   * @param {import("./types.js").DiagramCut|undefined} cut
   * @param {number} index
   * @returns {Drawn}
   */
  #message(message, cut, index) {
    const money = message.amount !== null;
    const reachesCut = cut !== undefined && Object.hasOwn(cut.records, message.to);
    const caught = reachesCut && message.recorded.includes(cut.snapshot);
    // Money in flight at the cut is caught only if its receiver is still recording, and hasn't given up.
    const missed = reachesCut && !caught && message.received !== null && message.forward.includes(cut.snapshot);
    const backward = cut !== undefined && message.backward.includes(cut.snapshot);
    const guilty = this.#guilty.has(key(message.from, message.to, message.message));
    const recordFrom = cut?.records[message.from];
    const future = recordFrom !== undefined && message.sent !== null && message.sent > recordFrom;
    const kind = !money
      ? message.snapshot === this.#chosen
        ? "marker"
        : "marker other"
      : backward
        ? "backward"
        : caught
          ? "forward"
          : missed
            ? "lost"
            : message.voided !== null
              ? "voided"
              : future
                ? "future"
                : "before";
    const line = s("line", {
      class: `message ${kind}${guilty ? " guilty" : ""}`,
      "marker-end": `url(#${this.#arrowhead.id})`,
    });
    const hit = s("line", { class: "hit" });
    hit.dataset.index = String(index);
    const about = money ? dollars(message.amount) : `marker for snapshot ${message.snapshot}`;
    const crossing = backward
      ? ", sent after the cut but received before it"
      : caught
        ? ", caught in flight"
        : missed
          ? ", in flight at the cut, but not caught"
          : message.voided !== null
            ? ", voided by a restore"
            : "";
    hit.append(s("title", {}, `${message.from} → ${message.to}: ${about}${crossing}`));
    const tag = guilty
      ? s("text", { class: "tag wrong" }, `⚠ ${dollars(message.amount)} (${message.message})`)
      : caught
        ? s("text", { class: "tag" }, dollars(message.amount))
        : null;
    return { message, line, hit, tag };
  }

  /** @param {boolean} slide */
  #place(slide) {
    const diagram = this.#diagram;
    if (!diagram) {
      return;
    }
    const to = this.#targets(diagram);
    cancelAnimationFrame(this.#moving);
    this.classList.toggle("sliding", slide);
    if (!slide) {
      this.#x = new Map([...this.#x, ...to]);
      this.#draw();
      this.#label();
      return;
    }
    const from = new Map(this.#x);
    const begin = performance.now();
    const frame = (/** @type {number} */ now) => {
      const t = Math.min(1, (now - begin) / SLIDE_DURATION);
      const eased = t < 0.5 ? 4 * t * t * t : 1 - (-2 * t + 2) ** 3 / 2;
      for (const [seq, x] of to) {
        const start = from.get(seq) ?? x;
        this.#x.set(seq, start + (x - start) * eased);
      }
      this.#draw();
      if (t < 1) {
        this.#moving = requestAnimationFrame(frame);
      } else {
        this.#place(false);
      }
    };
    this.#moving = requestAnimationFrame(frame);
  }

  /** @param {Diagram} diagram @returns {Map<number, number>} */
  #targets(diagram) {
    const least = Math.max(this.#scroller.clientWidth, 200) - LEFT - RIGHT;
    const column = Math.max(this.#column, Math.min(MAX_COLUMN_WIDTH, least / Math.max(diagram.columns - 1, 1)));
    this.#width = Math.max(LEFT + RIGHT + Math.max(diagram.columns - 1, 0) * column, this.#scroller.clientWidth);
    return new Map(diagram.events.map(({ seq, column: place }) => [seq, LEFT + place * column]));
  }

  #draw() {
    const width = this.#width;
    set(this.#svg, { width, viewBox: `0 0 ${width} ${this.#svg.getAttribute("height")}` });
    this.#svg.querySelectorAll(".lane").forEach((lane) => set(lane, { x2: width - BEYOND }));
    for (const [seq, { mark, process }] of this.#marks) {
      mark.setAttribute("transform", `translate(${(this.#x.get(seq) ?? 0).toFixed(1)} ${this.#y(process)})`);
    }
    for (const { message, line, hit } of this.#messages) {
      const ends = this.#ends(message);
      set(line, ends);
      set(hit, ends);
      line.classList.toggle("open", message.received === null && message.voided === null);
      line.classList.toggle("outside", ends.x1 < BEYOND || ends.x2 > width - BEYOND);
    }
    const names = [...this.#lanes.keys()];
    for (const [snapshot, { line, label, past }] of this.#cuts) {
      const records = this.#diagram?.cuts.find((one) => one.snapshot === snapshot)?.records ?? {};
      const xs = names.map((name) => this.#x.get(records[name] ?? -1));
      const bottom = Number(this.#svg.getAttribute("height")) - 8;
      const ys = [26, ...this.#lanes.values(), bottom];
      // The line breaks at a branch that hasn't recorded. A line through its lane would show a cut that isn't there.
      const points = [xs[0], ...xs, xs.at(-1)].map((x, i) => (x === undefined ? "|" : `${x.toFixed(1)},${ys[i]}`));
      const parts = points.join(" ").split("|");
      line.replaceChildren(...parts.filter((one) => one.trim()).map((one) => s("polyline", { points: one.trim() })));
      const half = label.getComputedTextLength() / 2;
      set(label, { x: Math.min(Math.max(xs.find((x) => x !== undefined) ?? 0, half), width - half) });
      past?.setAttribute("points", `0,26 ${points.join(" ")} 0,${bottom}`);
    }
  }

  /** Places the amounts. */
  #label() {
    const markers = this.#diagram?.straight ? ":not(.marker)" : "";
    const labels = new Labels(this.#svg.querySelectorAll(`.lane, .cut polyline, .message${markers}`), 0, this.#width);
    for (const [seq, { tag, process }] of this.#marks) {
      if (tag) {
        labels.near(tag, this.#x.get(seq) ?? 0, this.#y(process));
      }
    }
    for (const { message, tag } of this.#messages) {
      if (tag) {
        labels.along(tag, this.#ends(message));
      }
    }
  }

  /** @param {Message} message */
  #ends(message) {
    const [y1, y2] = [this.#y(message.from), this.#y(message.to)];
    const x1 = this.#x.get(message.sent ?? -1) ?? BEYOND / 2;
    const x2 = this.#x.get((this.#diagram?.straight ? null : message.caused) ?? message.received ?? -1);
    if (x2 !== undefined) {
      return { x1, y1, x2, y2 };
    }
    // A restore has voided the message, or a gap may hide its receipt. It must not cross later cuts as if in flight.
    const end =
      message.voided ??
      this.#diagram?.events.find(
        ({ type, seq, process, from }) =>
          type === "gap" &&
          !from &&
          process === message.to &&
          seq > Number(message.sent) &&
          message.recorded.length === 0,
      )?.seq;
    if (end !== undefined) {
      const x = this.#x.get(end) ?? 0;
      const reaches = this.#marks.get(end)?.process === message.to && x > x1;
      return { x1, y1, x2: Math.max(x, x1 + 6), y2: reaches ? y2 : y1 + (y2 - y1) / 4 };
    }
    if (this.continues) {
      return { x1, y1, x2: this.#width - BEYOND / 2, y2 };
    }
    // A message that hasn't arrived ends after the cut, so that it crosses the cut if it was in flight there.
    return { x1, y1, x2: Math.max(x1 + STUB, ...this.#cutXs.map((x) => x + BEYOND)), y2: (y1 + y2) / 2 };
  }
}

/**
 * The balance after a restore. It includes the money that the snapshot caught, which has no arrow of its own here.
 *
 * @param {TraceEvent} restore @param {Diagram} diagram
 */
function restored({ process, snapshot, balance }, { events }) {
  const record = events.find((one) => one.type === "record" && one.process === process && one.snapshot === snapshot);
  const caught = Number(balance) - Number(record?.balance);
  return caught > 0 ? `${dollars(record?.balance)} + ${dollars(caught)}` : balance !== undefined && dollars(balance);
}

/** @param {TraceEvent} event @param {boolean} chosen whether it belongs to the highlighted snapshot */
function shape(event, chosen) {
  switch (event.type) {
    case "send":
    case "receive":
      return s("circle", { class: "event transfer", r: 3.5 });
    case "marker-send":
    case "marker-receive":
      return s("path", { class: "event diamond", d: "M0-5 5 0 0 5-5 0Z" });
    case "record":
      return s("rect", { class: `event record${chosen ? "" : " other"}`, x: -6, y: -6, width: 12, height: 12 });
    case "kill":
    case "abort":
      return s("path", { class: "event cross", d: "M-6-6 6 6M6-6-6 6" });
    case "restart":
    case "restore":
      return s("path", { class: "event back", d: "M-5-7 7 0-5 7Z" });
    case "unreachable":
    case "reachable":
      return s("circle", { class: `event ${event.type}`, r: 5 });
    default:
      return s("rect", { class: "event gap", x: -8, y: -3, width: 16, height: 6 });
  }
}

customElements.define("space-time", SpaceTime);
