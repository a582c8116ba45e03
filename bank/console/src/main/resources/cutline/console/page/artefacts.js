/** Exports and links: the picture on the screen, logs for other programs, and links to the current view. */

import { address, withKey } from "./api.js";
import { h, s, set } from "./dom.js";
import { CHANGES } from "./fork.js";
import { exported } from "./site.js";

/** @typedef {import("./app.js").App} App */

/** The elements that belong to a picture. */
const PICTURES =
  "bank-stage, space-time, run-strip.veil, snapshot-gantt, .panels section, .titles > :not(button), :is(.picture, .pictures) > .legend";
/** The styles that a picture needs, because an SVG file has no style sheet. */
const STYLES =
  "fill stroke stroke-width stroke-dasharray stroke-linecap opacity font-family font-size font-weight text-anchor".split(
    " ",
  );

/** @param {App} app @returns {import("./actions-menu.js").Action[]} */
export function exports(app) {
  const save = (/** @type {string} */ format) => () =>
    download(withKey("/api/export", { log: app.player.log, format }), `cutline-${app.player.log}.${format}`);
  return [
    { key: "", name: "This picture as SVG", group: "Export", act: picture, possible: () => pictures().length > 0 },
    { key: "", name: "Event log (NDJSON)", group: "Export", act: save("ndjson"), possible: () => !exported },
    { key: "", name: "ShiViz log", group: "Export", act: save("shiviz"), possible: () => !exported },
  ];
}

function pictures() {
  return [...document.querySelectorAll(PICTURES)].filter((one) => one.checkVisibility({ visibilityProperty: true }));
}

/** Saves the picture exactly as it is on the screen. */
function picture() {
  const shown = pictures();
  const zoom = document.body.currentCSSZoom ?? 1;
  const place = (/** @type {Element|Range} */ one) => {
    const { x, y, width, height } = one.getBoundingClientRect();
    return { x: x / zoom, y: y / zoom, width: width / zoom, height: height / zoom };
  };
  const boxes = shown.map(place);
  const [x, y] = [Math.min(...boxes.map((one) => one.x)), Math.min(...boxes.map((one) => one.y))];
  const [width, height] = [
    Math.max(...boxes.map((one) => one.x + one.width)) - x,
    Math.max(...boxes.map((one) => one.y + one.height)) - y,
  ];
  const all = s("svg", { xmlns: "http://www.w3.org/2000/svg", width, height, viewBox: `${x} ${y} ${width} ${height}` });
  all.append(s("rect", { x, y, width, height, fill: getComputedStyle(document.body).backgroundColor }));
  for (const one of shown.flatMap((each) => [each, ...each.querySelectorAll(":not(svg *)")])) {
    if (!one.checkVisibility({ visibilityProperty: true })) {
      continue;
    }
    if (one instanceof HTMLCanvasElement) {
      // Only the saved file may load this image, because the page's security policy forbids data URLs.
      all.append(s("image", { ...place(one), "data-href": one.toDataURL() }));
    } else if (one instanceof SVGElement) {
      // The parent clips what has been scrolled out of sight, and its veil covers what lies ahead.
      const parent = /** @type {Element} */ (one.parentElement);
      const frame = place(parent);
      frame.width = Math.min(frame.width, parseFloat(getComputedStyle(parent, "::after").left) || Infinity);
      const inside = place(one);
      all.append(s("svg", frame, set(styled(one), { x: inside.x - frame.x, y: inside.y - frame.y })));
    } else if (one.childElementCount === 0 && one.textContent) {
      for (const line of lines(one)) {
        const { x, y, height } = place(line);
        all.append(styled(one, s("text", { x, y: y + height * 0.8 }, line.toString())));
      }
    }
  }
  const url = URL.createObjectURL(
    new Blob([new XMLSerializer().serializeToString(all).replace("data-href=", "href=")], { type: "image/svg+xml" }),
  );
  download(url, "cutline.svg");
  setTimeout(() => URL.revokeObjectURL(url), 10_000);
}

