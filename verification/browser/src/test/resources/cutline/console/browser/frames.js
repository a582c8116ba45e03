// Runs before the page's own scripts. It takes over the frames' clock, and checks the Bank screen after every frame.
(() => {
  const FRAME = 1_000 / 60;
  const seen = { faults: new Map(), arrivals: 0, finished: {} };
  let callbacks = [];
  let now = 0;
  let player, Layout;
  /** The last frame's state and event, and where it drew each message. */
  let last = { places: new Map() };
  let discs = [];

  window.requestAnimationFrame = (callback) => callbacks.push(callback);

  const fault = (kind, example) => seen.faults.has(kind) || seen.faults.set(kind, `${kind}: ${example}`);
  const name = (from, to, id) => `${id} from ${from} to ${to}`;
  const dollars = (text) => Number(text.replace(/.*\$|\D/g, ""));
  const all = (selector) => [...document.querySelectorAll(selector)].filter((one) => one.checkVisibility());

  /** Calls `spy` before each call of a method of one of the page's classes. */
  async function watch(file, type, method, spy) {
    const { prototype } = (await import(new URL(file, location.href)))[type];
    const original = prototype[method];
    prototype[method] = function (...values) {
      spy(this, ...values);
      return original.apply(this, values);
    };
  }

  async function start() {
    // These rows resize the picture when they appear, and the browser reports a new size only between its own frames.
    document.querySelectorAll("#offline, .waiting, #notices").forEach((row) => (row.style.display = "none"));
    ({ Layout } = await import(new URL("layout.js", location.href)));
    await watch("player.js", "Player", "tick", (self) => (player = self));
    await watch("stamps.js", "Stamps", "put", (self, stamp, x, y) => discs.push({ x, y }));
    await watch("cut-state.js", "CutState", "apply", (state, event) => state === last.state && checkEvent(event));
  }

  function checkEvent({ seq, type, from, process, message }) {
    if (seq !== ++last.seq) {
      fault("out of the log's order", `event ${seq}`);
    }
    if (player.slow && type.endsWith("receive")) {
      const place = last.places.get(name(from, process, message));
      seen.arrivals++;
      if (place !== 1) {
        fault("arrived before its lane's end", `${name(from, process, message)} at ${place}`);
      }
    }
  }

  function checkMessages(state) {
    const stage = document.querySelector("bank-stage");
    const layout = new Layout(state.processes, stage.clientWidth, stage.clientHeight);
    const diamonds = all(".token.diamond path").map((one) => ({ x: one.getCTM().e, y: one.getCTM().f }));
    const places = new Map();
    for (const { from, to, queue } of state.lanes.values()) {
      queue.forEach(({ id, place, snapshot }, index) => {
        const message = name(from, to, id);
        const at = Layout.at(layout.path(from, to), place);
        places.set(message, place);
        if (!(snapshot === null ? discs : diamonds).some(({ x, y }) => Math.hypot(x - at.x, y - at.y) < 1)) {
          fault("not drawn at its place", message);
        }
        if (place > queue[index - 1]?.place) {
          fault("passed another message", message);
        }
        if (state.seq === last.seq && place < last.places.get(message)) {
          fault("moved backward", message);
        }
      });
    }
    last = { state, seq: state.seq, places };
  }

  function checkLabels() {
    const labels = all("bank-stage text").filter(({ textContent }) => textContent !== "");
    const boxes = labels.map((label) => ({ text: label.textContent, box: label.getBoundingClientRect() }));
    for (const [index, { text, box: a }] of boxes.entries()) {
      for (const { text: other, box: b } of boxes.slice(0, index)) {
        // A text's box is taller than its letters.
        const overlap = a.left < b.right && b.left < a.right && a.top + 3 < b.bottom && b.top + 3 < a.bottom;
        if (overlap && (text + other).includes("$")) {
          fault("a label hides an amount", `${text} and ${other}`);
        }
      }
    }
    return boxes.map(({ text }) => text);
  }

  function checkTotal(texts) {
    const [, id, total] = /^snapshot (\S+?)(\$[\d,]+)✓/.exec(document.querySelector(".figure.snapshot").textContent) ?? [];
    if (id) {
      const amounts = texts.filter((text) => /recorded|caught/.test(text));
      const sum = amounts.reduce((sum, text) => sum + dollars(text), 0);
      if (sum !== dollars(total) || !texts.includes(`snapshot ${id}`)) {
        fault("the picture doesn't add up", `${id} has ${total}, but shows [${amounts.join("; ")}]`);
      }
      seen.finished[id] = amounts.filter((text) => text.includes("caught")).map(dollars);
    }
  }

  let started;
  /** Draws and checks frames for some milliseconds on screen, and at least one frame. */
  window.drawFrames = async (millis) => {
    await (started ??= start());
    for (let left = millis; left >= 0; left -= FRAME) {
      now += Math.min(left, FRAME);
      discs = [];
      callbacks.splice(0).forEach((callback) => callback(now));
      if (document.querySelector("g.node")) {
        checkMessages(player.state);
        checkTotal(checkLabels());
      }
    }
    return JSON.stringify({ ...seen, faults: [...seen.faults.values()], seq: player?.seq ?? 0, last: player?.last ?? 0 });
  };
})();
