/** Reruns a simulation with a message dropped or delayed, or with a different seed. */

import { explain } from "./api.js";
import { choose } from "./dialogs.js";
import { dollars } from "./format.js";

/** @typedef {import("./app.js").App} App */

/** What can happen to a message: it is lost, or late. */
export const CHANGES = [{ do: "drop" }, { do: "delay", ticks: 3 }];

/** Whether a message can be dropped or delayed. An exported page can change only original runs, whose ids have no `~`. @param {App} app */
export function mayFork({ logs, player: { log } }) {
  return !log.includes("~") && logs.find(({ id }) => id === log)?.forks.includes("changes");
}

/**
 * Offers to drop or delay a message.
 *
 * @param {App} app
 * @param {{from: string, to: string, message: string, amount: number|null, snapshot: string|null}} target the message; `amount` is null for a marker
 */
export function offerChange(app, { from, to, message, amount, snapshot }) {
  if (!mayFork(app)) {
    return;
  }
  const name = `${amount === null ? `snapshot ${snapshot}'s marker` : `the ${dollars(amount)}`} from ${from} to ${to}`;
  const texts = CHANGES.map(({ ticks }) => (ticks ? `had taken ${ticks} ticks longer` : "had been lost"));
  choose(`What if ${name} …`, texts, (text) => fork(app, { changes: [{ message, ...CHANGES[texts.indexOf(text)] }] }));
}

/** @param {App} app @param {object} changes */
export async function fork(app, changes) {
  try {
    await app.simulate({ log: app.player.log, ...changes });
    app.player.play();
  } catch (error) {
    app.notify(explain(error), "bad");
  }
}
