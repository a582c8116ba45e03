/** Describes events with sentences and symbols. */

import { dollars } from "./format.js";
import { isCanceled } from "./verdict.js";

/**
 * @param {import("./types.js").TraceEvent} event
 * @returns {string}
 */
export function words(event) {
  const { process, to, from } = event;
  // A scenario's ids are plain numbers, which look like amounts.
  const snapshot = /^\d+$/.test(event.snapshot ?? "") ? `snapshot ${event.snapshot}` : event.snapshot;
  switch (event.type) {
    case "send":
      return `${process} sends ${dollars(event.amount)} to ${to}`;
    case "receive":
      return `${process} receives ${dollars(event.amount)} from ${from}${event.recorded ? ", caught in flight" : ""}`;
    case "record":
      return `${process} records its balance for ${snapshot}: ${dollars(event.balance)}${from ? `, before it receives a transfer that ${from} sent after recording` : ""}`;
    case "marker-send":
      return `${process} sends a marker for ${snapshot} to ${to}`;
    case "marker-receive":
      return `${process} receives a marker for ${snapshot} from ${from}`;
    case "channel-closed":
      return `${process} stops recording the channel from ${from} for ${snapshot}`;
    case "complete":
      return `${process} finishes its part of ${snapshot}`;
    case "abort":
      return `${process} ${isCanceled(event.reason) ? "ends" : "aborts"} ${snapshot}${event.reason ? `: ${event.reason}` : ""}`;
    case "kill":
      return `${process} is killed`;
    case "restart":
      return `${process} restarts${event.balance === undefined ? "" : ` with ${dollars(event.balance)}`}`;
    case "unreachable":
      return `${process} stops answering`;
    case "reachable":
      return `${process} answers again`;
    case "restore":
      return `${process} restores ${snapshot}`;
    case "connect":
      return `${process} connects to ${event.peer}`;
    case "disconnect":
      return `${process} disconnects from ${event.peer}`;
    case "gap":
      return `Events of ${from ?? process} are missing: ${event.reason}`;
    default:
      return `${process}: ${event.type}`;
  }
}

/**
 * The symbol for an event in lists, so that event types can be told apart without color.
 *
 * @param {string} type
 * @returns {string}
 */
export function sign(type) {
  switch (type) {
    case "send":
    case "receive":
      return "●";
    case "marker-send":
    case "marker-receive":
      return "◆";
    case "record":
      return "■";
    case "channel-closed":
      return "⊣";
    case "complete":
      return "✓";
    case "kill":
    case "abort":
      return "✗";
    case "restart":
    case "restore":
      return "▶";
    default:
      return "·";
  }
}
