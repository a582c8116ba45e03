// Opens every run of every lesson from its link, and compares what the page would say and draw with the run's events.
async () => {
  const load = (file) => import(new URL(file, location.href));
  const [{ App }, { get }, { linkTo, openLink }, { CutState }] = await Promise.all(
    ["app.js", "api.js", "artefacts.js", "cut-state.js", "space-time.js"].map(load),
  );
  const seen = { faults: [], runs: 0, caught: 0, missed: 0, copies: 0, crossing: 0, partial: 0, uncaught: 0, stubs: 0 };
  const sum = (numbers) => numbers.reduce((total, one) => total + one, 0);
  const amounts = (text) => [...text.matchAll(/\$(\d[\d,]*)/g)].map(([, digits]) => Number(digits.replaceAll(",", "")));
  const isReceipt = ({ type }) => type.endsWith("receive");

  /** Adds up each snapshot from the events alone. */
  function results({ events, processes }) {
    return [...new Set(events.flatMap(({ snapshot }) => snapshot ?? []))].map((id) => {
      const own = (type) => events.filter((one) => one.type === type && one.snapshot === id);
      const balances = sum([...new Map(own("record").map((one) => [one.process, one.balance])).values()]);
      const inFlight = sum(events.filter(({ recorded }) => recorded?.includes(id)).map(({ amount }) => amount));
      const end = own("complete").length === processes.length ? "finds" : own("abort").length ? "is aborted" : "never";
      return { id, balances, inFlight, total: balances + inFlight, end };
    });
  }

  function checkChangedText(expect, json, run, query) {
    const [question, answer, ...more] = run.captions.filter(({ read }) => !read).map(({ say }) => say);
    const changed = json.events.find(({ message }) => message && [query.drop, query.delay].includes(message));
    const lost = (query.drop && changed.amount) || 0;
    expect(more.length === 0 && question.startsWith("What if"), "it keeps the original text");
    expect(`${amounts(question)}` === `${changed?.amount ?? ""}`, question);
    const figures = results(json).flatMap(({ id, balances, inFlight, total, end }) => {
      const sentence = answer.split("Snapshot ").find((one) => one.startsWith(`${id} ${end}`));
      const isRight = end === "finds" && total === json.expected;
      const isExact = isRight && !run.violations.some(({ snapshot }) => snapshot === id);
      expect(sentence?.includes("exact") === isExact, answer);
      expect(end === "finds" || query.drop, answer);
      return end === "finds" ? [balances, inFlight, total, ...(isRight ? [] : [json.expected])] : [];
    });
    if (results(json).length === 0) {
      const balances = sum([...new Map([...Object.entries(json.balances), ...json.events.map((one) => [one.process, one.balance])]).values()]);
      figures.push(balances, json.expected - balances - lost);
      expect(!answer.includes("exact"), answer);
    }
    expect(`${amounts(answer)}` === `${[...figures, ...(lost ? [lost] : [])]}`, answer);
  }

  function checkOriginalText(expect, json, run) {
    const found = results(json);
    const readings = run.captions.flatMap(({ balance }) => balance ?? []);
    for (const { say, ask, answers, right, after } of run.captions) {
      const known = [json.expected, sum(readings), ...Object.values(json.balances)];
      found.forEach(({ inFlight, total }) => known.push(inFlight, total));
      const isLast = after === run.captions.at(-1).after;
      json.events.filter(({ seq }) => isLast || seq <= after).forEach(({ amount, balance }) => known.push(amount, balance));
      expect(amounts(say ?? "").every((amount) => known.includes(amount)), say);
      expect(!say?.includes("exact") || found.every(({ total }) => total === json.expected), say);
      expect(!ask?.includes("What total") || answers[right] === `$${found[0].total}`, ask);
    }
  }

  function checkPictures(expect, json, run) {
    const state = new CutState(json, run.lost);
    const complete = results(json).flatMap(({ id, end }) => (end === "finds" ? id : []));
    for (const event of json.events) {
      state.apply(event);
      const later = json.events.slice(event.seq).filter(isReceipt);
      for (const lane of state.lanes.values()) {
        const receipts = later.filter(({ from, process }) => from === lane.from && process === lane.to);
        for (const recording of state.recordings.values()) {
          const isOpen = state.recorded(recording).includes(lane);
          lane.queue.filter(({ snapshot }) => snapshot === null).forEach((flight, index) => {
            const isCaught = receipts.find(({ message }) => message === flight.id)?.recorded?.includes(recording.id);
            const isDue = complete.includes(recording.id) && recording.parts.has(lane.to) && !recording.isLate(lane.from, flight);
            const isMissed = isDue && index === 0 && !isCaught && receipts[0]?.message === flight.id;
            const where = `${flight.id} after event ${event.seq}`;
            expect(state.willCatch(recording, lane, flight) === Boolean(isCaught && recording.parts.has(lane.to)), where);
            expect(!(isMissed && isOpen), `the channel of ${where} is drawn as recorded`);
            seen.caught += isCaught ? 1 : 0;
            seen.missed += isMissed ? 1 : 0;
          });
        }
      }
      const next = json.events[event.seq];
      if (next && isReceipt(next)) {
        expect(state.flight(next), `event ${next.seq} receives a message that isn't drawn`);
        seen.copies += state.flight(next)?.isCopy ? 1 : 0;
      }
    }
  }

  /** Counts where each transfer crosses the drawn cut. A zigzag may be crossed twice, which is no crossing. */
  async function checkCuts(expect, json, run) {
    const diagram = await get("/api/diagram", { log: run.log });
    const picture = document.body.appendChild(document.createElement("space-time"));
    const side = (a, b, c) => Math.sign((b.x - a.x) * (c.y - a.y) - (b.y - a.y) * (c.x - a.x));
    for (const { snapshot, records } of diagram.cuts) {
      picture.show(json.processes, diagram, snapshot);
      const lanes = [...picture.querySelectorAll(".lane")].map(({ y1 }) => y1.baseVal.value);
      const segments = [...picture.querySelectorAll(".cut.chosen polyline, polyline.cut.chosen")].flatMap(({ points }) =>
        [...points].slice(1).map((point, index) => [points[index], point]),
      );
      const unrecorded = lanes.filter((_, index) => !(json.processes[index] in records));
      expect(!unrecorded.some((y) => segments.some(([a, b]) => a.y <= y && y <= b.y)), "a cut crosses a branch that hasn't recorded");
      seen.partial += unrecorded.length;
      picture.querySelectorAll(".message").forEach((line, index) => {
        const { message, to, amount, received, recorded, forward, backward } = diagram.messages[index];
        const [x1, y1, x2, y2] = [line.x1, line.y1, line.x2, line.y2].map(({ baseVal }) => baseVal.value);
        if (amount === null || !(to in records) || unrecorded.some((y) => (y - y1) * (y - y2) <= 0)) {
          return;
        }
        // Moving the arrow a little keeps it off the cut's corners. One that causes a record is received after it.
        const [p, q] = [{ x: x1 + 0.3, y: y1 + 0.01 }, { x: x2 + 0.3, y: y2 + 0.01 }];
        const crosses = segments.filter(([a, b]) => side(p, q, a) !== side(p, q, b) && side(a, b, p) !== side(a, b, q)).length % 2 === 1;
        const where = `${message} and the cut of ${snapshot}`;
        const isCaught = recorded.includes(snapshot);
        expect(crosses === [...forward, ...backward].includes(snapshot), where);
        expect(!crosses || isCaught || line.matches(".lost, .backward, .open"), `${where}: it looks plain`);
        // A planted bug breaks this rule, which is its lesson.
        expect(json.bug !== null || crosses || !isCaught, `${where}: it is caught`);
        seen.uncaught += line.matches(".lost") ? 1 : 0;
        seen.stubs += crosses && received === null ? 1 : 0;
        seen.crossing += crosses ? 1 : 0;
      });
    }
    picture.remove();
  }

  async function check(query) {
    const link = new URL(`?${new URLSearchParams({ ...query, t: 0 })}`, location.href).href;
    const expect = (holds, what) => holds || seen.faults.push(`${link}: ${what}`);
    history.replaceState(null, "", link);
    const app = new App();
    await openLink(app);
    const { json, log } = app.player;
    const run = app.runs.get(log);
    expect(linkTo(app) === link, `its link is ${linkTo(app)}`);
    (Object.keys(query).length > 1 ? checkChangedText : checkOriginalText)(expect, json, run, query);
    checkPictures(expect, json, run);
    await checkCuts(expect, json, run);
    seen.runs++;
    const mayChange = app.logs.find(({ id }) => id === log).forks.includes("changes");
    return json.events.filter(({ type }) => mayChange && type.endsWith("send")).map(({ message }) => message);
  }

  for (const { id: lesson } of await get("/api/lessons")) {
    for (const message of await check({ lesson })) {
      await check({ lesson, drop: message });
      await check({ lesson, delay: message });
    }
    for (const seed of [1, 2, 3, 4, 5]) {
      await check({ lesson, seed });
    }
  }
  return seen;
}
