/** Entry point: sets up the page's frame, keyboard shortcuts, screens and render loop. */

import "./actions-menu.js";
import "./conservation-bar.js";
import "./log-choice.js";
import "./timeline-bar.js";
import "./bank-screen.js";
import "./space-time-screen.js";
import "./snapshots-screen.js";
import "./compare-screen.js";
import "./learn-screen.js";
import { App } from "./app.js";
import { explain, takeKey } from "./api.js";
import { choose, help, typedDuring } from "./dialogs.js";
import { h, set, setText } from "./dom.js";
import { listed } from "./format.js";
import { offerChange } from "./fork.js";
import { copyLink, exports, openLink } from "./artefacts.js";
import { followAddress, navigate } from "./navigation.js";
import { exported } from "./site.js";

/**
 * @typedef {HTMLElement & {show(app: App): void, frame?(now: number): void, update?(): void, render?(): void,
 *     key?(key: string): boolean}} Screen `update` is called when the state has changed,
 *     and `render` when the snapshots have changed
 */

const SCREENS = [
  ["bank", "Bank"],
  ["space-time", "Space-time"],
  ["snapshots", "Snapshots"],
  ["compare", "Compare"],
  ["learn", "Learn"],
];

/** How often the snapshots are fetched, in milliseconds. */
const FETCH_INTERVAL = 600;

const app = new App();
const main = /** @type {HTMLElement} */ (document.getElementById("main"));
const offline = /** @type {HTMLElement} */ (document.getElementById("offline"));
const nav = /** @type {HTMLElement} */ (document.querySelector("nav"));
const choice = /** @type {import("./log-choice.js").LogChoice} */ (document.querySelector("log-choice"));
const bar = /** @type {import("./conservation-bar.js").ConservationBar} */ (document.querySelector("conservation-bar"));
const timeline = /** @type {import("./timeline-bar.js").TimelineBar} */ (document.querySelector("timeline-bar"));
const menu = /** @type {import("./actions-menu.js").ActionsMenu} */ (document.querySelector("actions-menu"));
/** @type {Map<string, Screen>} */
const screens = new Map();
let current = "";
let changed = true;
/** When the snapshots were last fetched; Infinity while they are being fetched. */
let fetchedAt = -Infinity;
/** Whether the open log's snapshots are known. */
let fetched = false;
/** Identifies the newest snapshot and the latest restore that the view has reached. */
let reached = "";
/** Identifies the snapshots that the screen was last rendered for. */
let rendered = "";

const tabs = SCREENS.map(([id, name], index) =>
  h("a", { href: `#${id}`, title: `${name} (${index + 1})` }, String(name)),
);
nav.append(...tabs);
tabs[0]?.addEventListener("click", (event) => {
  event.preventDefault();
  navigate(app, "bank");
});

/** @param {string} id */
function go(id) {
  const known = SCREENS.some(([one]) => one === id) ? id : exported ? "learn" : "bank";
  if (known !== current) {
    app.straight &&= current === ""; // A link may ask for a straight cut.
    current = known;
    if (!screens.has(known)) {
      screens.set(known, /** @type {Screen} */ (document.createElement(`${known}-screen`)));
    }
    const screen = /** @type {Screen} */ (screens.get(known));
    main.replaceChildren(screen);
    timeline.guide = null;
    screen.show(app);
    screen.render?.();
    changed = true;
    document.title = `${SCREENS.find(([one]) => one === known)?.[1]} · Cutline`;
  }
  tabs.forEach((tab, index) => set(tab, { "aria-current": SCREENS[index]?.[0] === known ? "page" : null }));
}

const screen = () => screens.get(current);

/** @param {string} command */
async function command(command) {
  if (!app.player.state) {
    return;
  }
  if (command === "naive" && current === "compare" && app.may(command)) {
    navigate(app, "bank"); // Compare shows only the naive sum that belongs to its snapshot.
  }
  if (command === "snapshot" || command === "naive") {
    app.command(command);
  } else if (command === "pause") {
    app.command(app.requests.paused ? "resume" : "pause");
  } else if (!app.may(command)) {
    app.command(command);
  } else {
    const typed = await (app.chosen === null ? typedDuring(app.present()) : app.present().then(() => []));
    const { state } = app.player;
    const down = command === "restart";
    // Commands run in order, so a restart may follow a kill that is still pending.
    const dying = new Set(down ? app.pending("kill").map(({ process }) => process) : []);
    const names = state.processes.filter((name) => state.down.has(name) === down || dying.has(name));
    // The only running branch isn't killed without asking, because the user may have meant another.
    const only = down && names.length === 1 ? names[0] : undefined;
    const chosen = app.chosen !== null && names.includes(app.chosen) ? app.chosen : only;
    if (names.length === 0) {
      app.notify(down ? "All branches are running." : "No branch is running.");
    } else if (chosen !== undefined) {
      app.command(command, chosen);
    } else {
      choose(down ? "Restart which branch?" : "Kill which branch?", names, (name) => app.command(command, name), typed);
    }
  }
}

