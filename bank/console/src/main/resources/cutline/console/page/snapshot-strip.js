/** A row of snapshots. Choosing a snapshot, by a click or with ← and →, fires `pick` with the snapshot's id. */

import { h } from "./dom.js";

/**
 * @typedef {import("./types.js").Snapshot} Snapshot
 *
 * @typedef {object} Face how a snapshot looks
 * @property {string} tone `good`, `bad` or empty
 * @property {string} words a description, also for screen readers
 * @property {Node[]} picture shown above the id
 */

class SnapshotStrip extends HTMLElement {
  /** @type {Snapshot[]} */
  #snapshots = [];
  /** @type {Snapshot|null} */
  #current = null;

  /** Whether the next selected snapshot must be scrolled into view, wherever the user has scrolled. */
  #mustReveal = true;

  connectedCallback() {
    this.#mustReveal = true;
  }

  constructor() {
    super();
    this.addEventListener("click", (event) => {
      const option = /** @type {Element} */ (event.target).closest("[role=option]");
      if (option) {
        this.#pick([...this.children].indexOf(option));
      }
    });
    this.addEventListener("keydown", (event) => {
      const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
      if (step) {
        event.stopPropagation();
        event.preventDefault();
        const at = this.#snapshots.findIndex((one) => one === this.#current) + step;
        this.#pick(Math.min(Math.max(at, 0), this.#snapshots.length - 1));
      }
    });
  }

  /** @param {number} index */
  #pick(index) {
    this.#mustReveal = true;
    this.dispatchEvent(new CustomEvent("pick", { detail: this.#snapshots[index]?.id ?? null }));
  }

  /** How far a snapshot is from the row's visible left end; undefined if it is out of sight. @param {Snapshot|null} snapshot */
  #offset(snapshot) {
    const option = this.#option(snapshot);
    const offset = Number(option?.offsetLeft) - this.scrollLeft;
    return option && offset > -option.offsetWidth && offset < this.clientWidth ? offset : undefined;
  }

  /** @param {Snapshot|null|undefined} snapshot */
  #option(snapshot) {
    const index = this.#snapshots.findIndex(({ id }) => id === snapshot?.id);
    return /** @type {HTMLElement|undefined} */ (this.children[index]);
  }

  /**
   * Replaces the snapshots. The visible ones stay where they are, even if older ones have been dropped. The row
   * follows a new selection only if the user hasn't scrolled away from the previous one.
   *
   * @param {Snapshot[]} snapshots
   * @param {Snapshot|null} current
   * @param {(snapshot: Snapshot) => Face} face
   */
  show(snapshots, current, face) {
    const follows = current?.id !== this.#current?.id && this.#offset(this.#current) !== undefined;
    const anchor = this.#snapshots.findLast((one) => this.#offset(one) !== undefined);
    const offset = this.#offset(anchor ?? null);
    this.#snapshots = snapshots;
    this.#current = current;
    this.replaceChildren(
      ...snapshots.map((one) => {
        const { tone, words, picture } = face(one);
        return h(
          "div",
          { role: "option", class: tone, "aria-selected": one === current, title: `${one.id}: ${words}` },
          ...picture,
          h("span", { class: "id" }, one.id === null ? "–" : one.id),
          h("span", { class: "unseen" }, words),
        );
      }),
    );
    this.scrollLeft = (this.#option(anchor)?.offsetLeft ?? 0) - (offset ?? 0);
    const selected = this.#option(current);
    if (selected && (this.#mustReveal || follows)) {
      const { offsetLeft, offsetWidth } = selected;
      this.scrollLeft = Math.min(offsetLeft, Math.max(this.scrollLeft, offsetLeft + offsetWidth - this.clientWidth));
      this.#mustReveal = false;
    }
  }
}

customElements.define("snapshot-strip", SnapshotStrip);

/** @param {string} look @param {string} label @param {(id: string|null) => void} pick */
export function strip(look, label, pick) {
  const props = { class: look, role: "listbox", tabindex: 0, "aria-orientation": "horizontal", "aria-label": label };
  const element = /** @type {SnapshotStrip} */ (h(/** @type {any} */ ("snapshot-strip"), props));
  element.addEventListener("pick", (event) => pick(/** @type {CustomEvent} */ (event).detail));
  return element;
}
