/** Keeps a lesson's or a link's view in the page's address, so that reloading and Back return there. */

import { linkTo, openLink } from "./artefacts.js";

/** @typedef {import("./app.js").App} App */

/** How often the address is brought up to date, in milliseconds. Browsers refuse frequent changes. */
const UPDATE_INTERVAL = 400;

const lessonInAddress = () => new URLSearchParams(location.search).get("lesson");

/** @param {App} app @param {(screen: string) => void} show */
export function followAddress(app, show) {
  let opening = 0;
  addEventListener("popstate", async () => {
    if (opening > 0 || lessonInAddress() !== app.lesson) {
      opening++;
      await openLink(app).finally(() => opening--);
    }
    show(location.hash.slice(1));
  });
  app.addEventListener("player", () => {
    if (opening === 0 && lessonInAddress() !== app.lesson) {
      history.pushState(null, "", app.lesson === null ? location.pathname + location.hash : linkTo(app));
    }
  });
  const update = () => opening === 0 && location.href !== linkTo(app) && history.replaceState(null, "", linkTo(app));
  app.addEventListener("step", update);
  // An address without a query stays short, until the user copies a link.
  setInterval(() => location.search && update(), UPDATE_INTERVAL);
  show(location.hash.slice(1));
}

/** Shows a screen. The bank's screen ends a lesson, while the others show its run. @param {App} app @param {string} screen */
export function navigate(app, screen) {
  if (screen === "bank" && app.lesson !== null) {
    history.pushState(null, "", `${location.pathname}#bank`);
    dispatchEvent(new PopStateEvent("popstate"));
  } else {
    location.hash = screen;
  }
}
