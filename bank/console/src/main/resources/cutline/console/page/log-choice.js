/** Shows the open log's mode and title, and a button that returns to the log with which the page began. */

import { h, setText } from "./dom.js";
import { whole } from "./format.js";
import { navigate } from "./navigation.js";

/** @typedef {import("./app.js").App} App */

export class LogChoice extends HTMLElement {
  #mode = h("span", { class: "mode" });
  #title = h("span", { class: "title" });
  #home = h("button", {
    type: "button",
    onclick: () => (this.#app?.lesson ? navigate(this.#app, "bank") : this.#app?.open("main")),
  });
  /** @type {App|null} */
  #app = null;
  #offline = false;

  connectedCallback() {
    this.replaceChildren(this.#mode, this.#title, this.#home);
  }

  /** @param {App} app */
  show(app) {
    this.#app = app;
    const { player, logs } = app;
    this.dataset.log = player.log;
    this.#home.hidden = player.log === "main";
    setText(this.#home, `‹ ${logs[0]?.mode === "live" ? "The bank" : logs[0]?.title}`);
    this.update();
  }

  /** Whether the server has stopped answering. @param {boolean} offline */
  set offline(offline) {
    this.#offline = offline;
    this.update();
  }

  update() {
    if (!this.#app) {
      return;
    }
    const { mode, following, slow, lag, json, brokenOff } = this.#app.player;
    const playing = slow ? "slow motion" : mode === "live" && !following ? "past" : mode;
    const shown = brokenOff ? "ended" : this.#offline ? "offline" : playing;
    setText(this.#mode, shown.toUpperCase());
    setText(this.#title, slow ? `${whole(Math.round(lag / 1_000_000))} s behind` : (json?.title ?? ""));
    this.#mode.dataset.mode = shown;
  }
}

customElements.define("log-choice", LogChoice);
