/** Dialogs for questions and help, fully usable from the keyboard. */

import { h } from "./dom.js";

/**
 * @param {string} title
 * @param {Node[]} content
 * @returns {HTMLDialogElement}
 */
export function dialog(title, ...content) {
  const box = h(
    "dialog",
    { "aria-label": title, closedby: "any" },
    h("h2", {}, title),
    ...content,
    h("form", { method: "dialog" }, h("button", { type: "submit" }, "Close")),
  );
  box.addEventListener("close", () => box.remove());
  document.body.append(box);
  box.showModal();
  return box;
}

/**
 * Asks the user to choose, for example a branch.
 *
 * @param {string} question
 * @param {string[]} names
 * @param {(name: string) => void} then called with the choice; not called if the user closes the dialog
 */
export function choose(question, names, then) {
  const buttons = names.map((name) =>
    h(
      "button",
      {
        type: "button",
        onclick: () => {
          box.close();
          then(name);
        },
      },
      name,
    ),
  );
  const box = dialog(question, h("div", { class: "choices" }, ...buttons));
  buttons[0]?.focus();
}

/**
 * Waits for what a dialog needs. Meanwhile, it catches Enter, which a fast typist means for that dialog.
 *
 * @param {Promise<void>} wait
 * @returns {Promise<boolean>} whether Enter was pressed
 */
export async function enteredDuring(wait) {
  let entered = false;
  const listen = (/** @type {KeyboardEvent} */ event) => {
    if (event.key === "Enter" && !event.repeat) {
      event.preventDefault();
      entered = true;
    }
  };
  document.addEventListener("keydown", listen);
  await wait.finally(() => document.removeEventListener("keydown", listen));
  return entered;
}

/** @param {[string, string][]} keys */
export function help(keys) {
  dialog(
    "Keyboard shortcuts",
    h("dl", { class: "keys" }, ...keys.flatMap(([key, what]) => [h("dt", {}, h("kbd", {}, key)), h("dd", {}, what)])),
  );
}
