/** Shows sums: the money in the bank, which never changes, and what the last snapshot and the last naive sum found. */

import { h, setText } from "./dom.js";
import { dollars, listed, miss } from "./format.js";
import { naiveVerdict, verdict, whyNoTotal } from "./verdict.js";

/** @typedef {{box: HTMLElement, name: HTMLElement, sum: HTMLElement, verdict: HTMLElement}} Figure */

export class ConservationBar extends HTMLElement {
  #balances = figure("balances now", "balances");
  #flight = figure("in flight now", "in-flight");
  #total = figure("total", "total");
  #snapshot = figure("", "snapshot");
  #naive = figure("naive sum (balances only)", "naive");
  #held = h("i", { class: "held" });
  #moving = h("i", { class: "moving" });
  #missing = h("i", { class: "missing" });

  connectedCallback() {
    const plus = (/** @type {string} */ sign) => h("b", { "aria-hidden": true }, sign);
    this.replaceChildren(
      h(
        "div",
        { class: "bank", role: "group", "aria-label": "Money in the bank" },
        this.#balances.box,
        plus("+"),
        this.#flight.box,
        plus("="),
        this.#total.box,
        h(
          "div",
          { class: "view" },
          h("span", {}, "You see all the money. A branch sees only its own."),
          h("div", { class: "bar", "aria-hidden": true }, this.#held, this.#moving, this.#missing),
        ),
      ),
      h("div", { class: "results", "aria-live": "polite" }, this.#snapshot.box, this.#naive.box),
    );
  }

  /** @param {import("./app.js").App} app */
  show({ player, recording: chosen, result, naive, wasPaused, requests: { awaited, failure }, isUnanswered }) {
    const state = /** @type {import("./cut-state.js").CutState} */ (player.state);
    const { total, expected, uncertain, balanceTotal: held, inFlightTotal: moving } = state;
    setText(this.#balances.sum, dollars(held));
    setText(this.#flight.sum, dollars(moving));
    const off = total === null || expected === null ? 0 : total - expected;
    if (off !== 0 && !uncertain) {
      judge(this.#total, total, `✗ ${miss(off)}`, "bad");
    } else {
      judge(this.#total, total, total === null ? "unknown" : uncertain && total !== expected ? "not certain" : "");
    }
    this.#total.verdict.title = uncertain ?? "";
    const all = Math.max(expected ?? 0, (held ?? 0) + moving, 1);
    this.#held.style.flexGrow = String((held ?? 0) / all);
    this.#moving.style.flexGrow = String(moving / all);
    this.#missing.style.flexGrow = String(uncertain ? 0 : Math.max(0, -off) / all);
    const recording = state.newest?.running ? state.newest : chosen;
    this.#snapshot.box.hidden = !recording && !isUnanswered;
    setText(this.#snapshot.name, isUnanswered ? "snapshot" : `snapshot ${recording?.id}`);
    if (isUnanswered) {
      judge(
        this.#snapshot,
        null,
        failure && awaited.length === 0 ? whyNoTotal(failure) : `waiting for ${listed(awaited)}`,
      );
    } else if (result && !recording?.running) {
      const { sign, tone, words } = verdict(result);
      judge(this.#snapshot, result.total, tone ? `${sign} ${words}` : words, tone);
    } else {
      judge(this.#snapshot, null, recording?.running || player.following ? "under way" : "");
    }
    this.#naive.box.hidden = !naive;
    if (naive) {
      const absent = state.processes.filter((name) => naive[name] === undefined).join(", ");
      const sum = Object.values(naive).reduce((all, one) => all + one, 0);
      // A dropped transfer changes the total, and the sum is only right if it matches what the bank has now.
      const right = player.lost.length > 0 ? total : expected;
      if (absent || right === null) {
        judge(this.#naive, sum, absent && `without ${absent}`);
      } else {
        const { sign, tone, words } = naiveVerdict(sum - right, wasPaused);
        judge(this.#naive, sum, sum === right ? words : `${sign} ${words}`, tone);
      }
    }
  }
}

/** @param {string} name @param {string} id */
function figure(name, id) {
  const [label, sum, judged] = [
    h("span", {}, name),
    h("span", { id, class: "amount" }),
    h("span", { class: "verdict" }),
  ];
  return {
    box: h("div", { class: `figure ${id}`, "aria-atomic": true }, label, h("div", {}, sum, judged)),
    name: label,
    sum,
    verdict: judged,
  };
}

/** @param {Figure} figure @param {number|null} sum @param {string} words @param {string} [tone] */
function judge(figure, sum, words, tone = "") {
  setText(figure.sum, sum === null ? "–" : dollars(sum));
  setText(figure.verdict, words);
  figure.verdict.className = `verdict ${tone}`;
}

customElements.define("conservation-bar", ConservationBar);
