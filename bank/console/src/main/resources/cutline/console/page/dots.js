/** Draws money in flight on a canvas, as discs whose area is proportional to the amount. */

import { Stamps, stamp } from "./stamps.js";

/**
 * @typedef {"money"|"late"|"recorded"} Kind
 * @typedef {{at: import("./layout.js").Point, amount: number, kind: Kind}} Disc
 */

/** @type {Kind[]} */
const KINDS = ["money", "late", "recorded"];
const MIN_RADIUS = 2;

export class Dots {
  #stamps;
  /** @type {Map<number, import("./stamps.js").Stamp>} */
  #discs = new Map();
  #usual = 0;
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

  /** @param {Disc[]} discs @param {number} usual an amount that gets the largest disc, unless there are larger amounts */
  draw(discs, usual) {
    const before = usual === this.#usual ? this.#largest : 0; // Another bank needs another scale.
    const largest = discs.reduce((max, { amount }) => Math.max(max, amount), Math.max(1, before, usual));
    this.#usual = usual;
    if (largest !== this.#largest) {
      this.#largest = largest;
      this.#discs.clear();
    }
    this.#stamps.clear();
    discs.forEach((disc) => this.#put(disc));
    this.#stamps.show();
  }

  /** @param {Disc} disc */
  #put({ at, amount, kind }) {
    const halves = Math.round(this.radius(amount) * 2);
    const name = halves * KINDS.length + KINDS.indexOf(kind);
    let disc = this.#discs.get(name);
    if (!disc) {
      disc = this.#disc(halves / 2, kind);
      this.#discs.set(name, disc);
    }
    this.#stamps.put(disc, at.x * this.#scale, at.y * this.#scale);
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
