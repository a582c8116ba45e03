/** Plays a growing log through a network that delays, batches and fails at random, with a user who presses keys at random. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { seeded } from "./seeded.js";

const NAMES = ["A", "B", "C"];
const RETRY_DELAY = 1_000;
const SEEDS = Number(process.env.SEEDS ?? 60);

Object.assign(globalThis, { window: {}, location: {}, document: { hidden: false } });
Object.defineProperty(globalThis, "navigator", { value: {} });
Object.defineProperty(globalThis, "localStorage", { value: { getItem: () => "" } });
const { Player } = await import("../../main/resources/cutline/console/page/player.js");

/** A log, with the state after each event. */
class Log {
  events = [];
  states = [{ balances: { A: 1_000, B: 1_000, C: 1_000 }, flights: [], restoring: 0, uncertain: null }];
  /** The events that follow a kill, and the ids of the transfers whose receipts the kills have lost. */
  #next = [];
  #hidden = new Set();

  get last() {
    return this.events.length;
  }

  /** Adds a transfer's event, or the next event of a kill or a restore. A restore undoes all transfers. */
  grow(random) {
    const seq = this.last + 1;
    let { balances, flights, restoring, uncertain } = structuredClone(this.states.at(-1));
    let event;
    if (this.#next.length > 0) {
      event = this.#next.shift();
      balances[event.process] = event.balance ?? balances[event.process];
      if (event.type === "gap") {
        uncertain = "a kill";
        event.correction = { arrived: [], uncertain };
      }
    } else if (restoring > 0 || random(120) === 0) {
      event = { type: "restore", process: NAMES[restoring], snapshot: "A.1.1" };
      [balances[event.process], flights, restoring] = [1_000, [], (restoring + 1) % NAMES.length];
      uncertain = null;
      this.#hidden.clear();
    } else if (random(100) === 0) {
      // The branch has received all its money, but the log shows that only in its balance after the restart.
      const process = NAMES[random(3)];
      const lost = flights.filter(({ id, to }) => to === process && !this.#hidden.has(id));
      lost.forEach(({ id }) => this.#hidden.add(id));
      const balance = lost.reduce((sum, { amount }) => sum + amount, balances[process]);
      event = { type: "kill", process };
      this.#next.push({ type: "gap", process }, { type: "restart", process, balance });
    } else if (random(6) < flights.length - this.#hidden.size) {
      const moving = flights.filter(({ id }) => !this.#hidden.has(id));
      const { from, to, id, amount } = moving[random(moving.length)];
      const arrived = flights
        .filter((one) => one.from === from && one.to === to && this.#hidden.delete(one.id))
        .map(({ id }) => id);
      flights = flights.filter((one) => one.id !== id && !arrived.includes(one.id));
      event = { type: "receive", process: to, from, message: id, amount };
      balances[to] += amount;
      if (uncertain) {
        uncertain = this.#hidden.size > 0 ? uncertain : null;
        event.correction = { arrived, uncertain };
      }
    } else {
      const [from, to] = NAMES.toSpliced(random(3), 1).sort(() => random(2) - 0.5);
      event = { type: "send", process: from, to, message: `m${seq}`, amount: 1 + random(9) };
      balances[from] -= event.amount;
      flights.push({ from, to, id: event.message, amount: event.amount, seq });
    }
    // A transfer's event may leave out the balance.
    const balance = event.message && random(4) === 0 ? undefined : balances[event.process];
    this.events.push({ seq, at: seq * 10_000, balance, ...event });
    this.states.push({ balances, flights, restoring, uncertain });
  }

  /** The server's answer to a request for a state. */
  state(seq, count) {
    const { balances, flights, restoring, uncertain } = this.states[seq];
    return {
      ...{ run: "1", mode: "live", bug: null, first: 1, last: this.last, processes: NAMES, channels: null },
      ...{ expected: 3_000, uncertain, markers: [], states: {}, recordings: [], restoredAt: 0 },
      ...{ seq, at: seq * 10_000, balances, total: restoring > 0 ? null : 3_000 },
      inFlight: flights.map(({ from, to, id, amount, seq }) => {
        return { from, to, ids: [id], amounts: [amount], sent: [seq], sentAt: [seq * 10_000] };
      }),
      events: this.events.slice(seq, seq + count),
    };
  }
}

/** Replaces the network and the timers. Returns the tasks that are due, which the test runs in any order. */
function connect(log, random) {
  const due = [];
  const later = () => new Promise((resolve) => due.push(resolve));
  globalThis.setTimeout = (task, delay) => (delay === RETRY_DELAY ? due.push(task) : 0);
  globalThis.fetch = async (address) => {
    const query = new URL(address, "http://localhost").searchParams;
    const at = Number(query.get("at"));
    await later();
    const answer = log.state(at < 0 ? Math.max(0, log.last + at) : at, Number(query.get("events")));
    await later();
    if (random(10) === 0) {
      throw new TypeError("Failed to fetch");
    }
    return { ok: true, json: async () => answer };
  };
  globalThis.EventSource = class extends EventTarget {
    constructor(address) {
      super();
      this.#serve(Number(new URL(address, "http://localhost").searchParams.get("after")));
    }

    async #serve(after) {
      await later();
      this.onopen();
      while (!this.closed) {
        const seq = Math.min(log.last, after + 1 + random(40));
        const batch = { run: "1", after, seq, at: seq * 10_000, events: log.events.slice(after, seq) };
        if (random(10) === 0) {
          batch.state = log.state(seq, 0);
          batch.events = batch.events.filter(({ message }) => !message);
        }
        await later();
        if (seq > after) {
          this.dispatchEvent(new MessageEvent(random(100) === 0 ? "resync" : "batch", { data: JSON.stringify(batch) }));
        }
        after = seq;
      }
    }

    close() {
      this.closed = true;
    }
  };
  return due;
}

function assertShows(player, log) {
  const { state, seq, recent } = player;
  if (state?.known) {
    const { balances, flights, uncertain } = log.states[seq];
    assert.equal(state.uncertain, uncertain, `the doubt after event ${seq}`);
    assert.ok(uncertain || state.total === 3_000, `the total after event ${seq} is ${state.total}`);
    assert.deepEqual(Object.fromEntries(state.balances), balances, `the balances after event ${seq}`);
    assert.deepEqual(state.flights.map(({ id }) => id).sort(), flights.map(({ id }) => id).sort(), `after ${seq}`);
  }
  assert.ok(
    recent.every((event, index) => event.seq < (recent[index + 1]?.seq ?? seq + 1)),
    `the events up to ${seq}`,
  );
}

async function play(seed) {
  const random = seeded(seed);
  const log = new Log();
  const due = connect(log, random);
  const player = new Player("main");
  const keys = [
    () => player.toggle(),
    () => player.step(),
    () => player.back(),
    () => player.seek(random(log.last + 1)),
    () => player.follow(),
    () => player.follow(),
    () => (player.speed = 2 ** (random(5) - 2)),
    () => player.skipTo(({ type }) => type === "restore"),
    () => player.show(false).then(() => player.show(true)),
  ];
  const frame = async () => {
    due.splice(random(due.length), 1)[0]?.();
    await new Promise(setImmediate);
    player.tick(random(100));
    assertShows(player, log);
  };
  player.open();
  for (let i = 0; i < 800; i++) {
    Array.from({ length: random(8) }, () => log.grow(random));
    if (player.state && random(8) === 0) {
      keys[random(keys.length)]();
    }
    await frame();
  }
  while (log.states.at(-1).restoring > 0 || log.states.at(-1).uncertain) {
    log.grow(random);
  }
  player.speed = 1;
  player.follow();
  for (let i = 0; i < 100; i++) {
    await frame();
  }
  assert.deepEqual([player.seq, player.state.total], [log.last, 3_000], "the player catches up");
  player.close();
}

test("the player's state is always the log's state at its position", async () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    await play(seed).catch((cause) => assert.fail(new Error(`seed ${seed}`, { cause })));
  }
});
