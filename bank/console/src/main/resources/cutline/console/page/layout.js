/** The positions of branches and lanes on the Bank screen, in pixels. */

import { key } from "./key.js";

const POINTS = 40;

/**
 * @typedef {{x: number, y: number}} Point
 * @typedef {Point & {side: Point}} Spot a point on a lane, and the unit vector that points to the lane's right
 * @typedef {object} Path a lane's curve
 * @property {Float32Array} xs
 * @property {Float32Array} ys
 */

export class Layout {
  /** @type {Map<string, Path>} */
  #paths = new Map();

  /**
   * @param {string[]} names
   * @param {number} width
   * @param {number} height
   */
  constructor(names, width, height) {
    const n = names.length;
    this.width = width;
    this.height = height;
    this.radius = Math.max(
      9,
      Math.min(54, n <= 4 ? Math.min(width * 0.085, height * 0.115) : (Math.min(width, height) * 0.62) / n),
    );
    /** Whether a branch is too small to contain its balance. */
    this.small = this.radius < 18;
    /** Whether there is room for words beside the amounts. */
    this.roomy = n <= 6 && width >= 500;
    const turn = n === 2 ? Math.PI : n === 4 ? -Math.PI * 0.75 : -Math.PI / 2;
    const unit = names.map((_, i) => {
      const angle = turn + (2 * Math.PI * i) / n;
      return { x: n === 1 ? 0 : Math.cos(angle), y: n === 1 ? 0 : Math.sin(angle) };
    });
    const margin = this.radius + (this.small ? 42 : 36);
    const [left, across] = extent(unit.map((p) => p.x));
    const [top, down] = extent(unit.map((p) => p.y));
    const high = (height - 2 * margin) / down;
    const wide = Math.min((width - 2 * margin) / across, n === 2 ? 340 : high * (n === 3 ? 3 : 1.5));
    const tall = Math.min(high, wide * 1.35);
    /** @type {Map<string, Point>} */
    this.places = new Map(
      unit.map((p, i) => [
        /** @type {string} */ (names[i]),
        { x: width / 2 + (p.x - left - across / 2) * wide, y: height / 2 + (p.y - top - down / 2) * tall },
      ]),
    );
  }

  /** How far below a branch's center its note is: outside the circle of branches, where there are no lanes. @param {Point} at */
  noteOffset({ y }) {
    return y < this.height / 2 ? -this.radius - 16 : this.radius + (this.small ? 36 : 26);
  }

  /** A branch's center. @param {string} name */
  center(name) {
    return /** @type {Point} */ (this.places.get(name));
  }

  /** @param {string} from @param {string} to @returns {Path} */
  path(from, to) {
    const name = key(from, to);
    const path = this.#paths.get(name) ?? curve(this.center(from), this.center(to), this.radius + 14);
    this.#paths.set(name, path);
    return path;
  }

  /** @param {Path} path @param {number} place from 0 to 1 @returns {Point} */
  static at(path, place) {
    const index = Math.min(Math.max(place, 0), 1) * (POINTS - 1);
    const low = Math.floor(index);
    const high = Math.min(low + 1, POINTS - 1);
    const part = index - low;
    const { xs, ys } = path;
    return {
      x: /** @type {number} */ (xs[low]) * (1 - part) + /** @type {number} */ (xs[high]) * part,
      y: /** @type {number} */ (ys[low]) * (1 - part) + /** @type {number} */ (ys[high]) * part,
    };
  }

  /** The points of a polyline along a part of the lane. @param {Path} path @param {number} [start] @param {number} [end] */
  static points(path, start = 0, end = 1) {
    const points = Array.from({ length: 17 }, (_, i) => Layout.at(path, start + ((end - start) * i) / 16));
    return points.map(({ x, y }) => `${x.toFixed(1)},${y.toFixed(1)}`).join(" ");
  }

  /** @param {Path} path @param {number} place @returns {Spot} */
  static spot(path, place) {
    const a = Layout.at(path, place - 0.02);
    const b = Layout.at(path, place + 0.02);
    const length = Math.hypot(b.x - a.x, b.y - a.y) || 1;
    return { ...Layout.at(path, place), side: { x: -(b.y - a.y) / length, y: (b.x - a.x) / length } };
  }
}

/** The minimum and the range of some values. @param {number[]} values @returns {[number, number]} */
function extent(values) {
  const min = Math.min(...values);
  return [min, Math.max(Math.max(...values) - min, 0.01)];
}

/** @param {Point} a @param {Point} b @param {number} gap space left at both ends @returns {Path} */
function curve(a, b, gap) {
  const dx = b.x - a.x;
  const dy = b.y - a.y;
  const length = Math.hypot(dx, dy) || 1;
  const bend = Math.max(16, length * 0.1);
  const control = { x: (a.x + b.x) / 2 - (dy / length) * bend, y: (a.y + b.y) / 2 + (dx / length) * bend };
  const xs = new Float32Array(POINTS);
  const ys = new Float32Array(POINTS);
  const start = Math.min(gap / length, 0.45);
  for (let i = 0; i < POINTS; i++) {
    const t = start + ((1 - 2 * start) * i) / (POINTS - 1);
    const u = 1 - t;
    xs[i] = u * u * a.x + 2 * u * t * control.x + t * t * b.x;
    ys[i] = u * u * a.y + 2 * u * t * control.y + t * t * b.y;
  }
  return { xs, ys };
}
