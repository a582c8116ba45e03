/** Legends. A symbol has the same meaning in every picture, so all symbols are listed here. */

import { h } from "./dom.js";

/** The symbols of the bank's picture: each one's style and meaning. */
const BANK = [
  ["money", "transfer"],
  ["marker", "marker"],
  ["half", "branch recording"],
  ["channel", "channel being recorded"],
  ["recorded", "will be caught"],
  ["late", "sent after recording"],
  ["full", "branch done"],
];

/** Under a veil, later events are hidden, and a transfer doesn't show yet whether it crosses the cut. */
const HIDDEN = ".veil .ahead";
const UNJUDGED = ".veil .unjudged";
const UNDERWAY = ".open, .message.dropped, .veil .underway";

/** The symbols of the diagrams: each one's style, its meaning, and a selector for the elements that show it. */
const DIAGRAMS = [
  ["record", "balance recorded", ".record, rect.read, rect.cut"],
  ["asked", "balance asked for", "circle.read"],
  ["line money", "transfer", `.message:is(.before, .future, .plain, ${UNJUDGED}):not(.marker, ${UNDERWAY})`],
  ["line pending", "transfer that hasn't arrived", `:is(${UNDERWAY}):is(:not(.guilty), ${UNJUDGED}):not(.marker)`],
  ["line recorded", "caught in flight", `.message.forward:not(.guilty, ${UNJUDGED})`],
  ["line wrong", "missed or counted twice", `.message:is(.lost, .twice, .backward, .guilty):not(${UNJUDGED})`],
  ["line marker", "marker", ".message.marker"],
  ["beyond", "time outside the picture", ".message.outside"],
  ["cross", "killed, or gave up", ".cross"],
  ["back", "restarted or restored", ".back"],
  ["gap", "events are missing", ".gap"],
  ["period", "recording its channels", ".part"],
  ["tick", "a channel's marker arrives", ".closed"],
];

/** Returns the legend of the bank's picture. */
export function bankLegend() {
  return h("ul", { class: "legend" }, ...BANK.map(entry));
}

/** Fills a legend with exactly the symbols that a diagram shows. @param {Element} legend @param {Element} diagram */
export function describe(legend, diagram) {
  const shown = DIAGRAMS.filter(([, , selector]) => diagram.querySelector(`:is(${selector}):not(${HIDDEN})`));
  if (legend.textContent !== shown.map(([, meaning]) => meaning).join("")) {
    legend.replaceChildren(...shown.map(entry));
  }
}

/** @param {string[]} symbol */
function entry([style, meaning]) {
  return h("li", {}, h("span", { class: `swatch ${style}`, "aria-hidden": true }), meaning);
}
