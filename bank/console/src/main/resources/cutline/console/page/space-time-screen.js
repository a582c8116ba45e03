/** The Space-time screen: the diagram around a cut, with a button that straightens the cut. */

import "./space-time.js";
import { explain, get } from "./api.js";
import { h, setText } from "./dom.js";
import { dollars } from "./format.js";
import { caughtRows } from "./receipt.js";
import { Recording } from "./recording.js";
import { snapshotButton } from "./snapshot-button.js";
import { details, verdict } from "./verdict.js";

/**
 * @typedef {import("./app.js").App} App
 * @typedef {import("./space-time.js").SpaceTime} SpaceTime
 * @typedef {import("./types.js").Snapshot} Snapshot
 */

class SpaceTimeScreen extends HTMLElement {
  #diagram = /** @type {SpaceTime} */ (h(/** @type {any} */ ("space-time")));
  #choice = h("select", { "aria-label": "Cut" });
  #straight = h(
    "button",
    { type: "button", class: "primary", "aria-pressed": "false" },
    "Straighten the cut",
    h("kbd", { "aria-hidden": true }, "X"),
  );
  #verdict = h("p", { class: "verdict", "aria-live": "polite" });
  /** Lists the caught amounts, because their arrows may be far from the cut. */
  #caught = h("ol", { class: "caught", "aria-label": "Caught on channels" });
  /** @type {App|null} */
  #app = null;
  /** Identifies the log and the snapshot that are drawn. */
  #shown = "";
  /** @type {[number, number]} */
  #range = [1, 0];
  /** @type {Snapshot|undefined} the snapshot whose cut is drawn */
  #drawn;

  connectedCallback() {
    this.replaceChildren(
      h(
        "div",
        { class: "tools" },
        this.#choice,
        this.#straight,
        h(
          "div",
          { class: "zoom", role: "group", "aria-label": "Zoom" },
          h(
            "button",
            { type: "button", "aria-label": "Zoom out", title: "Zoom out", onclick: () => this.#diagram.zoom(1 / 1.4) },
            "−",
          ),
          h(
            "button",
            { type: "button", "aria-label": "Zoom in", title: "Zoom in", onclick: () => this.#diagram.zoom(1.4) },
            "+",
          ),
        ),
      ),
      this.#verdict,
      this.#caught,
      this.#diagram,
    );
  }

  constructor() {
    super();
    this.#choice.addEventListener("change", () => this.#app?.pin(this.#choice.value));
    this.#straight.addEventListener("click", () => {
      if (this.#app) {
        this.#app.straight = !this.#app.straight;
        this.#straighten();
      }
    });
  }

  /** @param {App} app */
  show(app) {
    this.#app = app;
    this.#shown = "";
  }

  /** @param {string} key */
  key(key) {
    if (key.toLowerCase() === "x") {
      this.#straight.click();
      return true;
    }
    return false;
  }

  frame() {
    const player = /** @type {App} */ (this.#app).player;
    const [from, to] = this.#range;
    this.#diagram.cursor(player.following || player.seq >= to || player.seq < from ? Infinity : player.seq);
  }

  /** Called when the snapshots have changed or a different snapshot has been chosen. */
  async render() {
    const app = /** @type {App} */ (this.#app);
    const { player, snapshot } = app;
    this.#offer(
      app.snapshots.map((one) => String(one.id)),
      snapshot,
    );
    if (!app.hasSnapshots) {
      return;
    }
    const name = `${player.log} ${snapshot?.id} ${snapshot?.status} ${snapshot?.last}`;
    const isNew = name !== this.#shown;
    if (snapshot && !isNew) {
      return;
    }
    this.#shown = name;
    try {
      const { log } = player;
      const diagram = await get("/api/diagram", { log, around: snapshot?.id });
      if (name !== this.#shown) {
        return;
      }
      this.#drawn = snapshot;
      this.#range = [diagram.from, diagram.to];
      this.#diagram.continues = diagram.to < player.last;
      this.#diagram.show(player.state?.processes ?? [], diagram, snapshot?.id ?? null, app.runs.get(log)?.violations);
      if (isNew) {
        this.#diagram.center();
      }
      this.#judge(diagram, snapshot);
      this.#straighten();
    } catch (error) {
      this.#fail(error);
    }
  }

  async #straighten() {
    const { player, straight } = /** @type {App} */ (this.#app);
    this.#straight.disabled = !this.#diagram.isWhole;
    this.#straight.setAttribute("aria-pressed", String(straight && this.#diagram.isWhole));
    try {
      const fetch = (/** @type {string|null} */ id) =>
        get("/api/diagram", { log: player.log, around: id, straight: id });
      const diagram = await this.#diagram.straighten(straight, fetch);
      if (diagram) {
        this.#judge(diagram, this.#drawn);
      }
    } catch (error) {
      this.#fail(error);
    }
  }

  /** @param {unknown} error */
  #fail(error) {
    this.#shown = "";
    setText(this.#verdict, explain(error));
  }

  /** @param {string[]} ids @param {Snapshot|undefined} chosen */
  #offer(ids, chosen) {
    if ([...this.#choice.options].map((one) => one.value).join() !== ids.join()) {
      this.#choice.replaceChildren(...ids.map((id) => h("option", { value: id }, `Cut of ${id}`)));
    }
    this.#choice.value = String(chosen?.id ?? "");
    this.#choice.disabled = ids.length === 0;
  }

  /** @param {import("./types.js").Diagram} diagram @param {Snapshot|undefined} chosen */
  #judge(diagram, chosen) {
    const cut = diagram.cuts.find((one) => one.snapshot === chosen?.id);
    this.#verdict.className = "verdict";
    this.#caught.replaceChildren(...(chosen && cut ? caughtRows(Recording.of(chosen).caught) : []));
    if (!chosen || !cut) {
      const app = /** @type {App} */ (this.#app);
      const why =
        chosen && diagram.events.length === 0
          ? "Too much happened during this snapshot to draw its cut. "
          : "No cut yet: every snapshot draws one. ";
      this.#verdict.replaceChildren(why, app.may("snapshot") ? snapshotButton(app) : "");
      return;
    }
    const { sign, tone, words } = verdict(chosen);
    const wrong = cut.violations[0]?.sentence ?? diagram.straight?.because;
    const why = diagram.straight
      ? "Every arrow still points forward in time, so the cut could have been a single moment. "
      : "";
    const sum = `${dollars(chosen.balanceTotal)} recorded + ${dollars(chosen.inFlightTotal)} in flight = ${dollars(chosen.total)}`;
    const result = `${sign} ${why}${chosen.total === null ? "" : `${sum}, `}${words}`;
    this.#verdict.className = `verdict ${wrong ? "bad" : tone}`;
    setText(
      this.#verdict,
      wrong
        ? `✗ ${wrong}`
        : [result, (chosen.total === null || chosen.lacksEvents) && details(chosen)].filter(Boolean).join(" · "),
    );
  }
}

customElements.define("space-time-screen", SpaceTimeScreen);
