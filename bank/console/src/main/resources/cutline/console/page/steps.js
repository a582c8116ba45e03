/**
 * Explains a snapshot's steps. A log may be from UDP or from a faulty program, so a sentence gives only reasons that
 * the state before the event shows.
 *
 * @typedef {import("./cut-state.js").CutState} CutState
 * @typedef {import("./recording.js").Recording} Recording
 * @typedef {import("./types.js").TraceEvent} TraceEvent
 *
 * @typedef {object} Step
 * @property {TraceEvent} event
 * @property {string} sentence
 * @property {boolean} continues whether it is the direct result of the previous step, and so needs no pause
 */

import { dollars } from "./format.js";
import { isCanceled } from "./verdict.js";

/**
 * @param {TraceEvent} event the next event
 * @param {Recording} recording
 * @param {CutState} state
 * @returns {Step|null} null if the event isn't one of the snapshot's steps
 */
export function step(event, recording, state) {
  if (recording.aborted) {
    return null;
  }
  const { type, process, from } = event;
  const previous = recording.step?.event.process === process ? recording.step.event : null;
  const afterMarker = previous?.type === "marker-receive";
  const part = recording.parts.get(process);
  const said = (/** @type {string|false} */ sentence, continues = false) =>
    sentence ? { event, sentence, continues } : null;
  switch (type) {
    case "record":
      return said(`${cause(event, recording)} recorded its balance, ${dollars(event.balance)}.`, afterMarker);
    case "marker-send": {
      const purpose = recording.parts.size === 1 ? " to separate its earlier transfers from later ones" : "";
      const recorded = previous?.type === "record" && recording.step?.sentence.slice(0, -1);
      return said(recorded ? `${recorded}, and is sending markers${purpose}.` : false, true);
    }
    case "marker-receive":
      return said(`${from}'s marker reached ${process}.`);
    case "channel-closed": {
      const marked = afterMarker && previous.from === from;
      const subject = marked ? `${from}'s marker reached ${process}, so ${process}` : process;
      const caught = part?.caught.get(String(from));
      const result = `${marked ? "that channel" : `the channel from ${from}`}, with ${caught ? dollars(caught) : "nothing"}`;
      const wasFirst = recording.firstMarkers.get(process) === from && !caught;
      return said(!wasFirst && `${subject} stopped recording ${result} caught.`, marked);
    }
    case "receive":
      return said(transfer(event, recording, state));
    case "complete":
      return said(recording.finished === recording.size - 1 && "Every branch has finished recording.");
    case "abort":
      return said(
        `${isCanceled(event.reason) ? "The snapshot was canceled" : `${process} aborted the snapshot`}, so it has no total.`,
      );
    default:
      return null;
  }
}

/** The start of the sentence that says why a process records. @param {TraceEvent} event @param {Recording} recording */
function cause({ process, from }, { parts, firstMarkers }) {
  if (from) {
    return `Before accepting money that ${from} had sent after recording, ${process}`;
  }
  if (firstMarkers.has(process)) {
    return `${process} got its first marker, from ${firstMarkers.get(process)}, so it`;
  }
  return parts.size === 0 ? `${process} started the snapshot: it` : process;
}

/** Says why a transfer is caught, or why it isn't. @param {TraceEvent} event @param {Recording} recording @param {CutState} state */
function transfer(event, recording, state) {
  const { process: to, from = "", amount, recorded = [] } = event;
  const flight = state.flight(event);
  const caught = recorded.includes(recording.id);
  const reached = `${dollars(amount)} reached ${to}`;
  if (!flight || caught !== (recording.parts.has(to) && !recording.isLate(from, flight))) {
    return caught && `${reached}, and was caught in flight.`;
  }
  if (recording.parts.has(to) && !caught) {
    return `${reached}, but isn't caught: ${from} sent it after recording, so the snapshot has counted that money already.`;
  }
  if (!caught) {
    return `${reached} before ${to} had recorded, so it isn't caught: it is part of ${to}'s balance.`;
  }
  return !recording.parts.has(from) || state.lane(from, to)?.markers.some(({ snapshot }) => snapshot === recording.id)
    ? `${reached} after ${to} had recorded, but before ${from}'s marker, so it was caught in flight.`
    : `${reached} after ${to} had recorded, but had left ${from} before ${from} recorded, so it was caught in flight.`;
}
