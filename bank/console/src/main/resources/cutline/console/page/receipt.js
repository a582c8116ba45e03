/** Lists what a snapshot has recorded so far, and adds it up. */

import { h } from "./dom.js";
import { dollars, short } from "./format.js";
import { sum } from "./recording.js";
import { verdict } from "./verdict.js";

const MAX_ROWS = 9;

/**
 * @param {import("./recording.js").Recording} recording
 * @param {import("./cut-state.js").CutState} state
 * @param {import("./types.js").Snapshot|undefined} result the snapshot, once it is decided
 */
export function receipt({ parts, caught, running }, { processes }, result) {
  const balances = sum([...parts.values()].map(({ balance }) => balance ?? 0));
  const inFlight = sum(caught.map(({ amount }) => amount));
  const { sign, tone, words } = result ? verdict(result) : {};
  const bottom = h(
    "p",
    { class: "sum" },
    `${dollars(balances)} + ${dollars(inFlight)} caught = `,
    h("b", {}, dollars(balances + inFlight)),
  );
  if (!result) {
    bottom.append(running ? " so far" : " in the log");
  } else if (result.total === null) {
    bottom.replaceChildren(`No total: ${words}`);
  } else {
    bottom.append(h("b", { class: tone }, ` ${sign} ${words}`));
  }
  const branches = rows(processes.map((name) => [short(name), parts.get(name)?.balance ?? null]));
  return h(
    "div",
    { class: "receipt" },
    column("Recorded balances", branches),
    column("Caught on channels", caughtRows(caught)),
    bottom,
  );
}

/** @param {{from: string, to: string, amount: number}[]} caught */
export function caughtRows(caught) {
  return rows(caught.map(({ from, to, amount }) => [`${short(from)} → ${short(to)}`, amount]));
}

/** Amounts that don't fit share the last row, so that the visible rows always add up. @param {[string, number|null][]} all */
function rows(all) {
  const rest = all.length > MAX_ROWS ? all.splice(MAX_ROWS - 1) : [];
  const recorded = rest.flatMap(([, amount]) => amount ?? []);
  const count = [0, rest.length].includes(recorded.length) ? rest.length : `${recorded.length} of ${rest.length}`;
  const last = rest.length > 0 ? [row(`${count} more`, recorded.length > 0 ? sum(recorded) : null)] : [];
  return [...all.map(([name, amount]) => row(name, amount)), ...last];
}

/** @param {string} title @param {Element[]} rows */
function column(title, rows) {
  return h("div", {}, h("h3", {}, title), h("ol", {}, ...rows));
}

/** @param {string} name @param {number|null} amount null until it is recorded */
function row(name, amount) {
  return h("li", {}, name, amount === null ? h("span", {}, "…") : h("b", {}, dollars(amount)));
}
