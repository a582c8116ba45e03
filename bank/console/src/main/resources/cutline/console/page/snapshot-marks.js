/** Draws a snapshot into the bank's picture: brackets on the channels being recorded, and a tag for each recorded amount. */

import { s } from "./dom.js";
import { dollars, short } from "./format.js";
import { Layout } from "./layout.js";

/** The part of a lane that a bracket covers, and the places in it for a tag, best place first. */
const BRACKET = [0.62, 0.97];
const TAG_PLACES = [0.78, 0.7, 0.86, 0.62];

/**
 * @param {import("./recording.js").Recording} recording
 * @param {import("./cut-state.js").Lane[]} open the channels that it is recording
 * @param {Layout} layout
 * @param {import("./labels.js").Labels} labels
 * @param {boolean} hasLanes false if the bank is too large for lanes
 */
export function snapshotMarks(recording, open, layout, labels, hasLanes) {
  const { width, height, roomy } = layout;
  const verb = roomy ? "recorded " : layout.radius > 28 ? "was " : "";
  const square = layout.places.size === 4;
  const title = s("text", {}, `snapshot ${recording.id}`);
  const brackets = hasLanes ? open.map(({ from, to }) => bracket(layout.path(from, to))) : [];
  const marks = [...brackets, tag(title, labels.at(title, square ? width / 2 : 70, 16))];
  for (const [to, { balance }] of recording.parts) {
    const at = layout.center(to);
    const label = s("text", {}, verb + dollars(balance));
    marks.push(tag(label, labels.at(label, at.x, at.y + layout.noteOffset(at) - 4)));
  }
  let unplaced = 0;
  for (const { from, to, amount } of recording.caught) {
    const spots = hasLanes ? TAG_PLACES.map((place) => Layout.spot(layout.path(from, to), place)) : [];
    const label = s("text", {}, roomy ? `${short(from)}→${short(to)} caught ${dollars(amount)}` : dollars(amount));
    const box = labels.beside(label, spots, 16);
    if (box) {
      const { x, y } = box.spot;
      marks.push(s("path", { class: "stem", d: `M${box.x} ${box.y}L${x} ${y}m-2 0a2 2 0 0 0 4 0a2 2 0 0 0 -4 0` }));
      marks.push(tag(label, box));
    } else {
      unplaced += amount;
    }
  }
  if (unplaced > 0) {
    const label = s("text", {}, `${dollars(unplaced)} more caught`);
    marks.push(tag(label, square ? labels.at(label, width / 2, height - 16) : labels.at(label, width, 16)));
  }
  return marks;
}

/** @param {Element} label @param {import("./labels.js").Box} box */
function tag(label, { x, y, half }) {
  return s("g", { class: "mark" }, s("rect", { x: x - half - 4, y: y - 9, width: 2 * half + 8, height: 18 }), label);
}

/** @param {import("./layout.js").Path} path */
function bracket(path) {
  const ends = BRACKET.map((place) => Layout.spot(path, place)).map(
    ({ x, y, side }) => `M${x + side.x * 7} ${y + side.y * 7}L${x - side.x * 7} ${y - side.y * 7}`,
  );
  return s("path", { class: "bracket", d: `M${Layout.points(path, ...BRACKET)}${ends.join("")}` });
}