/** Splits an element's text where the screen breaks it, because SVG breaks no lines. @param {Element} element */
function lines(element) {
  element.normalize();
  const text = /** @type {Text} */ (element.firstChild);
  /** @type {Map<number, Range>} */
  const found = new Map();
  for (const { 0: letters, index } of text.data.matchAll(/\S+/g)) {
    const word = new Range();
    word.setStart(text, index);
    word.setEnd(text, index + letters.length);
    const { top } = word.getBoundingClientRect();
    found.set(top, found.get(top) ?? word);
    found.get(top)?.setEnd(text, word.endOffset);
  }
  return found.values();
}

/** Copies an element and its styles. @param {Element} from @param {Element} [to] */
function styled(from, to = /** @type {Element} */ (from.cloneNode())) {
  const style = getComputedStyle(from);
  to.removeAttribute("style"); // It may use the page's variables.
  for (const name of STYLES) {
    to.setAttribute(name, style.getPropertyValue(name));
  }
  if (!(from instanceof SVGElement)) {
    to.setAttribute("fill", style.color);
    return to;
  }
  for (const child of from.childNodes) {
    if (!(child instanceof Element)) {
      to.append(child.cloneNode());
    } else if (getComputedStyle(child).display !== "none") {
      const copy = styled(child);
      if (child.tagName === "text") {
        // Programs for slides draw a text's outline over its letters, so the outline needs a text of its own.
        to.append(copy.cloneNode(true));
        copy.setAttribute("stroke", "none");
      }
      to.append(copy);
    }
  }
  return to;
}

/** @param {string} href @param {string} name */
function download(href, name) {
  const link = h("a", { href, download: name });
  document.body.append(link);
  link.click();
  link.remove();
}

/** Returns a link to this log, position, snapshot and screen. Opening a link to a simulation runs it again. @param {App} app */
export function linkTo(app) {
  const { player } = app;
  const info = app.logs.find((log) => log.id === player.log);
  const t = player.following ? null : player.seq;
  const changes = info?.changes.map((one) => [one.do, one.message]) ?? [];
  const query =
    info?.mode === "simulation"
      ? { lesson: info.lesson, scenario: info.scenario, seed: info.seed, ...Object.fromEntries(changes) }
      : { log: player.log === "main" ? null : player.log };
  // The newest snapshot will be another one when the link is opened, so a link to the present names the one shown.
  const shown = { "#space-time": app.snapshot, "#snapshots": app.newest, "#compare": app.snapshot }[location.hash];
  const snapshot = app.pinned ?? (player.following ? shown?.id : null) ?? null;
  const view = { t, snapshot, straight: app.straight ? 1 : null };
  return new URL(address(location.pathname, { ...query, ...view }) + location.hash, location.href).href;
}

/** @param {App} app */
export async function copyLink(app) {
  const link = linkTo(app);
  history.replaceState(null, "", link);
  try {
    await navigator.clipboard.writeText(link);
    app.notify("Link copied.");
  } catch {
    app.notify("Copy the link from the address bar.");
  }
}

/** Opens the log or simulation that the page's address refers to. @param {App} app */
export async function openLink(app) {
  const query = new URLSearchParams(location.search);
  await openLog(app, query);
  app.pinned = query.get("snapshot");
  app.straight = query.has("straight");
}

/** @param {App} app @param {URLSearchParams} query */
async function openLog(app, query) {
  const number = (/** @type {string} */ name) =>
    /^\d{1,18}$/.test(query.get(name) ?? "") ? Number(query.get(name)) : null;
  const lesson = query.get("lesson");
  const scenario = query.get("scenario");
  const t = number("t");
  if (lesson !== null || scenario !== null) {
    const changes = CHANGES.filter((one) => query.has(one.do)).map((one) => ({ ...one, message: query.get(one.do) }));
    try {
      await app.simulate({ lesson, scenario, seed: number("seed"), changes }, t ?? 0);
      return;
    } catch {
      app.notify("This link no longer works.", "bad");
    }
  }
  const log = query.get("log") ?? "main";
  const info = app.logs.find((one) => one.id === log);
  if (!info) {
    app.notify("This link no longer works.", "bad");
  }
  const mode = info?.mode ?? app.logs[0]?.mode;
  await app.open(info ? log : "main", t ?? (mode === "live" ? null : 0));
}
