/** The Bank screen: a picture of the bank, its commands, the latest snapshot and the events. */

import "./bank-stage.js";
import "./event-list.js";
import "./state-table.js";
import { get } from "./api.js";
import { h } from "./dom.js";
import { bankLegend } from "./legend.js";
import { snapshotButton } from "./snapshot-button.js";
import { outcome, summary } from "./snapshots-screen.js";

/** @typedef {import("./app.js").App} App */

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
  #paused = h("p", { class: "paused", role: "status" }, "‖ Transfers are paused");
  #commands = h("div", { class: "commands", role: "group", "aria-label": "Commands" });
  #last = h("div", { class: "last", role: "status" });
  /** @type {App|null} */
  #app = null;
  /** @type {Text|null} */
  #pause = null;

  connectedCallback() {
    this.replaceChildren(
      h(
        "section",
        { class: "picture", "aria-label": "The bank" },
        h("div", { class: "stage" }, this.#stage, this.#table, this.#paused),
        bankLegend(),
      ),
      h("aside", { "aria-label": "Snapshot and events" }, this.#commands, this.#last, this.#events),
    );
    this.#stage.addEventListener("choose", (event) => {
      /** @type {App} */ (this.#app).chosen = /** @type {CustomEvent} */ (event).detail;
      this.update();
    });
  }

  /** @param {App} app */
  show(app) {
    this.#app = app;
    this.#stage.show(app.player);
    this.#commands.replaceChildren(
      snapshotButton(app),
      ...COMMANDS.map(([command, name, key]) =>
        h(
          "button",
          {
            type: "button",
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

  /** Shows the latest snapshot or, if there is none, a link to the first lesson. */
  render() {
    const app = /** @type {App} */ (this.#app);
    const { player, newest: last } = app;
    if (!last) {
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
      return;
    }
    const title = h("h2", {}, `Snapshot ${last.id}`);
    if (!player.following && Number(last.last) > player.seq) {
      this.#showResult(`${last.id} begun`, title, h("p", {}, "under way"));
    } else {
      const waits = last.status === "UNDECIDED" && app.may("cancel");
      this.#showResult(
        `${last.id} ${last.status} ${last.last} ${last.durationMicros}`,
        title,
        h("p", { class: outcome(last)[1] }, summary(last)),
        ...(waits ? [h("button", { type: "button", onclick: () => app.command("cancel") }, "Cancel")] : []),
        ...(last.status === "COMPLETE"
          ? [
              h("a", { href: "#space-time" }, "See its cut"),
              " · ",
              h("a", { href: "#compare" }, "Compare with a naive sum"),
            ]
          : []),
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
    const paused = app.player.json?.paused ?? false;
    this.#stage.chosen = app.chosen;
    this.#table.show(/** @type {import("./cut-state.js").CutState} */ (app.player.state));
    this.#paused.hidden = !paused;
    this.render();
    if (this.#pause) {
      this.#pause.data = paused ? "Resume transfers" : "Pause transfers";
    }
  }
}

customElements.define("bank-screen", BankScreen);
