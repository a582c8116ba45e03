/** Dialogs for questions and help, fully usable from the keyboard. */

import { h } from "./dom.js";

/** For how many milliseconds keys are kept for a dialog. It may never open, if the server is gone. */
const MAX_TYPE_AHEAD = 2_000;

/**
 * @param {string} title
 * @param {Node[]} content
 * @returns {HTMLDialogElement}
 */
export function dialog(title, ...content) {
  const box = h(
    "dialog",
    { "aria-label": title },
    h("h2", {}, title),
    ...content,
    h("form", { method: "dialog" }, h("button", { type: "submit" }, "Close")),
  );
  box.addEventListener("close", () => box.remove());
  // A click beside the dialog closes it, but not the second half of the double-click that has opened it.
  box.addEventListener("click", ({ detail, clientX: x, clientY: y }) => {
    const { left, right, top, bottom } = box.getBoundingClientRect();
    if (detail === 1 && (x < left || x > right || y < top || y > bottom)) {
      box.close();
    }
  });
  document.body.append(box);
  box.showModal();
  return box;
}

/**
 * Asks the user to choose, for example a branch. Typing the start of a name moves the focus to it.
 *
 * @param {string} question
 * @param {string[]} names
 * @param {(name: string) => void} then called with the choice; not called if the user closes the dialog
 * @param {string[]} [ahead] the keys that were pressed before the dialog could open
 */
export function choose(question, names, then, ahead = []) {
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
  let typed = "";
  const find = (/** @type {string} */ start) => names.findIndex((name) => name.toLowerCase().startsWith(start));
  const type = (/** @type {string} */ key) => {
    if (/^\S$/.test(key)) {
      typed = (find(typed + key.toLowerCase()) < 0 ? "" : typed) + key.toLowerCase();
      // After a name that isn't offered, Enter must not choose another one.
      (buttons[find(typed)] ?? box.querySelector("form")?.querySelector("button"))?.focus();
    }
  };
  box.addEventListener("keydown", (event) => event.repeat || type(event.key));
  for (const key of ahead) {
    if (key === "Enter" && box.open) {
      /** @type {HTMLElement} */ (document.activeElement).click();
    } else if (key === "Escape") {
      box.close();
    } else {
      type(key);
    }
  }
}

/**
 * Waits for what a dialog needs. Meanwhile, it catches the keys that a fast typist means for that dialog.
 *
 * @param {Promise<void>} wait
 */
export async function typedDuring(wait) {
  /** @type {string[]} */
  const keys = [];
  const listen = (/** @type {KeyboardEvent} */ event) => {
    if (!event.repeat && !event.ctrlKey && !event.metaKey && /^(.|Enter|Escape)$/.test(event.key)) {
      event.preventDefault();
      event.stopPropagation();
      keys.push(event.key);
    }
  };
  addEventListener("keydown", listen, true);
  const stop = () => removeEventListener("keydown", listen, true);
  setTimeout(stop, MAX_TYPE_AHEAD);
  await wait.finally(stop);
  return keys;
}

/** @param {[string, string][]} keys */
export function help(keys) {
  dialog(
    "Keyboard shortcuts",
    h("dl", { class: "keys" }, ...keys.flatMap(([key, what]) => [h("dt", {}, h("kbd", {}, key)), h("dd", {}, what)])),
  );
}
