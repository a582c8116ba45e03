import assert from "node:assert/strict";
import { test } from "node:test";
import { key } from "../../main/resources/cutline/console/page/key.js";
import { Motion } from "../../main/resources/cutline/console/page/motion.js";
import { seeded } from "./seeded.js";

test("a message in an unordered lane passes only those that are received later, without looking at each", () => {
  const random = seeded(1);
  const turns = [];
  let looks = 0;
  const queue = Array.from({ length: 1_000 }, (_, index) => {
    turns.splice(random(index + 1), 0, index);
    return {
      place: 0,
      sentAt: 0,
      get key() {
        looks++;
        return key("A", "B", `m${index}`);
      },
    };
  });
  const receipts = turns.map((index, turn) => {
    return { type: "receive", from: "A", process: "B", message: `m${index}`, seq: turn + 1, at: random(1_000) };
  });
  const motion = new Motion();
  motion.expect(receipts);
  motion.move({ lanes: new Map([["", { queue }]]) }, 16, undefined, (at) => at);
  assert.ok(looks < 10 * queue.length, `${looks} looks`);
  turns.forEach((index, turn) =>
    assert.ok(turns.slice(0, turn).every((other) => other > index || queue[other].place > queue[index].place)),
  );
  assert.ok(queue.some(({ place }, index) => place > queue[index - 1]?.place));
});
