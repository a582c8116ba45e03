/** The Snapshots screen: what each of the latest snapshots found, and where its time went. */

import { h, setChild, setText } from "./dom.js";
import { counted, dollars, duration } from "./format.js";
import { gantt } from "./gantt.js";
import { nothingYet } from "./snapshot-button.js";
import { strip } from "./snapshot-strip.js";
import { rows, table } from "./state-table.js";
import { details, verdict } from "./verdict.js";

/**
 * @typedef {import("./app.js").App} App
 * @typedef {import("./types.js").Snapshot} Snapshot
 */

/** The snapshot's result, or what it is waiting for, in one line. @param {Snapshot} snapshot */
function summary(snapshot) {
  const { sign, words } = verdict(snapshot);
  const { total, balanceTotal, inFlightTotal } = snapshot;
  const sum =
    total === null ? "" : `${dollars(balanceTotal)} + ${dollars(inFlightTotal)} in flight = ${dollars(total)}, `;
  return [`${sign} ${sum}${words}`, details(snapshot)].filter(Boolean).join(" · ");
}

class SnapshotsScreen extends HTMLElement {
  #strip = strip("strip", "Snapshots, newest last", (id) => this.#app?.pin(id));
  #follow = h("button", { type: "button", "aria-pressed": "true" }, "Follow the newest");
  #title = h("h2");
  #outcome = h("p", { class: "verdict" });
  #restore = h("button", { type: "button", "data-command": "restore" }, "Restore this snapshot");
  #gantt = gantt();
  #balances = h("tbody");
  #channels = h("tbody");
  #json = h("pre", { tabindex: 0, "aria-label": "The snapshot as JSON" });
  #raw = h("details", { class: "raw" }, h("summary", {}, "JSON"), this.#json);
  #none = h("div");
  #detail = h("div", { class: "detail" });
  /** @type {App|null} */
  #app = null;

  constructor() {
    super();
    this.#detail.append(
      h(
        "div",
        { class: "story" },
        h("div", { class: "titles" }, this.#title, this.#outcome, this.#restore),
        this.#gantt,
      ),
      h(
        "div",
        { class: "figures" },
        table("Recorded balances", ["branch", "balance"], this.#balances),
        table("In flight", ["from", "to", "amounts", "sum"], this.#channels),
        this.#raw,
      ),
    );
    this.#follow.addEventListener("click", () =>
      this.#app?.pin(this.#app.pinned === null ? (this.#app.newest?.id ?? null) : null),
    );
  }

  connectedCallback() {
    this.replaceChildren(h("div", { class: "head" }, this.#strip, this.#follow), this.#none, this.#detail);
  }

  /** @param {App} app */
  show(app) {
    this.#app = app;
    this.#none.hidden = true;
    this.#detail.hidden = true;
  }

  render() {
    const app = /** @type {App} */ (this.#app);
    const { snapshots, pinned, newest } = app;
    const current = newest ?? snapshots[0];
    this.#follow.setAttribute("aria-pressed", String(pinned === null));
    setChild(this.#none, nothingYet(app));
    this.#none.hidden = current !== undefined;
    this.#detail.hidden = current === undefined;
    this.#follow.hidden = current === undefined;
    const longest = Math.max(1, ...snapshots.map((one) => one.durationMicros ?? 0));
    this.#strip.show(snapshots, current ?? null, (one) => {
      const { sign, tone, words } = verdict(one);
      const bar = h("i", { "aria-hidden": true });
      bar.style.height = `${8 + (40 * (one.durationMicros ?? longest)) / longest}px`;
      return {
        tone,
        words: one.status === "UNDECIDED" ? words : `${words}, ${duration(one.durationMicros)}`,
        picture: [bar, h("span", { class: "sign" }, sign)],
      };
    });
    if (current) {
      this.#describe(current);
    }
  }

  /** @param {Snapshot} snapshot */
  #describe(snapshot) {
    setText(this.#title, `Snapshot ${snapshot.id}`);
    this.#outcome.className = `verdict ${verdict(snapshot).tone}`;
    setText(this.#outcome, summary(snapshot));
    this.#restore.hidden = snapshot.status !== "COMPLETE" || !this.#app?.may("restore");
    this.#restore.onclick = () => this.#app?.command("restore", null, snapshot.id);
    this.#gantt.show(snapshot);
    rows(
      this.#balances,
      Object.entries(snapshot.balances).map(([name, balance]) => [name, dollars(balance)]),
    );
    rows(
      this.#channels,
      snapshot.channels.map(({ from, to, amounts }) => [
        from,
        to,
        amounts.length <= 6 ? amounts.map((amount) => dollars(amount)).join(" + ") : counted(amounts.length, "message"),
        dollars(amounts.reduce((sum, amount) => sum + amount, 0)),
      ]),
    );
    setText(this.#json, JSON.stringify(snapshot, null, 1));
  }
}

customElements.define("snapshots-screen", SnapshotsScreen);