const bare = () => void document.body.classList.toggle("bare");
document.body.append(h("button", { type: "button", class: "unbare", onclick: bare }, "Show everything"));

const table = () => void document.body.classList.toggle("tables");
const live = (/** @type {string} */ one) => () => app.may(one);

/** @type {import("./actions-menu.js").Action[]} */
const actions = [
  { key: "S", name: "Take a snapshot", group: "Bank", act: () => command("snapshot"), possible: live("snapshot") },
  {
    key: "N",
    name: "Add up the balances (naive)",
    group: "Bank",
    act: () => command("naive"),
    possible: live("naive"),
  },
  { key: "K", name: "Kill a branch", group: "Bank", act: () => command("kill"), possible: live("kill") },
  { key: "R", name: "Restart a branch", group: "Bank", act: () => command("restart"), possible: live("restart") },
  { key: "P", name: "Pause or resume transfers", group: "Bank", act: () => command("pause"), possible: live("pause") },
  { key: "Space", name: "Play or pause the view", group: "Playback", act: () => timeline.toggle() },
  { key: "→", name: "Step forward (also Page Down)", group: "Playback", act: () => timeline.step() },
  { key: "←", name: "Step back (also Page Up)", group: "Playback", act: () => timeline.back() },
  { key: "-", name: "Slower", group: "Playback", act: () => timeline.changeSpeed(-1) },
  { key: "+", name: "Faster", group: "Playback", act: () => timeline.changeSpeed(1) },
  { key: "End", name: "Back to now", group: "Playback", act: () => timeline.now() },
  ...SCREENS.map(([id, name], index) => ({
    key: String(index + 1),
    name: String(name),
    group: "View",
    act: () => navigate(app, String(id)),
  })),
  {
    key: "X",
    name: "Straighten the cut",
    group: "View",
    act: () => screen()?.key?.("x"),
    possible: () => current === "space-time",
  },
  { key: "Esc", name: "Deselect, or clear the snapshot", group: "View", act: () => current === "bank" && app.clear() },
  { key: "T", name: "Show as a table", group: "View", act: table },
  { key: "F", name: "Show only the picture", group: "View", act: bare },
  ...exports(app),
  { key: "L", name: "Copy a link to this view", group: "Export", act: () => copyLink(app) },
  {
    key: "?",
    name: "Keyboard shortcuts",
    group: "Help",
    act: () => help(actions.filter(({ key }) => key !== "").map(({ key, name }) => [key, name])),
  },
];
menu.actions = actions;
app.addEventListener("act", (event) => command(/** @type {CustomEvent} */ (event).detail));

/**
 * The key's name. A US keyboard's name replaces a character that isn't ASCII, such as “ы”, and a symbol on a number
 * key, such as AZERTY's “&”, unless that symbol is a shortcut.
 *
 * @param {KeyboardEvent} event
 */
function latin({ key, code, shiftKey }) {
  const usable = /^[ -~]*$/.test(key) && (shiftKey || /[-+]/.test(key) || !code.startsWith("Digit"));
  return usable ? key : code === "Slash" ? "?" : code.replace(/^(Key|Digit)/, "");
}

/** Whether a click, and not Tab, has put the focus where it is. Space then pauses, instead of repeating that click. */
let usesMouse = false;
document.addEventListener("pointerdown", () => (usesMouse = true));

document.addEventListener("keydown", (event) => {
  const target = /** @type {Element} */ (event.target);
  if (event.ctrlKey || event.metaKey || event.altKey || target.closest("dialog")) {
    return;
  }
  usesMouse &&= event.key !== "Tab";
  if (target.matches("select") && !usesMouse) {
    if (event.key === "Escape") {
      /** @type {HTMLElement} */ (target).blur();
    }
    return;
  }
  if (target.matches("input[type=range]") && /^(Arrow|Home)/.test(event.key)) {
    return;
  }
  const onButton = target.matches("[role=menuitem]") || (!usesMouse && target.matches("button, a, summary"));
  const pressed = latin(event);
  if (!event.repeat && screen()?.key?.(pressed)) {
    event.preventDefault();
    return;
  }
  const key =
    { " ": "SPACE", ArrowRight: "→", PageDown: "→", ArrowLeft: "←", PageUp: "←", "=": "+", Escape: "ESC" }[pressed] ??
    pressed.toUpperCase();
  const action = actions.find((one) => one.key.toUpperCase() === key);
  if (action && !(onButton && event.key === " ")) {
    event.preventDefault();
    if (!event.repeat || /^[-+←→]$/.test(key)) {
      action.act();
    }
  }
});

document.addEventListener("visibilitychange", () => app.player.show(!document.hidden));

