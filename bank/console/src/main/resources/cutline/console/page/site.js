/** Answers the page's requests from files if the page was exported, so that it needs no server. */

import { h } from "./dom.js";

/** @type {Object<string, any>|undefined} the files loaded so far; undefined if there is a server */
const files = /** @type {any} */ (window).cutline;
/** Whether the page was exported. */
export const exported = files !== undefined;
/** @type {Map<string, any>} the simulations that were run, by id */
const opened = new Map();

/** Loads a file as a script, because a page that was opened from a disk can't fetch. @param {string} name @returns {Promise<any>} */
async function file(name) {
  if (!files?.[name]) {
    await new Promise((onload, onerror) =>
      document.head.append(h("script", { src: `data/${name}.js`, onload, onerror })),
    );
  }
  return files?.[name];
}

/** @param {string} path @param {Object<string, any>} query or the request's body */
export async function answer(
  path,
  {
    log = "main",
    id: wanted,
    lesson,
    seed,
    changes,
    at = 0,
    after = 0,
    events: count = 0,
    limit,
    types,
    around,
    straight,
  },
) {
  const { logs, lessons } = await file("index");
  if (path === "/api/lessons") {
    return lessons;
  }
  if (path === "/api/logs") {
    return [...logs, ...[...opened.values()].map(({ info }) => info)];
  }
  if (path === "/api/simulations") {
    const id = lesson ?? log.split("~")[0];
    const [change] = changes ?? [];
    const name = change ? `${id}~${change.message}-${change.do}` : seed ? `${id}~seed-${seed}` : id;
    const answers = (await file(name === id ? id : `${id}~`))[name];
    const { run } = answers;
    opened.set(name, answers);
    return run;
  }
  const { states, events, snapshots, diagrams } = opened.get(log) ?? (await file("main")).main;
  const next = (/** @type {number} */ seq) =>
    events.filter((/** @type {any} */ one) => one.seq > seq && (!types || types.includes(one.type)));
  if (path === "/api/state") {
    const place = at < 0 ? events.length + at : at;
    const state = states.findLast((/** @type {any} */ one) => one.seq <= place) ?? states[0];
    return { ...state, events: next(state.seq).slice(0, count) };
  }
  return {
    "/api/log": { events: next(after).slice(0, limit) },
    "/api/snapshots": snapshots.filter((/** @type {any} */ one) => !wanted || one.id === wanted),
    "/api/diagram": diagrams[`${around ?? ""}/${straight ?? ""}`],
  }[path];
}
