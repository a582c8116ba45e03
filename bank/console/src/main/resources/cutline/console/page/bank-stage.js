/**
 * A picture of the bank: branches on a circle, two lanes between each pair, and money and markers in flight.
 * Clicking a branch or the background fires `choose`, and clicking a message fires `message`.
 */

import { h, s, set, setText, within } from "./dom.js";
import { dollars, short } from "./format.js";
import { Dots } from "./dots.js";
import { Labels } from "./labels.js";
import { Layout } from "./layout.js";
import { snapshotMarks } from "./snapshot-marks.js";

/**
 * @typedef {import("./cut-state.js").CutState} CutState
 * @typedef {import("./cut-state.js").Lane} Lane
 * @typedef {import("./cut-state.js").Flight} Flight
 * @typedef {import("./dots.js").Disc & {lane: Lane, flight: Flight, place: number}} Message
 */

/** If there are more lanes than this, none are drawn. */
const MAX_LANES = 400;
const MAX_TOKENS = 240;
/** If there are more transfers than this, their amounts are left out, because they would be unreadable. */
const MAX_AMOUNTS = 30;
const calm = matchMedia("(prefers-reduced-motion: reduce)");
const dark = matchMedia("(prefers-color-scheme: dark)");

export class BankStage extends HTMLElement {
  /** @type {CutState|null} */
  #state = null;
  /** @type {import("./recording.js").Recording|undefined} the snapshot in the picture */
  #recording;
  /** @type {Layout|null} */
  #layout = null;
  #under = s("svg", { class: "under", "aria-hidden": true });
  #canvas = h("canvas", { "aria-hidden": true });
  #over = s("svg", { class: "over" });
  #tip = h("div", { class: "tip", hidden: true });
  #dots = new Dots(this.#canvas);
  /** @type {Map<string, {group: SVGGElement, ring: SVGPathElement, name: SVGTextElement, amount: SVGTextElement}>} */
  #nodes = new Map();
  /** @type {Message[]} the messages as they were last drawn */
  #messages = [];
  /** @type {import("./labels.js").Box[]} the room that branches and marks take */
  #taken = [];
  /** Identifies the marks, which are drawn again only if they have changed. */
  #marked = "";
  /** @type {{group: SVGGElement, diamond: SVGPathElement, text: SVGTextElement}[]} */
  #tokens = [];
  #lanes = s("g", { class: "lanes" });
  #marks = s("g");
  #tokenGroup = s("g", { "aria-hidden": true });
  #nodeGroup = s("g");
  #names = "";
  /** @type {{x: number, y: number}|null} */
  #pointer = null;
  #connected = new AbortController();
  /** @type {string|null} */
  chosen = null;
  /** @type {Object<string, number>|null} the answers of the branches that were asked for their balances */
  said = null;
  /** @type {string[]} the branches that are being restarted */
  restarting = [];
  drawn = 0;

