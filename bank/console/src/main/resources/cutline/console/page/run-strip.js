/**
 * Part of a run in real time. A line connects the moments at which the branches' balances were read, either
 * by a snapshot or by asking one branch after another. Messages that cross the line are highlighted.
 */

import { arrowhead } from "./arrowhead.js";
import { h, s, set, within } from "./dom.js";
import { dollars, short } from "./format.js";
import { messageOf } from "./key.js";
import { Labels } from "./labels.js";
import { describe } from "./legend.js";

/**
 * @typedef {import("./types.js").TraceEvent} TraceEvent
 *
 * @typedef {object} Reading
 * @property {string} process
 * @property {number} at
 * @property {number|null} balance
 * @property {(event: TraceEvent) => boolean} before whether one of the branch's events came before the reading
 *
 * @typedef {{sent: TraceEvent|null, received: TraceEvent|null, from: string, to: string, amount: number}} Money
 *
 * @typedef {object} Stretch
 * @property {string[]} processes
 * @property {TraceEvent[]} events
 * @property {number} begin
 * @property {number} end
 * @property {Reading[]} readings
 * @property {string[]} [dropped] the ids of the messages that the user has dropped
 * @property {import("./types.js").Snapshot} [snapshot] the snapshot that the readings belong to, if any
 */

/** Length of a lane's dotted ends, in pixels. A message starts or ends there if that is outside the period shown. */
const BEYOND = 36;
const MIN_NAMES_WIDTH = 50;
const RIGHT = BEYOND;
const TOP = 4;
/** How far right of the cursor the veil starts, in pixels, as in style.css. */
const VEIL_MARGIN = 10;
/** If more messages than this are highlighted, their amounts are left out, because they would be unreadable. */
const MAX_TAGS = 8;

export class RunStrip extends HTMLElement {
  #svg = s("svg", { role: "img" });
  #arrowhead = arrowhead();
  #cursor = s("line", { class: "cursor" });
  /** The cursor's time, which a redrawn picture keeps. */
  #at = -Infinity;
  /** Where the lanes' solid parts start, in pixels. It depends on the longest name. */
  #left = 0;
  #legend = h("ul", { class: "legend" });
  /** @type {Stretch|null} */
  #stretch = null;
  /** @type {(Money & {kind: string})[]} */
  #messages = [];
  #sizes = new ResizeObserver(() => this.#draw());

  connectedCallback() {
    this.replaceChildren(this.#svg, h("div", { class: "time-axis" }, h("span", {}, "time →")), this.#legend);
    this.#sizes.observe(this);
  }

  disconnectedCallback() {
    this.#sizes.disconnect();
  }

  constructor() {
    super();
    this.addEventListener("click", (event) => {
      if (this.#stretch) {
        const { begin, end } = this.#stretch;
        const part = (within(this, event).x - this.#left) / (this.clientWidth - this.#left - RIGHT);
        const at = begin + Math.min(1, Math.max(0, part)) * (end - begin);
        const seq = this.#stretch.events.findLast((one) => one.at <= at)?.seq;
        if (seq !== undefined) {
          this.dispatchEvent(new CustomEvent("seek", { detail: seq, bubbles: true }));
        }
      }
    });
  }

  /** @param {Stretch} stretch */
  show(stretch) {
    this.#stretch = stretch;
    const readings = new Map(stretch.readings.map((one) => [one.process, one]));
    this.#messages = messages(stretch.events).map((message) => {
      const { sent, received, from, to } = message;
      if (stretch.dropped?.includes(String(sent?.message))) {
        return { ...message, kind: "dropped" };
      }
      const wasSent = sent === null || (readings.get(from)?.before(sent) ?? false);
      const wasReceived = received !== null && (readings.get(to)?.before(received) ?? false);
      const caught = received?.recorded?.includes(String(stretch.snapshot?.id)) ?? false;
      const counted = Number(!wasSent) + Number(wasReceived) + Number(caught);
      // In an exact snapshot, a transfer can seem miscounted only because one of its events is missing.
      const isRight = counted === 1 || stretch.snapshot?.consistent;
      return { ...message, kind: isRight ? (caught ? "forward" : "plain") : counted === 0 ? "lost" : "twice" };
    });
    this.#draw();
  }

