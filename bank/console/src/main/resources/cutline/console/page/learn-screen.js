/** The Learn screen: lessons are short runs that stop for explanations and for questions about what happens next. */

import "./bank-stage.js";
import "./run-strip.js";
import "./space-time.js";
import { explain, get } from "./api.js";
import { h, setText } from "./dom.js";
import { counted } from "./format.js";
import { fork, mayFork } from "./fork.js";
import { bankLegend } from "./legend.js";
import { question } from "./question.js";

/**
 * @typedef {import("./app.js").App} App
 * @typedef {import("./types.js").LessonInfo} LessonInfo
 * @typedef {import("./types.js").Caption} Caption
 * @typedef {import("./types.js").Run} Run
 * @typedef {{after: number, captions: Caption[]}} Step the captions shown after an event
 */

/** The local storage entry with the ids of completed lessons. */
const DONE = "cutline-lessons-done";
/** How many seeds the button for other delays tries, one after another. */
const SEEDS = 5;
const calm = matchMedia("(prefers-reduced-motion: reduce)");

class LearnScreen extends HTMLElement {
  #stage = /** @type {import("./bank-stage.js").BankStage} */ (h(/** @type {any} */ ("bank-stage")));
  #diagram = /** @type {import("./space-time.js").SpaceTime} */ (
    h(/** @type {any} */ ("space-time"), { class: "veil" })
  );
  #strip = /** @type {import("./run-strip.js").RunStrip} */ (h(/** @type {any} */ ("run-strip"), { class: "veil" }));
  #overview = h("div", { class: "overview" }, h("p", { class: "empty" }, "Loading lessons…"));
  #title = h("h2");
  #place = h("span", { class: "place" });
  #caption = h("div", { class: "caption", "aria-live": "polite" });
  #next = h("button", { type: "button", class: "next", onclick: () => this.#go(1) });
  #back = h("button", { type: "button", onclick: () => this.#go(-1) }, "Back");
  #straight = h(
    "button",
    { type: "button", onclick: () => this.#straighten(!this.#app?.straight) },
    "Straighten the cut",
    h("kbd", { "aria-hidden": true }, "X"),
  );
  #whatIf = h("div", { class: "what-if" });
  /** The whole lesson on a page, for printing. */
  #handout = h("div", { class: "handout" });
  #lesson = h("div", { class: "lesson", hidden: true });
  /** @type {App|null} */
  #app = null;
  /** @type {LessonInfo[]} */
  #lessons = [];
  /** @type {string|null} the id of the open lesson */
  #id = null;
  /** @type {Run|undefined} */
  #run;
  /** @type {Step[]} */
  #steps = [];
  /** @type {Map<Caption, number>} */
  #answers = new Map();
  /** @type {import("./player.js").Player|undefined} the answers belong to it, and last while other screens show it */
  #player;
  /** The step whose captions are shown, or -1 if no captions are shown. */
  #shownStep = -1;
  /** @type {import("./types.js").Diagram|null} */
  #drawn = null;
  /** @type {string|null|undefined} the snapshot that the diagram highlights; undefined until it is drawn */
  #cut;

  constructor() {
    super();
    const home = h(
      "button",
      { type: "button", class: "quiet", onclick: () => this.#app?.open("main") },
      "‹ All lessons",
    );
    this.#lesson.append(
      h(
        "div",
        { class: "text" },
        h("div", { class: "head" }, home, this.#place),
        this.#title,
        this.#caption,
        h("div", { class: "steps" }, this.#back, this.#next),
      ),
      h(
        "div",
        { class: "pictures" },
        h("div", { class: "stage" }, this.#stage),
        bankLegend(),
        this.#diagram,
        this.#strip,
      ),
      this.#handout,
    );
  }

  connectedCallback() {
    this.replaceChildren(this.#overview, this.#lesson);
  }

  /** @param {App} app */
  async show(app) {
    this.#app = app;
    const { player } = app;
    this.#id = app.lesson;
    this.#run = app.runs.get(player.log);
    if (player !== this.#player) {
      this.#player = player;
      this.#answers.clear();
    }
    this.#overview.hidden = this.#id !== null;
    this.#lesson.hidden = this.#id === null || !this.#run;
    if (this.#id !== null && !this.#run) {
      // Another page ran this simulation. Run it again here to get its captions.
      await app.simulate({ log: player.log }, player.seq);
    } else if (this.#run) {
      this.#begin(this.#run);
    }
    try {
      this.#lessons = this.#lessons.length > 0 ? this.#lessons : await get("/api/lessons");
      this.#list();
    } catch (error) {
      this.#overview.replaceChildren(h("p", { class: "empty" }, explain(error)));
    }
  }

  #list() {
    const done = finished();
    const card = (/** @type {LessonInfo} */ lesson) =>
      h(
        "li",
        {},
        h(
          "button",
          { type: "button", class: "card", onclick: () => this.#start(lesson.id) },
          h("span", { class: "number" }, String(this.#lessons.indexOf(lesson) + 1)),
          h("span", { class: "name" }, lesson.title),
          h("span", { class: "about" }, done.includes(lesson.id) ? "✓ done" : counted(lesson.questions, "question")),
        ),
      );
    const part = (/** @type {string} */ name, /** @type {string} */ title, /** @type {string} */ about) =>
      h(
        "section",
        {},
        h("h2", {}, title),
        h("p", {}, about),
        h("ol", { class: "cards" }, ...this.#lessons.filter((one) => one.part === name).map(card)),
      );
    this.#overview.replaceChildren(
      part(
        "basics",
        "How a snapshot works",
        "How much money does a bank have, while its branches keep paying each other? Step through short runs, and predict what happens next.",
      ),
      part(
        "bugs",
        "What goes wrong without a rule",
        "In each of these, a rule is broken. Predict what the snapshot gets wrong.",
      ),
    );
  }

  /** @param {string} id */
  async #start(id) {
    const app = /** @type {App} */ (this.#app);
    try {
      await app.simulate({ lesson: id });
    } catch (error) {
      app.notify(explain(error), "bad");
    }
  }

  /** @param {Run} run */
  #begin(run) {
    const app = /** @type {App} */ (this.#app);
    this.#steps = steps(run);
    this.#shownStep = -1;
    this.#drawn = null;
    setText(this.#title, run.title);
    app.dispatchEvent(
      new CustomEvent("guide", {
        detail: { place: () => this.#position, next: () => this.#go(1), back: () => this.#go(-1) },
      }),
    );
    const texts = this.#steps.flatMap(({ captions }) => captions);
    this.#handout.replaceChildren(
      ...texts.map(({ say, ask, answers = [] }) =>
        h("p", {}, say ?? ask, ...answers.map((one) => h("span", {}, ` ☐ ${one}`))),
      ),
      h(
        "small",
        {},
        texts
          .map(({ answers = [], right = 0, because }) => because && `${answers[right]}: ${because}`)
          .filter(Boolean)
          .join(" "),
      ),
    );
    this.#draw(run);
  }

  /** The step that corresponds to the current position in the log. */
  get #at() {
    const seq = this.#app?.player.seq ?? 0;
    return this.#steps.findLastIndex((one) => one.after <= seq);
  }

  get #position() {
    return `step ${this.#at + 1} of ${this.#steps.length}`;
  }

  /** The question that is waiting for an answer, if any. */
  get #open() {
    return this.#steps[this.#at]?.captions.find((one) => one.ask && !this.#answers.has(one));
  }

  /** @param {string} key */
  key(key) {
    if (this.#lesson.hidden) {
      return false;
    }
    if (/^\d$/.test(key)) {
      // Digits never switch screens here, or an answer that comes too early or too late would leave the lesson.
      if (this.#open?.answers?.[Number(key) - 1] !== undefined) {
        this.#answer(Number(key) - 1);
      }
    } else if (key.toLowerCase() === "x" && this.#straight.offsetParent) {
      this.#straight.click();
    } else {
      return false;
    }
    return true;
  }

  update() {
    const { player, pictured } = /** @type {App} */ (this.#app);
    if (player.state && !this.#lesson.hidden) {
      this.#stage.show(player.state, pictured);
      // Both pictures show the same snapshot.
      const cut = pictured?.id ?? this.#drawn?.cuts[0]?.snapshot ?? null;
      if (this.#drawn && cut !== this.#cut) {
        this.#cut = cut;
        this.#diagram.show(player.state.processes, this.#drawn, cut, guilty(this.#run));
      }
    }
  }

  frame() {
    const player = this.#app?.player;
    if (!player || this.#lesson.hidden) {
      return;
    }
    this.#stage.frame();
    this.#diagram.cursor(player.seq);
    this.#strip.cursor(player.clock);
    const at = this.#at;
    if (at !== this.#shownStep) {
      this.#shownStep = at;
      this.#showStep();
    }
    this.#caption.classList.toggle("past", player.playing);
    setText(this.#next, this.#open ? "Show the answer" : at < this.#steps.length - 1 ? "Next" : "Next lesson");
  }

  /** @param {number} by */
  async #go(by) {
    const { player } = /** @type {App} */ (this.#app);
    const to = this.#steps[this.#at + by];
    if (by > 0 && !player.playing && this.#open) {
      this.#answer(-1);
    } else if (!to) {
      if (by > 0) {
        const next = this.#lessons[this.#lessons.findIndex((one) => one.id === this.#id) + 1];
        await (next ? this.#start(next.id) : this.#app?.open("main"));
      }
    } else if (by > 0 && !player.playing && !calm.matches) {
      await player.play(to.after);
    } else {
      player.pause();
      await player.seek(to.after);
    }
  }

  /** @param {number} index */
  #answer(index) {
    this.#answers.set(/** @type {Caption} */ (this.#open), index);
    this.#showStep();
    this.#next.focus({ preventScroll: true });
  }

  #showStep() {
    const app = /** @type {App} */ (this.#app);
    const at = this.#at;
    const last = at === this.#steps.length - 1;
    const asked = (this.#run?.captions ?? []).filter(
      ({ read, after }) => read && after <= Number(this.#steps[at]?.after),
    );
    app.naive = asked.length > 0 ? Object.fromEntries(asked.map(({ read, balance }) => [read, balance])) : null;
    this.#stage.said = app.naive;
    this.#showAnswers(asked);
    app.player.dispatchEvent(new CustomEvent("change"));
    app.dispatchEvent(new CustomEvent("step"));
    setText(this.#place, this.#position);
    this.#caption.replaceChildren(
      ...(this.#steps[at]?.captions ?? []).map((caption) =>
        caption.ask
          ? question(caption, this.#answers.get(caption), (answer) => this.#answer(answer))
          : h("p", {}, caption.say),
      ),
      ...(last
        ? [...guilty(this.#run).map(({ sentence }) => h("p", { class: "violation" }, `✗ ${sentence}`)), this.#whatIf]
        : []),
    );
    const because = this.#caption.querySelector(".because");
    if (because) {
      because.scrollIntoView({ block: "nearest" });
    } else {
      /** @type {HTMLElement} */ (this.parentElement).scrollTop = 0;
      this.#caption.scrollIntoView({ block: "nearest" });
    }
    this.#back.disabled = at === 0;
    if (last) {
      this.#offerWhatIf();
    }
    if (this.#drawn) {
      this.#straighten(app.straight && last && this.#diagram.isWhole);
    }
    if (last && !this.#run?.changed && this.#run?.captions.every((one) => !one.ask || this.#answers.has(one))) {
      localStorage.setItem(DONE, [...new Set([...finished(), this.#id])].join(" "));
      this.#list();
    }
  }

  /** Draws the answers so far, and what has happened to the money since. @param {Caption[]} asked */
  #showAnswers(asked) {
    const events = this.#drawn?.events ?? [];
    const time = (/** @type {number} */ seq) => events[Math.min(seq, events.length) - 1]?.at ?? 0;
    this.#strip.show({
      processes: this.#app?.player.state?.processes ?? [],
      events,
      dropped: this.#run?.lost,
      begin: -500,
      end: time(Infinity) + 500,
      readings: asked.map(({ read, after, balance }) => ({
        process: String(read),
        at: (time(after) + time(after + 1)) / 2,
        balance: Number(balance),
        before: ({ seq }) => seq <= after,
      })),
    });
  }

  #offerWhatIf() {
    const app = /** @type {App} */ (this.#app);
    const seed = ((app.logs.find((one) => one.id === app.player.log)?.seed ?? 0) % SEEDS) + 1;
    const button = (/** @type {string} */ text, /** @type {() => void} */ act) =>
      h("button", { type: "button", onclick: act }, text);
    const hasCut = Boolean(this.#drawn?.cuts.length);
    this.#whatIf.replaceChildren(
      ...(this.#drawn && this.#diagram.isWhole ? [this.#straight] : []),
      ...(hasCut ? [button("Other delays", () => fork(app, { lesson: this.#id, seed }))] : []),
      ...(this.#run?.changed ? [button("Original run", () => this.#start(String(this.#id)))] : []),
      hasCut && mayFork(app) ? h("p", {}, "What if a message was lost or late? Click it.") : "",
    );
  }

  /** @param {Run} run */
  async #draw(run) {
    const app = /** @type {App} */ (this.#app);
    const { player } = app;
    const diagram = await this.#fetch(null);
    if (app.player !== player) {
      return;
    }
    this.#drawn = diagram;
    this.#lesson.classList.toggle(
      "naive",
      run.captions.some(({ read }) => read),
    );
    this.#lesson.classList.toggle("plain", diagram.cuts.length === 0);
    this.#cut = undefined;
    this.update();
    this.#shownStep = -1;
  }

  /** @param {string|null} straight @returns {Promise<import("./types.js").Diagram>} */
  #fetch(straight) {
    return get("/api/diagram", { log: this.#run?.log, straight });
  }

  /** @param {boolean} straight */
  #straighten(straight) {
    /** @type {App} */ (this.#app).straight = straight;
    this.#diagram.straighten(straight, (snapshot) => this.#fetch(snapshot));
  }
}

/** Returns at most one violation, preferably a violation with a message that the diagram can highlight. @param {Run|undefined} run */
function guilty(run) {
  const all = run?.violations ?? [];
  const one = all.find(({ message }) => message) ?? all.at(-1);
  return one ? [one] : [];
}

/** Groups captions for the same event into one step, and moves the last caption to the end of the log. @param {Run} run @returns {Step[]} */
function steps({ captions, last }) {
  const all = captions.filter(({ read }) => !read);
  /** @type {Step[]} */
  const found = [];
  all.forEach((caption, index) => {
    const after = index === all.length - 1 ? last : caption.after;
    const before = found.at(-1);
    if (before?.after === after) {
      before.captions.push(caption);
    } else {
      found.push({ after, captions: [caption] });
    }
  });
  return found;
}

/** @returns {string[]} */
function finished() {
  return (localStorage.getItem(DONE) ?? "").split(" ").filter(Boolean);
}

customElements.define("learn-screen", LearnScreen);
