/** Keeps the screen, the lesson and its step in the page's address, so that reloading and Back return there. */

import { linkTo, openLink } from "./artefacts.js";

/** @typedef {import("./app.js").App} App */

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
  app.addEventListener("step", () => opening === 0 && history.replaceState(null, "", linkTo(app)));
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
