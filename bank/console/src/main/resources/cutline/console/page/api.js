/** Requests to the server. */

import { answer as site, exported } from "./site.js";

/** @typedef {import("./types.js").StateJson} StateJson */

/** An error response, with the message from the server. */
export class ApiError extends Error {
  /** @param {number} status @param {string} sentence */
  constructor(status, sentence) {
    super(sentence);
    this.status = status;
  }
}

/** @param {unknown} error @returns {string} a sentence for the user */
export function explain(error) {
  return error instanceof ApiError
    ? error.message
    : `${location.host} no longer answers. If its program has stopped, start it again, and open the link that it prints.`;
}

/**
 * @param {string} path
 * @param {Object<string, string|number|boolean|null|undefined>} [query] null and undefined are left out
 */
export function address(path, query = {}) {
  const given = Object.entries(query).filter(([, value]) => value !== null && value !== undefined);
  const text = new URLSearchParams(given.map(([name, value]) => [name, String(value)])).toString();
  return text ? `${path}?${text}` : path;
}

/** The local storage entry with this console's key. All tabs share the entry, but other servers on this host can't read it. */
const KEY = "cutline.key";

/** Stores the key from the page's address, unless the stored key allows more. Anyone can make a link with a weaker key. */
export async function takeKey() {
  const { key, ...query } = Object.fromEntries(new URLSearchParams(location.search));
  if (key) {
    history.replaceState(null, "", address(location.pathname, query) + location.hash);
    const commands = () =>
      get("/api/state").then(
        (state) => state.commands.length,
        () => -1,
      );
    const before = localStorage.getItem(KEY);
    const could = before === null ? -1 : await commands();
    localStorage.setItem(KEY, key);
    if (before !== null && (await commands()) < could) {
      localStorage.setItem(KEY, before);
    }
  }
}

/**
 * Returns an address that contains the key, for downloads and streams, which cannot send the key as a header.
 *
 * @param {string} path
 * @param {Object<string, string|number|boolean|null|undefined>} query
 */
export function withKey(path, query) {
  return address(path, { ...query, key: localStorage.getItem(KEY) });
}

/**
 * @param {string} path
 * @param {Object<string, string|number|boolean|null|undefined>} [query]
 * @returns {Promise<any>}
 */
export async function get(path, query = {}) {
  return exported ? site(path, query) : answer(await fetch(address(path, query), { headers: headers() }));
}

function headers() {
  return { Accept: "application/json", Authorization: `Bearer ${localStorage.getItem(KEY)}` };
}

/**
 * @param {string} path
 * @param {object} body
 * @returns {Promise<any>}
 */
export async function post(path, body) {
  return exported
    ? site(path, body)
    : answer(await fetch(path, { method: "POST", headers: headers(), body: JSON.stringify(body) }));
}

/** @param {Response} response */
async function answer(response) {
  if (response.ok) {
    return response.json();
  }
  let sentence = `The server returned an error (${response.status}).`;
  try {
    sentence = String((await response.json()).error ?? sentence);
  } catch {
    // The response isn't JSON, so report only the status.
  }
  if (response.status === 401) {
    sentence =
      "Open the “Page:” link from the terminal where you started the bank. It works once, in one browser. To share the page, use the “View only:” link.\n\nIf that program has been restarted, it has printed new links.";
  }
  throw new ApiError(response.status, sentence);
}