main.addEventListener("seek", (event) => {
  app.player.pause();
  app.player.seek(/** @type {CustomEvent} */ (event).detail);
});
main.addEventListener("message", (event) => offerChange(app, /** @type {CustomEvent} */ (event).detail));

app.addEventListener("player", () => {
  const { player } = app;
  player.addEventListener("change", () => (changed = true));
  choice.show(app);
  timeline.show(player);
  screen()?.show(app);
  fetched = false;
  fetchedAt = -Infinity;
  changed = true;
});
app.addEventListener("logs", () => choice.show(app));
app.addEventListener("snapshots", () => {
  changed = true;
  screen()?.render?.();
});
app.addEventListener("snapshot", () => (fetchedAt = fetchedAt < Infinity ? -Infinity : fetchedAt));
app.addEventListener("notice", () => (changed = true));
app.addEventListener("online", (event) => {
  const { online, reason } = /** @type {CustomEvent} */ (event).detail;
  choice.offline = !online;
  offline.hidden = online;
  setText(offline, reason);
});
app.addEventListener("guide", (event) => (timeline.guide = /** @type {CustomEvent} */ (event).detail));

const waiting = /** @type {HTMLElement} */ (document.querySelector(".waiting"));
const cancel = /** @type {HTMLElement} */ (waiting.lastElementChild);
cancel.onclick = () => app.command("cancel");

// A command may change what is under the pointer, so the second click of a double-click would act on something that
// the user hasn't seen.
document.addEventListener(
  "click",
  (event) => {
    const button = /** @type {Element} */ (event.target).closest("[data-command], dialog button");
    if (button && (event.detail > 1 || button.ariaDisabled === "true")) {
      event.stopPropagation();
      event.preventDefault();
    }
  },
  { capture: true },
);

/** Marks the buttons whose commands are pending. A button that is really disabled would lose the keyboard's focus. */
function showPending() {
  for (const button of document.querySelectorAll("[data-command]")) {
    button.ariaDisabled = String(app.pending(String(button.getAttribute("data-command"))).length > 0);
  }
}

/** Says what the bank is waiting for. This is about the bank as it is now, even if the screen shows its past. */
function showWait() {
  const { player, restarting, requests } = app;
  const { id, waitingFor = [] } = app.snapshots.at(-1) ?? {};
  const [name, awaited] =
    requests.awaited.length > 0 ? ["The snapshot", requests.awaited] : [`Snapshot ${id}`, waitingFor];
  const sentences = [
    awaited.length > 0 && `${name} is waiting for ${listed(awaited)}.`,
    restarting.length > 0 && `Restarting ${listed(restarting)}…`,
    // The log doesn't say when the pause started, so it may not apply to the past.
    requests.paused && (player.following || player.atEnd) && "Transfers are paused.",
  ].filter(Boolean);
  waiting.hidden = player.mode !== "live" || sentences.length === 0;
  cancel.hidden = !app.may("cancel") || awaited.length === 0;
  setText(/** @type {HTMLElement} */ (waiting.firstElementChild), sentences.join(" "));
}

let before = performance.now();
/** @param {number} now */
function frame(now) {
  const millis = Math.max(0, now - before);
  before = now;
  app.player.tick(millis);
  if (changed && app.player.state) {
    changed = false;
    app.endDecided();
    const { newest, restoredAt } = app.player.state;
    if (reached !== `${newest?.id} ${restoredAt}`) {
      reached = `${newest?.id} ${restoredAt}`;
      fetched &&= app.snapshots.some(({ id }) => id === newest?.id);
      app.unpinAfterRestore();
      if (app.player.mode === "live") {
        app.naive = null; // It would look like part of the new snapshot, or like a sum of the restored bank.
      }
    }
    if (rendered !== `${app.snapshot?.id} ${app.newest?.id}`) {
      rendered = `${app.snapshot?.id} ${app.newest?.id}`;
      screen()?.render?.();
    }
    bar.show(app);
    showWait();
    timeline.update();
    choice.update();
    screen()?.update?.();
    showPending();
  }
  if (now - fetchedAt > FETCH_INTERVAL && (!fetched || app.player.mode === "live")) {
    fetchedAt = Infinity;
    app.refreshSnapshots().then((done) => {
      fetched ||= done;
      fetchedAt = before;
    });
  }
  if (app.player.state) {
    screen()?.frame?.(now);
  }
  requestAnimationFrame(frame);
}

try {
  await takeKey();
  await app.refreshLogs();
  await openLink(app);
  followAddress(app, go);
  requestAnimationFrame((now) => {
    before = now;
    frame(now);
  });
  const fromTheStart = app.player.mode === "replay" && !new URLSearchParams(location.search).has("t");
  if (fromTheStart && !matchMedia("(prefers-reduced-motion: reduce)").matches) {
    app.player.play();
  }
} catch (error) {
  document.body.classList.add("closed");
  main.replaceChildren(h("p", { class: "empty", role: "alert" }, explain(error)));
}
