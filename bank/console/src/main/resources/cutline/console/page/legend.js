/** Legends. A symbol has the same meaning in every picture, so all symbols are listed here. */

import { h } from "./dom.js";

/** The symbols of the bank's picture: each one's style and meaning. */
const BANK = [
  ["money", "transfer"],
  ["marker", "marker"],
  ["half", "branch recording"],
  ["channel", "channel being recorded"],
  ["recorded", "counted as in flight"],
  ["late", "sent after the cut"],
  ["full", "branch done"],
];

/** The symbols of the diagrams: each one's style, its meaning, and a selector for the elements that show it. */
const DIAGRAMS = [
  ["record", "balance recorded", ".record, rect.read, rect.cut"],
  ["asked", "balance asked for", "circle.read"],
  ["line money", "transfer", ".message:is(.before, .future, .plain)"],
  ["line recorded", "counted as in flight", ".message.forward:not(.guilty)"],
  ["line wrong", "missed or counted twice", ".message:is(.lost, .twice, .backward, .guilty)"],
  ["marker", "marker", ".message.marker"],
  ["beyond", "sent earlier, or received later", ".message.outside"],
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

/** Fills a legend with exactly the symbols that a diagram contains. @param {Element} legend @param {Element} diagram */
export function describe(legend, diagram) {
  legend.replaceChildren(...DIAGRAMS.filter(([, , selector]) => diagram.querySelector(String(selector))).map(entry));
}

/** @param {string[]} symbol */
function entry([style, meaning]) {
  return h("li", {}, h("span", { class: `swatch ${style}`, "aria-hidden": true }), meaning);
}
