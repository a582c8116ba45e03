/** A lesson's question. The explanation appears once the user has answered. */

import { h } from "./dom.js";

/**
 * @param {import("./types.js").Caption} caption
 * @param {number|undefined} given the user's answer; undefined if there is none yet, -1 if the user gave up
 * @param {(answer: number) => void} answer called with the index of the user's answer
 */
export function question({ ask, answers = [], right = 0, because }, given, answer) {
  const open = given === undefined;
  const texts = answers.map((text, index) =>
    open
      ? h(
          "button",
          { type: "button", onclick: () => answer(index) },
          h("kbd", { "aria-hidden": true }, index + 1),
          text,
        )
      : (index === right || index === given) &&
        h(
          "p",
          { class: index === right ? "right" : "wrong" },
          h("span", { class: "sign" }, index === right ? "✓" : "✗"),
          text,
        ),
  );
  return h(
    "div",
    { class: "question" },
    h("p", { class: "ask" }, ask),
    h("div", { class: "answers", role: "group", "aria-label": "Answers" }, ...texts),
    !open && h("p", { class: "because", role: "status" }, because),
  );
}
