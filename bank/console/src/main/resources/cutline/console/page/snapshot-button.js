/** The button that takes a snapshot, and the hint that screens show before the first snapshot. */

import { h } from "./dom.js";

/** @typedef {import("./app.js").App} App */

/** @param {App} app */
export function snapshotButton(app) {
  return h(
    "button",
    {
      type: "button",
      class: "first",
      "data-command": "snapshot",
      disabled: !app.may("snapshot"),
      onclick: () => app.command("snapshot"),
    },
    "Take a snapshot",
    h("kbd", { "aria-hidden": true }, "S"),
  );
}

/** Returns the hint that a screen shows while there is no snapshot. @param {App} app */
export function nothingYet(app) {
  return app.hasSnapshots && !app.player.state?.newest
    ? h("div", { class: "empty" }, h("p", {}, "No snapshots yet."), app.may("snapshot") && snapshotButton(app))
    : h("p", { class: "empty" }, "Loading…");
}
