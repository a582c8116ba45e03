/** Reruns a simulation with a message dropped or delayed, or with a different seed. */

import { explain } from "./api.js";
import { choose } from "./dialogs.js";
import { dollars } from "./format.js";

/** @typedef {import("./app.js").App} App */

/** Whether a message can be dropped or delayed. An exported page can change only original runs, whose ids have no `~`. @param {App} app */
export function mayFork({ logs, player: { log } }) {
  return !log.includes("~") && logs.find(({ id }) => id === log)?.forks.includes("changes");
}

/**
 * Offers to drop or delay a message.
 *
 * @param {App} app
 * @param {{from: string, to: string, message: string, amount: number|null}} target the message; `amount` is null for a marker
 */
export function offerChange(app, { from, to, message, amount }) {
  if (!mayFork(app)) {
    return;
  }
  const name = `${amount === null ? "the marker" : `the ${dollars(amount)}`} from ${from} to ${to}`;
  /** @type {Object<string, object>} */
  const changes = { "had been lost": { do: "drop" }, "had arrived 3 ticks later": { do: "delay", ticks: 3 } };
  choose(`What if ${name} …`, Object.keys(changes), (text) =>
    fork(app, { changes: [{ message, ...changes[text] }] }, `What if ${name} ${text}?`),
  );
}

/** @param {App} app @param {object} changes @param {string} description the changes as a question */
export async function fork(app, changes, description) {
  try {
    await app.simulate({ log: app.player.log, ...changes }, 0, description);
    app.player.play();
  } catch (error) {
    app.notify(explain(error), "bad");
  }
}
