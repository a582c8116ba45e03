/** Shows sums: the money in the bank, which never changes, and what the last snapshot and the last naive sum found. */

import { h, setText } from "./dom.js";
import { dollars, listed, miss } from "./format.js";
import { verdict, whyNoTotal } from "./verdict.js";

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
  show({ player, recording: chosen, result, naive, requests: { awaited, failure }, isUnanswered }) {
    const state = /** @type {import("./cut-state.js").CutState} */ (player.state);
    const { total, expected, uncertain, balanceTotal: held, inFlightTotal: moving } = state;
    setText(this.#balances.sum, dollars(held));
    setText(this.#flight.sum, dollars(moving));
    judge(
      this.#total,
      total,
      expected,
      total === null ? "unknown" : total === expected ? "" : uncertain ? "not certain" : null,
    );
    this.#total.verdict.title = uncertain ?? "";
    const all = Math.max(expected ?? 0, (held ?? 0) + moving, 1);
    this.#held.style.flexGrow = String((held ?? 0) / all);
    this.#moving.style.flexGrow = String(moving / all);
    this.#missing.style.flexGrow = String(Math.max(0, (expected ?? 0) - (total ?? Infinity)) / all);
    const recording = state.newest?.running ? state.newest : chosen;
    this.#snapshot.box.hidden = !recording && !isUnanswered;
    setText(this.#snapshot.name, isUnanswered ? "snapshot" : `snapshot ${recording?.id}`);
    if (isUnanswered) {
      judge(
        this.#snapshot,
        null,
        null,
        failure && awaited.length === 0 ? whyNoTotal(failure) : `waiting for ${listed(awaited)}`,
      );
    } else if (result && !recording?.running) {
      const { sign, tone, words } = verdict(result);
      judge(this.#snapshot, result.total, null, tone ? `${sign} ${words}` : words, tone);
    } else {
      judge(this.#snapshot, null, null, recording?.running || player.following ? "under way" : "");
    }
    this.#naive.box.hidden = !naive;
    if (naive) {
      const absent = state.processes.filter((name) => naive[name] === undefined).join(", ");
      judge(
        this.#naive,
        Object.values(naive).reduce((sum, one) => sum + one, 0),
        // A dropped transfer changes the total, and the sum is only right if it matches what the bank has now.
        player.lost.length > 0 ? total : expected,
        absent ? `without ${absent}` : null,
      );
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

/** @param {Figure} figure @param {number|null} sum @param {number|null} expected @param {string|null} instead what to say instead of a verdict @param {string} [tone] */
function judge(figure, sum, expected, instead, tone = "") {
  const off = Number(sum) - Number(expected);
  const said = expected === null ? (instead ?? "") : instead;
  setText(figure.sum, sum === null ? "–" : dollars(sum));
  setText(figure.verdict, said ?? (off === 0 ? "right, by luck" : `✗ ${miss(off)}`));
  figure.verdict.className = `verdict ${said !== null ? tone : off === 0 ? "good" : "bad"}`;
}

customElements.define("conservation-bar", ConservationBar);
