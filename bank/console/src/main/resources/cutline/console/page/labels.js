/** Places a picture's amounts so that they don't overlap and, where there is room, no line crosses them. */

import { set } from "./dom.js";

const HEIGHT = 13;
const LETTER_WIDTH = 7.2;
/** The possible places for a label along its line, from 0 to 1, best place first. */
const PARTS = [0.5, 0.42, 0.58, 0.34, 0.66, 0.26, 0.74, 0.18, 0.82, 0.1, 0.9];
/** With more lines than this, there is no free room to look for. */
const MAX_LINES = 400;

/**
 * @typedef {{x1: number, y1: number, x2: number, y2: number}} Line
 * @typedef {{x: number, y: number, half: number, tall?: number}} Box a center, half a width, and half a height if it isn't a label's
 */

export class Labels {
  /** @type {Box[]} the room that is no longer free */
  taken = [];
  #lines;
  #left;
  #right;

  /**
   * @param {NodeListOf<Element>|Element[]} lines the picture's lines and polylines
   * @param {number} left the left edge of the room for labels
   * @param {number} right its right edge
   */
  constructor(lines, left, right) {
    this.#lines = lines.length > MAX_LINES ? [] : [...lines].flatMap(segments);
    this.#left = left;
    this.#right = right;
  }

  /** Keeps labels off a circle. @param {{x: number, y: number}} center @param {number} radius */
  avoid({ x, y }, radius) {
    this.taken.push({ x, y, half: radius - 7, tall: radius });
  }

  /** Puts a label at a point, or as near as the edges allow. @param {Element} label @param {number} x @param {number} y */
  at(label, x, y) {
    const half = halfWidth(label);
    return this.#take(label, { x: Math.max(this.#left + half, Math.min(x, this.#right - half)), y, half, tall: 10 });
  }

  /** Puts a label to the right or left of a lane. @param {Element} label @param {import("./layout.js").Spot[]} spots @param {number} gap */
  beside(label, spots, gap) {
    const half = halfWidth(label);
    const places = [1, -1, 1.7, -1.7].flatMap((factor) =>
      spots.map((spot) => {
        const { x, y } = spot.side;
        const by = factor * Math.min((half + gap + 2) / Math.abs(x), (HEIGHT / 2 + gap) / Math.abs(y));
        return { x: spot.x + x * by, y: spot.y + y * by, half, tall: 8, spot };
      }),
    );
    return this.#put(label, places);
  }

  /** Puts a label at one of a point's corners. @param {Element} label @param {number} x @param {number} y @param {number[]} [sides] 1 for right, -1 for left */
  near(label, x, y, sides = [1, -1]) {
    const half = halfWidth(label);
    const corners = [8, 16].flatMap((gap) =>
      [-13, 13].flatMap((dy) => sides.map((side) => ({ x: x + side * (half + gap), y: y + dy, half }))),
    );
    this.#put(label, corners);
  }

  /** Puts a label just above or below a line. @param {Element} label @param {Line} line */
  along(label, { x1, y1, x2, y2 }) {
    const half = halfWidth(label);
    const length = Math.hypot(x2 - x1, y2 - y1) || 1;
    const [nx, ny] = [(y2 - y1) / length, (x1 - x2) / length];
    const away = Math.abs(nx) * half + (Math.abs(ny) * HEIGHT) / 2 + 3;
    const sides = PARTS.flatMap((part) =>
      [away, -away].map((by) => ({ x: x1 + (x2 - x1) * part + nx * by, y: y1 + (y2 - y1) * part + ny * by, half })),
    );
    this.#put(label, sides);
  }

  /**
   * Takes the first place with the fewest lines in or near it. A label without room is hidden.
   *
   * @template {Box} B
   * @param {Element} label
   * @param {B[]} places
   */
  #put(label, places) {
    const count = (/** @type {Box} */ box, /** @type {number} */ margin) =>
      this.#lines.filter((line) => crosses(line, box, margin)).length;
    const [best] = places
      .filter(({ x, half }) => x - half >= this.#left && x + half <= this.#right)
      .filter((box) => !this.taken.some((one) => overlap(one, box)))
      .map((box) => ({ box, cost: 4 * count(box, 0) + count(box, 7) }))
      .sort((a, b) => a.cost - b.cost);
    label.toggleAttribute("hidden", !best);
    return best && this.#take(label, best.box);
  }

  /** @template {Box} B @param {Element} label @param {B} box */
  #take(label, box) {
    this.taken.push(box);
    set(label, { x: box.x, y: box.y + 4, "text-anchor": "middle" });
    return box;
  }
}

/** @param {Element} label */
function halfWidth(label) {
  return ((label.textContent ?? "").length * LETTER_WIDTH) / 2;
}

/** @param {Box} a @param {Box} b */
function overlap(a, b) {
  return (
    Math.abs(a.x - b.x) < a.half + b.half + 8 && Math.abs(a.y - b.y) <= (a.tall ?? HEIGHT / 2) + (b.tall ?? HEIGHT / 2)
  );
}

/** @param {Element} element a line or a polyline @returns {Line[]} */
function segments(element) {
  if (element instanceof SVGLineElement) {
    const { x1, y1, x2, y2 } = element;
    return [{ x1: x1.baseVal.value, y1: y1.baseVal.value, x2: x2.baseVal.value, y2: y2.baseVal.value }];
  }
  const points = [.../** @type {SVGPolylineElement} */ (element).points];
  return points.slice(1).map(({ x, y }, i) => ({ x1: Number(points[i]?.x), y1: Number(points[i]?.y), x2: x, y2: y }));
}

/** Whether a line touches a box, by the separating axis theorem. @param {Line} line @param {Box} box @param {number} margin around the box */
function crosses({ x1, y1, x2, y2 }, { x, y, half }, margin) {
  const [across, down] = [half + margin, HEIGHT / 2 + margin];
  const [dx, dy] = [Math.abs(x2 - x1), Math.abs(y2 - y1)];
  return (
    Math.abs((x1 + x2) / 2 - x) <= across + dx / 2 &&
    Math.abs((y1 + y2) / 2 - y) <= down + dy / 2 &&
    Math.abs((x - x1) * (y2 - y1) - (y - y1) * (x2 - x1)) <= across * dy + down * dx
  );
}
