/** Places labels so that they don't overlap. Labels without room are left out. */

const LINE_HEIGHT = 14;
const LETTER_WIDTH = 7.2;
/** The possible places for a label along its line, from 0 to 1, best place first. */
const PARTS = [0.3, 0.4, 0.22, 0.5, 0.6, 0.14, 0.7, 0.8];

/** @typedef {{x1: number, y1: number, x2: number, y2: number}} Line */

export class Labels {
  /** @type {{x: number, y: number, half: number}[]} */
  #taken = [];

  /** Reserves the space of a label that has a fixed place. @param {number} x its center @param {number} y @param {string} text */
  take(x, y, text) {
    this.#taken.push({ x, y, half: (text.length * LETTER_WIDTH) / 2 });
  }

  /**
   * Finds and reserves the first free place for a label along a line.
   *
   * @param {Line} line
   * @param {string} text
   * @param {number} left the left edge of the visible area
   * @param {number} right its right edge
   * @returns {number|null} the place, from 0 to 1 along the line, or null if there is none
   */
  along({ x1, y1, x2, y2 }, text, left, right) {
    const half = (text.length * LETTER_WIDTH) / 2;
    const seen = (/** @type {number} */ x) => (x1 === x2 ? 0 : Math.min(1, Math.max(0, (x - x1) / (x2 - x1))));
    const [begin, end] = [seen(left + half), seen(right - half)];
    for (const part of PARTS) {
      const at = x1 === x2 ? part : begin + (end - begin) * part;
      const [x, y] = [x1 + (x2 - x1) * at, y1 + (y2 - y1) * at];
      if (!this.#taken.some((one) => Math.abs(one.x - x) < one.half + half && Math.abs(one.y - y) < LINE_HEIGHT)) {
        this.#taken.push({ x, y, half });
        return at;
      }
    }
    return null;
  }
}
