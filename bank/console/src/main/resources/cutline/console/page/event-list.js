/** The latest events, newest first. */

import { h, setText } from "./dom.js";
import { sign, words } from "./words.js";

const MAX_ROWS = 40;
/** Minimum time between two updates, in milliseconds. */
const UPDATE_INTERVAL = 200;

export class EventList extends HTMLElement {
  #rows = /** @type {HTMLLIElement[]} */ ([]);
  #list = h("ol", { reversed: true });
  #last = 0;
  #shown = "";

  connectedCallback() {
    this.replaceChildren(h("h2", {}, "Events, newest first"), this.#list);
    this.#list.onclick = (event) => {
      const row = /** @type {Element} */ (event.target).closest("li");
      if (row?.dataset.seq) {
        this.dispatchEvent(new CustomEvent("seek", { detail: Number(row.dataset.seq), bubbles: true }));
      }
    };
  }

  /** @param {import("./types.js").TraceEvent[]} events newest last @param {number} now */
  show(events, now) {
    const name = `${events.at(-1)?.seq} ${events.length}`;
    if (name === this.#shown || now - this.#last < UPDATE_INTERVAL) {
      return;
    }
    this.#last = now;
    this.#shown = name;
    const found = events.slice(-MAX_ROWS).reverse();
    while (this.#rows.length < found.length) {
      const row = h("li", {}, h("span", { class: "sign", "aria-hidden": true }), h("button", { type: "button" }));
      this.#rows.push(row);
      this.#list.append(row);
    }
    this.#rows.forEach((row, index) => {
      const event = found[index];
      row.hidden = !event;
      if (event) {
        row.dataset.seq = String(event.seq);
        row.dataset.type = event.type;
        setText(/** @type {Element} */ (row.firstElementChild), sign(event.type));
        setText(/** @type {Element} */ (row.lastElementChild), words(event));
      }
    });
  }
}

customElements.define("event-list", EventList);
