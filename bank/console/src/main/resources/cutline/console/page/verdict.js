/** Puts a snapshot's result into words. Every screen takes its verdict from here, and adds up nothing itself. */

import { duration, listed, miss } from "./format.js";

/** @typedef {import("./types.js").Snapshot} Snapshot */

/** The most branches whose order is listed. */
const MAX_NAMES = 9;

/** @type {Object<string, string>} */
const WITHOUT_TOTAL = { UNDECIDED: "under way", UNPROVEN: "events are missing" };

/** @param {Snapshot} snapshot @returns {{sign: string, tone: string, words: string}} `tone` is good, bad or empty */
export function verdict({ status, reason, consistent, total, expected }) {
  if (consistent === false) {
    const off = expected === null || total === null ? 0 : total - expected;
    return { sign: "✗", tone: "bad", words: off === 0 ? "inconsistent" : miss(off) };
  }
  if (status !== "COMPLETE") {
    return { sign: status === "UNDECIDED" ? "…" : "–", tone: "", words: whyNoTotal({ status, reason }) };
  }
  return consistent ? { sign: "✓", tone: "good", words: "exact" } : { sign: "●", tone: "", words: "complete" };
}

/** The verdict on a naive sum. @param {number} off how much too large it is @param {boolean} still whether no money was moving */
export function naiveVerdict(off, still) {
  return off === 0
    ? { sign: "✓", tone: "good", words: still ? "right: nothing was moving" : "right, by luck" }
    : { sign: "✗", tone: "bad", words: miss(off) };
}

/** @param {string|null|undefined} reason why a snapshot failed */
export function isCanceled(reason) {
  return reason?.startsWith("canceled") ?? false;
}

/** A word or two for a snapshot that isn't complete. @param {{status: string, reason: string|null}} snapshot */
export function whyNoTotal({ status, reason }) {
  return isCanceled(reason) ? "canceled" : (WITHOUT_TOTAL[status] ?? status.toLowerCase());
}

/** A reason without the word that the verdict has already said. @param {string|null} reason */
export function cause(reason) {
  return reason?.replace(/^canceled(?: \((.*)\))?$/, "$1");
}

/** How the snapshot went, or what it is waiting for. @param {Snapshot} snapshot */
export function details(snapshot) {
  const { durationMicros, slowest, reason, violations, status, lacksEvents, waitingFor } = snapshot;
  return [
    status === "COMPLETE" && durationMicros && duration(durationMicros),
    slowest && recordingOrder(snapshot),
    slowest && `${slowest} finished last`,
    waitingFor.length > 0 && `waiting for ${listed(waitingFor)}`,
    lacksEvents && status === "COMPLETE" && "the log lacks some of its events",
    cause(reason),
    ...(violations ?? []).map((one) => one.sentence),
  ]
    .filter(Boolean)
    .join(" · ");
}

/** The order in which the branches recorded; empty if they are too many, or the times don't tell. @param {Snapshot} snapshot */
function recordingOrder({ members }) {
  const times = new Set(members.map(({ recorded }) => recorded));
  if (times.size > MAX_NAMES || times.size < members.length) {
    return "";
  }
  const sorted = [...members].sort((a, b) => Number(a.recorded) - Number(b.recorded));
  return `recorded in the order ${sorted.map(({ process }) => process).join(", ")}`;
}