  connectedCallback() {
    this.#connected = new AbortController();
    const { signal } = this.#connected;
    this.replaceChildren(this.#under, this.#canvas, this.#over, this.#tip);
    this.#under.replaceChildren(this.#lanes, this.#marks);
    this.#over.replaceChildren(this.#nodeGroup, this.#tokenGroup);
    this.#over.setAttribute("role", "group");
    this.#over.setAttribute("aria-label", "Branches");
    // The browser reports a new size after the frame is drawn, and would show that frame without its money.
    const sizes = new ResizeObserver(() => {
      this.#arrange();
      this.frame();
    });
    sizes.observe(this);
    signal.addEventListener("abort", () => sizes.disconnect());
    dark.addEventListener("change", () => this.#arrange(), { signal });
    this.addEventListener("pointermove", (event) => (this.#pointer = within(this, event)), { signal });
    this.addEventListener("pointerleave", () => (this.#pointer = null), { signal });
    this.addEventListener("click", (event) => this.#click(event), { signal });
  }

  disconnectedCallback() {
    this.#connected.abort();
  }

  /** @param {CutState} state @param {import("./recording.js").Recording|undefined} recording the snapshot to draw */
  show(state, recording) {
    this.#state = state;
    this.#recording = recording;
    if (this.#layout && this.#names === [...state.lanes.keys(), ...state.processes].join("\n")) {
      this.#update(state, this.#layout);
    } else {
      this.#arrange();
    }
  }

  frame() {
    const [state, layout, recording] = [this.#state, this.#layout, this.#recording];
    if (!state || !layout) {
      return;
    }
    this.#messages = [...state.lanes.values()].flatMap((lane) =>
      lane.queue.map((flight, index) => {
        const { from, to, queue } = lane;
        // Without animation, a message's place depends only on its turn.
        const place = calm.matches ? 1 - (index + 1) / (queue.length + 1) : flight.place;
        const late = recording?.running && recording.isLate(from, flight);
        const kind = recording && state.willCatch(recording, lane, flight) ? "recorded" : late ? "late" : "money";
        return { lane, flight, place, at: Layout.at(layout.path(from, to), place), amount: flight.amount, kind };
      }),
    );
    const discs = this.#messages.filter(({ flight }) => flight.snapshot === null);
    this.drawn = discs.length;
    this.#dots.draw(discs, (state.expected ?? 0) / state.processes.length / 10);
    this.#drawTokens(state, layout);
    this.#hover();
  }

  #arrange() {
    const state = this.#state;
    const width = this.clientWidth;
    const height = this.clientHeight;
    if (!state || width < 50 || height < 50) {
      this.#layout = null;
      return;
    }
    const names = state.processes;
    this.#names = [...state.lanes.keys(), ...names].join("\n");
    this.#layout = new Layout(names, width, height);
    for (const svg of [this.#under, this.#over]) {
      set(svg, { width, height, viewBox: `0 0 ${width} ${height}` });
    }
    this.#dots.resize(width, height, Math.max(6, this.#layout.radius * 0.3));
    this.#marked = "";
    this.#lanes.replaceChildren();
    this.#drawLanes(state, this.#layout);
    this.#nodes.clear();
    this.#nodeGroup.replaceChildren(...names.map((name) => this.#node(name)));
    this.#update(state, this.#layout);
  }

  /** @param {CutState} state @param {Layout} layout */
  #drawLanes(state, layout) {
    if (state.lanes.size > MAX_LANES) {
      return;
    }
    for (const lane of state.lanes.values()) {
      const path = layout.path(lane.from, lane.to);
      this.#lanes.append(s("polyline", { class: "lane", points: Layout.points(path) }));
      if (state.processes.length <= 8) {
        // The arrowhead is nine pixels long, whatever the lane's length.
        const { side, ...end } = Layout.spot(path, 1);
        const back = { x: end.x - side.y * 9, y: end.y + side.x * 9 };
        this.#lanes.append(
          s("path", {
            class: "arrow",
            d: `M${end.x} ${end.y}L${back.x + side.x * 3.5} ${back.y + side.y * 3.5}L${back.x - side.x * 3.5} ${back.y - side.y * 3.5}Z`,
          }),
        );
      }
    }
  }

  /** @param {string} name */
  #node(name) {
    const layout = /** @type {Layout} */ (this.#layout);
    const at = layout.center(name);
    const { radius: r, small } = layout;
    const ring = s("path", { class: "ring" });
    const text = s("text", { class: "name", y: small ? 4 : "-0.5em" }, short(name, r < 30 ? 5 : 9));
    const amount = s("text", { class: "amount", y: small ? r + 18 : "0.85em" });
    const group = s(
      "g",
      {
        class: `node${small ? " small" : ""}`,
        "font-size": Math.min(17, Math.max(10, r * 0.43)),
        tabindex: 0,
        role: "button",
        transform: `translate(${at.x} ${at.y})`,
        onkeydown: (/** @type {KeyboardEvent} */ event) => {
          if (event.key === "Enter") {
            this.#choose(name);
          }
        },
      },
      s("circle", { class: "body", r }),
      ring,
      text,
      amount,
      s("path", {
        class: "cross",
        d: `M${-r * 0.5} ${-r * 0.5}L${r * 0.5} ${r * 0.5}M${r * 0.5} ${-r * 0.5}L${-r * 0.5} ${r * 0.5}`,
      }),
    );
    group.dataset.process = name;
    this.#nodes.set(name, { group, ring, name: text, amount });
    return group;
  }

  /** @param {CutState} state @param {Layout} layout */
  #update(state, layout) {
    const recording = this.#recording;
    for (const [name, node] of this.#nodes) {
      const phase = state.down.has(name)
        ? "down"
        : state.unreachable.has(name)
          ? "unreachable"
          : (recording?.phase(name) ?? "up");
      const balance = dollars(state.balances.get(name));
      if (node.group.dataset.phase !== phase) {
        node.group.dataset.phase = phase;
        node.ring.setAttribute("d", arc(layout.radius + 5, phase === "complete" ? 1 : phase === "recording" ? 0.5 : 0));
      }
      node.group.classList.toggle("chosen", this.chosen === name);
      setText(node.amount, balance);
      const label = `${name}: ${balance}${phase === "up" ? "" : `, ${phase}`}`;
      if (node.group.getAttribute("aria-label") !== label) {
        node.group.setAttribute("aria-label", label);
      }
    }
    const parts = [...(recording?.parts ?? [])].map(([name, part]) => [name, part.balance]);
    const open = recording ? state.recorded(recording) : [];
    const notes = state.processes.flatMap((name) => {
      const said = this.said?.[name];
      const absence = state.down.has(name) && this.restarting.includes(name) ? "restarting…" : state.absence(name);
      const text = absence ?? (said !== undefined && `answered ${dollars(said)}`);
      return text ? [{ name, text }] : [];
    });
    const marked = JSON.stringify([
      recording?.id,
      open.map(({ from, to }) => [from, to]),
      parts,
      recording?.caught,
      notes,
    ]);
    if (marked !== this.#marked) {
      this.#marked = marked;
      const lanes = this.#lanes.querySelectorAll(".lane");
      const labels = new Labels(recording?.caught.length ? lanes : [], 6, layout.width - 6);
      layout.places.forEach((center) => labels.avoid(center, layout.radius + 2));
      this.#marks.replaceChildren(
        ...(recording ? snapshotMarks(recording, open, layout, labels, lanes.length > 0) : []),
      );
      for (const { name, text } of notes) {
        const note = this.#marks.appendChild(s("text", { class: "note" }, text));
        const at = layout.center(name);
        const spot = { x: at.x, y: at.y + layout.noteOffset(at) - 4, side: { x: 1, y: 0 } };
        if (recording?.parts.has(name)) {
          labels.beside(note, [spot, { ...spot, y: at.y }], layout.roomy ? 62 : 46);
        } else {
          labels.at(note, spot.x, spot.y);
        }
      }
      this.#taken = labels.taken;
    }
  }

  /** Draws the markers, and labels that cover nothing else. @param {CutState} state @param {Layout} layout */
  #drawTokens(state, layout) {
    const few = this.drawn <= MAX_AMOUNTS;
    const overlap = [...state.recordings.values()].some((one) => one.running && one !== this.#recording);
    // Messages waiting for a dead branch are crowded together, so show only their sum.
    const amounts = this.#messages.filter(({ lane, flight }) =>
      state.absence(lane.to)
        ? flight === lane.queue.find((one) => one.snapshot === null)
        : few && flight.snapshot === null,
    );
    const markers = this.#messages.filter(({ flight }) => flight.snapshot !== null);
    // Amounts come first, so that they get the best places.
    const tokens = [...amounts, ...markers].slice(0, MAX_TOKENS);
    const labels = new Labels([], 0, layout.width);
    labels.taken = [...this.#taken];
    tokens.forEach(({ at, flight }) => labels.avoid(at, this.#radius(flight)));
    tokens.forEach(({ lane, flight, place, at }, index) => {
      const { group, diamond, text } = (this.#tokens[index] ??= this.#token());
      const { snapshot, amount } = flight;
      group.setAttribute("class", snapshot === null ? "token" : "token diamond");
      const radius = this.#radius(flight);
      diamond.setAttribute("transform", `translate(${at.x.toFixed(1)} ${at.y.toFixed(1)}) scale(${radius / 10})`);
      const sum = state.absence(lane.to) && lane.count > 1 ? `${lane.count} · ${dollars(lane.sum)}` : dollars(amount);
      setText(text, snapshot === null ? (flight.isCopy ? `${sum} again` : sum) : overlap ? snapshot : "marker");
      const labeled = snapshot === null || overlap || layout.roomy;
      labels.beside(text, labeled ? [Layout.spot(layout.path(lane.from, lane.to), place)] : [], radius + 2);
    });
    for (const { group } of this.#tokens.slice(tokens.length)) {
      group.setAttribute("class", "unused");
    }
  }

  /** @param {Flight} flight */
  #radius({ snapshot, amount }) {
    return snapshot === null ? this.#dots.radius(amount) : this.#layout?.roomy ? 10 : 7;
  }

  #token() {
    const text = s("text");
    const diamond = s("path", { d: "M0 -10L10 0L0 10L-10 0Z" });
    const group = s("g", {}, diamond, text);
    this.#tokenGroup.append(group);
    return { group, diamond, text };
  }

  /** Finds the message at a point in the picture. @param {{x: number, y: number}} point */
  #hit({ x, y }) {
    const off = (/** @type {Message} */ { at, flight }) => Math.hypot(at.x - x, at.y - y) - this.#radius(flight);
    return this.#messages.filter((one) => off(one) < 6).sort((a, b) => off(a) - off(b))[0];
  }

  #hover() {
    const at = this.#pointer;
    const hit = at && this.#hit(at);
    this.#tip.hidden = !hit;
    if (hit && at) {
      const { lane, flight, kind } = hit;
      setText(
        this.#tip,
        flight.snapshot
          ? `marker for ${flight.snapshot}, ${lane.from} → ${lane.to}`
          : `${dollars(Math.round(flight.amount))}, ${lane.from} → ${lane.to}${kind === "late" ? ", sent after recording" : ""}`,
      );
      this.#tip.style.left = `${Math.min(at.x + 14, this.clientWidth - 180)}px`;
      this.#tip.style.top = `${at.y + 14}px`;
    }
  }

  /** @param {MouseEvent} event */
  #click(event) {
    const hit = this.#hit(within(this, event));
    if (hit) {
      const { lane, flight } = hit;
      const detail = {
        from: lane.from,
        to: lane.to,
        message: flight.id,
        amount: flight.snapshot === null ? flight.amount : null,
      };
      this.dispatchEvent(new CustomEvent("message", { detail, bubbles: true }));
    } else {
      const node = /** @type {SVGElement|null} */ (/** @type {Element} */ (event.target).closest(".node"));
      this.#choose(node?.dataset.process ?? null);
    }
  }

  /** @param {string|null} process */
  #choose(process) {
    this.dispatchEvent(new CustomEvent("choose", { detail: process }));
  }
}

/** SVG path data for an arc, clockwise from the top. @param {number} r @param {number} part 0, 0.5 or 1 */
function arc(r, part) {
  if (part === 0) {
    return "";
  }
  return part === 1 ? `M0 ${-r}A${r} ${r} 0 1 1 0 ${r}A${r} ${r} 0 1 1 0 ${-r}Z` : `M0 ${-r}A${r} ${r} 0 0 1 0 ${r}`;
}

customElements.define("bank-stage", BankStage);
