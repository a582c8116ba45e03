/** The Bank screen: a picture of the bank, its commands, the latest snapshot and the events. */

import "./bank-stage.js";
import "./event-list.js";
import "./state-table.js";
import { get } from "./api.js";
import { h, setText } from "./dom.js";
import { bankLegend } from "./legend.js";
import { receipt } from "./receipt.js";
import { snapshotButton } from "./snapshot-button.js";
import { cause, details, whyNoTotal } from "./verdict.js";

/**
 * @typedef {import("./app.js").App} App
 * @typedef {import("./cut-state.js").CutState} CutState
 */

const COMMANDS = [
  ["pause", "Pause transfers", "P"],
  ["naive", "Naive sum", "N"],
  ["kill", "Kill", "K"],
  ["restart", "Restart", "R"],
];

class BankScreen extends HTMLElement {
  #stage = /** @type {import("./bank-stage.js").BankStage} */ (h(/** @type {any} */ ("bank-stage")));
  #events = /** @type {import("./event-list.js").EventList} */ (h(/** @type {any} */ ("event-list")));
  #table = /** @type {import("./state-table.js").StateTable} */ (h(/** @type {any} */ ("state-table")));
  #commands = h("div", { class: "commands", role: "group", "aria-label": "Commands" });
  #last = h("div", { class: "last" });
  #why = h("p", { class: "why", role: "status" });
  /** @type {App|null} */
  #app = null;
  /** @type {Text|null} */
  #pause = null;

  connectedCallback() {
    this.replaceChildren(
      h(
        "section",
        { class: "picture", "aria-label": "The bank" },
        h("div", { class: "stage" }, this.#stage, this.#table),
        bankLegend(),
      ),
      h("aside", { "aria-label": "Snapshot and events" }, this.#commands, this.#last, this.#why, this.#events),
    );
    this.#stage.addEventListener("choose", (event) => {
      /** @type {App} */ (this.#app).chosen = /** @type {CustomEvent} */ (event).detail;
      this.update();
    });
  }

  /** @param {App} app */
  show(app) {
    this.#app = app;
    this.#commands.replaceChildren(
      snapshotButton(app),
      ...COMMANDS.map(([command, name, key]) =>
        h(
          "button",
          {
            type: "button",
            "data-command": command,
            disabled: !app.may(String(command)),
            title: !app.may(String(command)) && app.reasonForNoControl,
            onclick: () => app.dispatchEvent(new CustomEvent("act", { detail: command })),
          },
          name,
          h("kbd", { "aria-hidden": true }, key),
        ),
      ),
    );
    this.#commands.hidden = app.player.mode !== "live";
    this.#pause = /** @type {Text} */ (this.#commands.children[1]?.firstChild);
  }

  /** Shows the snapshot's receipt or, if there has been no snapshot, a link to the first lesson. @param {CutState} state */
  #showSnapshot(state) {
    const app = /** @type {App} */ (this.#app);
    const { pictured, result } = app;
    const { awaited, failure } = app.requests;
    if (app.isUnanswered && failure && awaited.length === 0) {
      const title = `No snapshot: ${whyNoTotal(failure)}`;
      this.#showResult(`${title} ${failure.reason}`, h("h2", {}, title), h("p", {}, cause(failure.reason)));
    } else if (!state.newest) {
      const begin = async () => {
        const [first] = await get("/api/lessons");
        location.hash = "learn";
        await app.simulate({ lesson: first.id });
      };
      this.#showResult(
        "none",
        "New here? ",
        h("button", { type: "button", class: "link", onclick: begin }, "Lesson 1"),
        " takes two minutes.",
      );
    } else if (!pictured) {
      this.#showResult("cleared");
    } else {
      const sums = receipt(pictured, state, result);
      const about = result ? details(result) : "";
      const cut = h("a", { href: "#space-time" }, "See its cut");
      const naive = h("a", { href: "#compare" }, "Compare with a naive sum");
      this.#showResult(
        `${pictured.id} ${sums.textContent} ${about}`,
        h("h2", {}, `Snapshot ${pictured.id}`),
        sums,
        h("p", {}, about),
        ...(result?.status === "COMPLETE" ? [cut, " · ", naive] : []),
      );
    }
  }

  /** @param {string} version identifies the content, which is replaced only if the version has changed @param {...(Node|string)} content */
  #showResult(version, ...content) {
    if (this.#last.dataset.version !== version) {
      this.#last.dataset.version = version;
      this.#last.replaceChildren(...content);
    }
  }

  /** @param {number} now */
  frame(now) {
    this.#stage.frame();
    this.#events.show(/** @type {App} */ (this.#app).player.recent, now);
  }

  update() {
    const app = /** @type {App} */ (this.#app);
    const paused = app.requests.paused;
    const state = /** @type {CutState} */ (app.player.state);
    const { pictured } = app;
    this.#stage.chosen = app.chosen;
    this.#stage.restarting = app.player.following ? app.restarting : [];
    this.#stage.show(state, pictured);
    this.#table.show(state, pictured);
    this.#showSnapshot(state);
    setText(this.#why, (app.player.leisurely && pictured?.step?.sentence) || "");
    if (this.#pause) {
      this.#pause.data = paused ? "Resume transfers" : "Pause transfers";
      this.#pause.parentElement?.setAttribute("data-command", paused ? "resume" : "pause");
    }
  }
}

customElements.define("bank-screen", BankScreen);
