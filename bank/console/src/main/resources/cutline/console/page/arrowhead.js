/** The arrowhead that shows a message's direction in a diagram. */

import { s } from "./dom.js";

let count = 0;

/** Returns an SVG marker that stops just short of the event. Each diagram needs its own, because a hidden one isn't drawn. */
export function arrowhead() {
  const size = { markerUnits: "userSpaceOnUse", markerWidth: 12, markerHeight: 10, refX: 15, refY: 5 };
  return s(
    "marker",
    { id: `arrowhead-${++count}`, class: "arrowhead", orient: "auto", ...size },
    s("path", { d: "M0 0 12 5 0 10Z" }),
  );
}
