/** The bank's state as tables, for screen readers and for anyone who prefers text. */

import { h, setText } from "./dom.js";
import { dollars, whole } from "./format.js";

/** @typedef {import("./cut-state.js").CutState} CutState */

const MAX_ROWS = 200;

export class StateTable extends HTMLElement {
  #branches = h("tbody");
  #channels = h("tbody");

  connectedCallback() {
    this.replaceChildren(
      table("Branches", ["branch", "balance", "state", "recorded"], this.#branches),
      table("Channels with money in flight", ["from", "to", "messages", "sum"], this.#channels),
    );
  }

  /** @param {CutState} state @param {import("./recording.js").Recording|undefined} recording the snapshot in the picture */
  show(state, recording) {
    rows(
      this.#branches,
      state.processes.slice(0, MAX_ROWS).map((name) => {
        const part = recording?.parts.get(name);
        return [
          name,
          dollars(state.balances.get(name)),
          state.absence(name) ?? recording?.phase(name) ?? "up",
          part ? `${dollars(part.balance)} for ${recording?.id}` : "–",
        ];
      }),
    );
    rows(
      this.#channels,
      [...state.lanes.values()]
        .filter((lane) => lane.count > 0)
        .slice(0, MAX_ROWS)
        .map((lane) => [lane.from, lane.to, whole(lane.count), dollars(lane.sum)]),
    );
  }
}

/** @param {string} caption @param {string[]} names @param {HTMLTableSectionElement} body */
export function table(caption, names, body) {
  return h(
    "table",
    {},
    h("caption", {}, caption),
    h("thead", {}, h("tr", {}, ...names.map((name) => h("th", { scope: "col" }, name)))),
    body,
  );
}

/** @param {HTMLTableSectionElement} body @param {string[][]} cells */
export function rows(body, cells) {
  while (body.rows.length > cells.length) {
    body.deleteRow(-1);
  }
  cells.forEach((texts, index) => {
    let row = body.rows[index];
    if (!row) {
      row = body.insertRow();
      texts.forEach((_, column) => row?.append(column === 0 ? h("th", { scope: "row" }) : h("td")));
    }
    texts.forEach((text, column) => setText(/** @type {Element} */ (row?.cells[column]), text));
  });
}

customElements.define("state-table", StateTable);
