/** Legends. A symbol has the same meaning in every picture, so all symbols are listed here. */

import { h, s } from "./dom.js";

const DISC = "M7 7a6 6 0 1 0 12 0a6 6 0 1 0-12 0";
const ARROW = "M1 7H18";
const TIP = "M17 2.5 26 7 17 11.5Z";

/**
 * How the symbols look. They are SVG, so that a saved picture can include them. Each shape has a path, a color from
 * style.css and, unless it is filled, a line's width and dashes.
 *
 * @type {Object<string, [string, string, number?, string?][]>}
 */
const SHAPES = {
  money: [[DISC, "money"]],
  marker: [["M13 0 20 7 13 14 6 7Z", "marker"]],
  half: [["M13 1.5a5.5 5.5 0 0 1 0 11", "recorded", 3]],
  channel: [["M4 2V12M4 7H22M22 2V12", "recorded", 3]],
  recorded: [
    [DISC, "recorded"],
    [DISC, "ink", 2],
  ],
  late: [[DISC, "money", 2.5]],
  full: [[DISC, "good", 3]],
  record: [["M7.5 1.5h11v11h-11Z", "ink"]],
  asked: [[DISC, "ink"]],
  "line money": [
    [ARROW, "money", 2],
    [TIP, "money"],
  ],
  "line pending": [
    [ARROW, "money", 2, "2 3"],
    [TIP, "money"],
  ],
  "line voided": [
    [ARROW, "soft", 2, "6 3"],
    [TIP, "soft"],
  ],
  "line recorded": [
    [ARROW, "recorded", 3],
    [TIP, "recorded"],
  ],
  "line wrong": [
    [ARROW, "bad", 2, "6 3"],
    [TIP, "bad"],
  ],
  "line marker": [
    [ARROW, "marker", 2, "2 3"],
    [TIP, "marker"],
  ],
  beyond: [["M2 7H24", "soft", 2, "2 3"]],
  cross: [["M7 1 19 13M19 1 7 13", "bad", 3]],
  back: [["M8 0 20 7 8 14Z", "good"]],
  unreachable: [[DISC, "soft", 1.5]],
  reachable: [[DISC, "soft"]],
  gap: [["M5 4h16v6H5Z", "bad", 1, "2 2"]],
  period: [["M2 1.5h22v11H2Z", "period"]],
  tick: [["M13 0V14", "ink", 2]],
};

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
const UNDERWAY = ".message.open, .message.dropped, .veil .underway";

/** The symbols of the diagrams: each one's style, its meaning, and a selector for the elements that show it. */
const DIAGRAMS = [
  ["record", "balance recorded", ".record, rect.read, rect.cut"],
  ["asked", "balance asked for", "circle.read"],
  ["line money", "transfer", `.message:is(.before, .future, .plain, ${UNJUDGED}):not(.marker, ${UNDERWAY})`],
  ["line pending", "transfer that hasn't arrived", `:is(${UNDERWAY}):is(:not(.guilty), ${UNJUDGED}):not(.marker)`],
  ["line voided", "voided by a restore", `.message.voided:not(${UNDERWAY})`],
  ["line recorded", "caught in flight", `.message.forward:not(.guilty, ${UNJUDGED})`],
  ["line wrong", "missed or counted twice", `.message:is(.lost, .twice, .backward, .guilty):not(${UNJUDGED})`],
  ["line marker", "marker", ".message.marker"],
  ["beyond", "time outside the picture", ".message.outside"],
  ["cross", "killed, or gave up", ".cross"],
  ["back", "restarted or restored", ".back"],
  ["unreachable", "stops answering", ".unreachable"],
  ["reachable", "answers again", ".reachable"],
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
function entry([style = "", meaning]) {
  const shapes = (SHAPES[style] ?? []).map(([d, color, width, dashes]) => {
    const path = s("path", { d, "stroke-width": width, "stroke-dasharray": dashes });
    Object.assign(path.style, width ? { fill: "none", stroke: `var(--${color})` } : { fill: `var(--${color})` });
    return path;
  });
  return h(
    "li",
    { "data-symbol": style },
    s("svg", { width: 26, height: 14, "aria-hidden": true }, ...shapes),
    h("span", {}, meaning),
  );
}
