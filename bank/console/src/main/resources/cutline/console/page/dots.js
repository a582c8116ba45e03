/** Draws money in flight on a canvas, as discs whose area is proportional to the amount. */

import { Layout } from "./layout.js";
import { Stamps, stamp } from "./stamps.js";

/**
 * @typedef {import("./cut-state.js").CutState} CutState
 * @typedef {import("./cut-state.js").Lane} Lane
 * @typedef {import("./cut-state.js").Flight} Flight
 * @typedef {"money"|"late"|"recorded"} Kind
 */

/** @type {Kind[]} */
const KINDS = ["money", "late", "recorded"];
const MIN_RADIUS = 2;
/** How long a received message takes to reach the end of its lane, in milliseconds. */
const LANDING_TIME = 200;
const MAX_LANDING = 2_000;
/** Distance between queued messages, in pixels. */
const SPACING = 24;
/** The largest part of a lane that queued messages may cover, from 0 to 1. */
const MAX_QUEUE_LENGTH = 0.6;

/**
 * Returns where a message is on its lane, from 0 to 1. A live message's time of arrival is unknown, so the
 * message slows down toward the end of the lane.
 *
 * @param {Flight} flight
 * @param {number} clock
 * @param {number} pace
 */
function place(flight, clock, pace) {
  if (flight.sentAt === null) {
    return 0.5;
  }
  const age = Math.max(0, clock - flight.sentAt);
  if (flight.end !== null) {
    return flight.end <= flight.sentAt ? 1 : Math.min(1, age / (flight.end - flight.sentAt));
  }
  return 0.94 * (1 - Math.exp((-1.6 * age) / Math.max(pace, 1)));
}

/**
 * Sets the place of every message on a lane. Messages are drawn in the order in which they were sent, and
 * kept apart if they were sent at the same time or are waiting for a dead branch.
 *
 * @param {Lane} lane
 * @param {number} clock
 * @param {number} length of the lane, in pixels
 */
function put({ queue, pace }, clock, length) {
  const apart = Math.min(SPACING / length, MAX_QUEUE_LENGTH / queue.length);
  let before = 1;
  let end = 0;
  queue.forEach((flight, index) => {
    // On some channels, a message can overtake the messages ahead of it.
    before = flight.end !== null && flight.end < end ? 1 : before;
    end = flight.end ?? 0;
    const due = Math.min(place(flight, clock, pace), flight.reach);
    flight.place = Math.min(Math.max(due, (queue.length - 1 - index) * apart), before);
    before = flight.place - apart;
  });
}

export class Dots {
  #stamps;
  /** @type {Map<number, import("./stamps.js").Stamp>} */
  #discs = new Map();
  /** @type {{lane: Lane, flight: Flight, kind: Kind, since: number}[]} */
  #landing = [];
  #largest = 0;
  #maxRadius = 13;
  #scale = 1;
  /** @type {Record<Kind, string>} */
  #colors = { money: "", late: "", recorded: "" };
  #ink = "";
  #paper = "";

  /** @param {HTMLCanvasElement} canvas */
  constructor(canvas) {
    this.#stamps = new Stamps(canvas);
  }

  /** @param {number} width @param {number} height @param {number} maxRadius */
  resize(width, height, maxRadius) {
    this.#maxRadius = maxRadius;
    this.#largest = 0;
    this.#scale = Math.min(devicePixelRatio * (this.#stamps.canvas.currentCSSZoom ?? 1), 2);
    this.#stamps.resize(Math.round(width * this.#scale), Math.round(height * this.#scale));
    this.#restyle();
  }

  #restyle() {
    // A custom property is plain text. Using it as a color makes the browser resolve it.
    const { style } = this.#stamps.canvas;
    const color = (/** @type {string} */ name) => {
      style.color = `var(${name})`;
      return getComputedStyle(this.#stamps.canvas).color;
    };
    this.#colors = { money: color("--money"), late: color("--money"), recorded: color("--recorded") };
    this.#ink = color("--ink");
    this.#paper = color("--paper");
    style.color = "";
    this.#discs.clear();
  }

  /** @param {number} amount */
  radius(amount) {
    return Math.max(MIN_RADIUS, this.#maxRadius * Math.sqrt(amount / this.#largest));
  }

  /** Moves a received message to the end of its lane. @param {Lane} lane @param {Flight} flight @param {boolean} recorded */
  land(lane, flight, recorded) {
    if (this.#landing.length < MAX_LANDING && flight.snapshot === null) {
      const kind = recorded ? "recorded" : flight.late ? "late" : "money";
      this.#landing.push({ lane, flight, kind, since: performance.now() });
    }
  }

  /**
   * @param {CutState} state
   * @param {Layout} layout
   * @param {number} clock
   * @returns {number} the number of discs drawn
   */
  draw(state, layout, clock) {
    this.#stamps.clear();
    let count = 0;
    this.#largest ||= Math.max(1, (state.expected ?? 0) / state.processes.length / 10);
    for (const lane of state.lanes.values()) {
      const path = lane.queue.length > 0 ? layout.path(lane.from, lane.to) : null;
      if (!path) {
        continue;
      }
      put(lane, clock, Layout.span(path));
      const recording = state.recording(lane.to)?.open.has(lane.from) ?? false;
      for (const flight of lane.queue) {
        if (flight.snapshot !== null) {
          continue;
        }
        if (flight.amount > this.#largest) {
          this.#largest = flight.amount;
          this.#discs.clear();
        }
        this.#put(
          Layout.at(path, flight.place),
          flight.amount,
          flight.late ? "late" : recording ? "recorded" : "money",
        );
        count++;
      }
    }
    const now = performance.now();
    this.#landing = this.#landing.filter((one) => now - one.since < LANDING_TIME);
    for (const { lane, flight, kind, since } of this.#landing) {
      const path = layout.path(lane.from, lane.to);
      if (path) {
        const part = (now - since) / LANDING_TIME;
        this.#put(Layout.at(path, flight.place + (1 - flight.place) * part), flight.amount, kind);
      }
    }
    this.#stamps.show();
    return count;
  }

  /** @param {import("./layout.js").Point} p @param {number} amount @param {Kind} kind */
  #put(p, amount, kind) {
    const halves = Math.round(this.radius(amount) * 2);
    const name = halves * KINDS.length + KINDS.indexOf(kind);
    let disc = this.#discs.get(name);
    if (!disc) {
      disc = this.#disc(halves / 2, kind);
      this.#discs.set(name, disc);
    }
    this.#stamps.put(disc, p.x * this.#scale, p.y * this.#scale);
  }

  /** @param {number} radius @param {Kind} kind */
  #disc(radius, kind) {
    const size = Math.ceil((radius + 2) * 2 * this.#scale);
    return stamp(size, (context) => {
      context.scale(this.#scale, this.#scale);
      context.translate(size / 2 / this.#scale, size / 2 / this.#scale);
      context.beginPath();
      context.arc(0, 0, kind === "late" ? Math.max(radius - 1, 1) : radius, 0, 7);
      context.fillStyle = kind === "late" ? this.#paper : this.#colors[kind];
      context.fill();
      if (kind !== "money") {
        context.lineWidth = kind === "late" ? 2 : 1.5;
        context.strokeStyle = kind === "late" ? this.#colors.late : this.#ink;
        context.stroke();
      }
    });
  }
}