  /** @param {number} at */
  cursor(at) {
    this.#at = at;
    if (this.#stretch) {
      const seen = at >= this.#stretch.begin && at <= this.#stretch.end;
      this.#cursor.toggleAttribute("hidden", !seen);
      if (seen) {
        set(this.#cursor, { x1: this.#x(at), x2: this.#x(at) });
        this.style.setProperty("--past", `${this.#x(at)}px`);
        this.#markAhead(this.#x(at));
      }
    }
  }

  /** Keeps what the veil covers out of the legend. @param {number} past the cursor's place */
  #markAhead(past) {
    for (const one of this.#svg.querySelectorAll(".message, .read")) {
      const x = one.getAttribute("x1") ?? one.getAttribute("cx") ?? one.getAttribute("x");
      one.classList.toggle("ahead", Number(x) > past + VEIL_MARGIN);
    }
    describe(this.#legend, this.#svg);
  }

  /** @param {number} at */
  #x(at) {
    const { begin, end } = /** @type {Stretch} */ (this.#stretch);
    return this.#left + ((at - begin) / (end - begin || 1)) * (this.clientWidth - this.#left - RIGHT);
  }

  #draw() {
    const stretch = this.#stretch;
    const width = this.clientWidth;
    if (!stretch || width < 100) {
      return;
    }
    const lane = Math.max(26, Math.min(72, 256 / stretch.processes.length));
    const height = TOP * 2 + stretch.processes.length * lane;
    const y = (/** @type {string} */ name) => TOP + lane / 2 + stretch.processes.indexOf(name) * lane;
    set(this.#svg, { width, height, viewBox: `0 0 ${width} ${height}` });
    this.#svg.replaceChildren(s("title", {}, "When each branch's balance was read"), this.#arrowhead);
    const names = stretch.processes.map((name) =>
      this.#svg.appendChild(s("text", { class: "name", y: y(name) + 4, "text-anchor": "end" }, short(name, 12))),
    );
    const start = Math.max(MIN_NAMES_WIDTH, ...names.map((name) => name.getComputedTextLength() + 10));
    names.forEach((name) => set(name, { x: start - 8 }));
    this.#left = start + BEYOND;
    for (const name of stretch.processes) {
      this.#svg.append(
        s("line", { class: "beyond", x1: start, x2: width, y1: y(name), y2: y(name) }),
        s("line", { class: "lane", x1: this.#left, x2: width - RIGHT, y1: y(name), y2: y(name) }),
      );
    }
    /** @type {{tag: SVGTextElement, ends: import("./labels.js").Line}[]} */
    const tags = [];
    for (const { sent, received, from, to, amount, kind } of this.#messages) {
      const [sentAt, receivedAt] = [sent?.at ?? -Infinity, received?.at ?? Infinity];
      if (kind === "plain" && (receivedAt < stretch.begin || sentAt > stretch.end)) {
        continue;
      }
      const [early, late] = [sentAt < stretch.begin, kind !== "dropped" && receivedAt > stretch.end];
      const ends = {
        x1: early ? start + 8 : this.#x(sentAt),
        y1: y(from),
        x2: late ? width - 8 : this.#x(receivedAt),
        y2: y(to),
      };
      if (kind === "dropped") {
        // It may be the last event, so it must not reach under the veil.
        Object.assign(ends, { x2: ends.x1, y2: (ends.y1 + ends.y2) / 2 });
      }
      this.#svg.append(
        s(
          "line",
          {
            class: `message ${kind}${early || late ? " outside" : ""}`,
            "marker-end": `url(#${this.#arrowhead.id})`,
            ...ends,
          },
          s("title", {}, `${from} → ${to}: ${dollars(amount)}`),
        ),
        s("circle", { class: `sent ${kind}`, cx: ends.x1, cy: ends.y1, r: 3.5 }),
      );
      if (kind !== "plain") {
        tags.push({
          tag: s(
            "text",
            { class: `tag ${kind}` },
            `${kind === "twice" ? "2 × " : ""}${dollars(amount)}${kind === "dropped" ? " lost" : ""}`,
          ),
          ends,
        });
      }
    }
    const readings = new Map(stretch.readings.map((one) => [one.process, one]));
    const points = stretch.processes.map((name) => readings.get(name)).filter((one) => one !== undefined);
    this.#svg.append(
      s("polyline", {
        class: stretch.snapshot ? "cut" : "cut asked",
        points: points.map((one) => `${this.#x(one.at).toFixed(1)},${y(one.process)}`).join(" "),
      }),
    );
    const labels = new Labels(this.#svg.querySelectorAll(".beyond, .message, .cut"), start / 2, width);
    for (const one of points) {
      const balance = s("text", { class: "state" }, dollars(one.balance));
      // A veil covers what is right of the newest reading.
      labels.near(balance, this.#x(one.at), y(one.process), this.classList.contains("veil") ? [-1] : undefined);
      this.#svg.append(
        stretch.snapshot
          ? s("rect", { class: "read", x: this.#x(one.at) - 6, y: y(one.process) - 6, width: 12, height: 12 })
          : s("circle", { class: "read", cx: this.#x(one.at), cy: y(one.process), r: 6.5 }),
        balance,
      );
    }
    for (const { tag, ends } of tags.length <= MAX_TAGS ? tags : []) {
      if (tag.matches(".dropped")) {
        labels.near(tag, ends.x2, ends.y2, [-1]);
      } else {
        labels.along(tag, ends);
      }
      this.#svg.append(tag);
    }
    describe(this.#legend, this.#svg);
    set(this.#cursor, { y1: 4, y2: height - 4 });
    this.#svg.append(this.#cursor);
    this.cursor(this.#at);
  }
}

/** Pairs each transfer's send and receive events, either of which may be missing. @param {TraceEvent[]} events */
function messages(events) {
  /** @type {Map<string, Money>} */
  const found = new Map();
  for (const event of events) {
    const { type, process, amount = 0 } = event;
    const name = messageOf(event);
    if (type === "send") {
      found.set(name, { sent: event, received: null, from: process, to: String(event.to), amount });
    } else if (type === "restore") {
      // The restore has undone this branch's transfers in flight.
      found.forEach((money, key) => money.from === process && !money.received && found.delete(key));
    } else if (type === "receive") {
      found.set(name, {
        sent: found.get(name)?.sent ?? null,
        received: event,
        from: String(event.from),
        to: process,
        amount,
      });
    }
  }
  return [...found.values()];
}

customElements.define("run-strip", RunStrip);
