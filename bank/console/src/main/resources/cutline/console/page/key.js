/** Builds the keys of maps that contain channels or messages. */

/** Joins names into one key. The separator can't occur in the name of a process. @param {...string} names */
export function key(...names) {
  return names.join("\u0000");
}

/** The key of the message that an event sends or receives. @param {import("./types.js").TraceEvent} event */
export function messageOf(event) {
  return key(event.from ?? event.process, event.to ?? event.process, String(event.message));
}
