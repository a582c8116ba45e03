/**
 * Paces a snapshot in slow motion. A marker may take only microseconds, which no speed makes visible. So no marker
 * arrives until all markers have had time to cross their lanes, and a pause separates the snapshot's steps: a marker
 * arrives, or a branch records. All times are milliseconds on screen.
 */

/**
 * @typedef {import("./cut-state.js").CutState} CutState
 * @typedef {import("./types.js").TraceEvent} TraceEvent
 */

/** How much longer a marker takes to cross its lane each time the speed is halved. */
const MARKER_TIME = 125;
/** The most that the pauses before one kind of step add up to in a snapshot, in crossings of a lane. */
const MAX_PAUSES = 6;
/** A pause that is shorter than a frame is left out, because it would take a whole frame. */
const FRAME = 16;

export class SlowMotion {
  /** How long a marker takes to cross its lane; 0 at normal speed or faster. */
  #crossing = 0;
  #sinceSend = Infinity;
  #sinceStep = Infinity;
  /** The branch that took the last step. */
  #branch = "";
  /** @type {Set<import("./cut-state.js").Flight>} the markers in flight whose speed is limited */
  #markers = new Set();

  /** Lets time pass. @param {number} elapsed @param {number} speed 1 is normal */
  tick(elapsed, speed) {
    this.#crossing = Math.max(0, MARKER_TIME * -Math.log2(speed));
    this.#sinceSend += elapsed;
    this.#sinceStep += elapsed;
    if (this.#crossing === 0) {
      this.release();
    }
    this.#markers.forEach((one) => (one.reach = Math.min(one.reach, one.place) + elapsed / this.#crossing));
  }

  /** Stops limiting the speed of the markers in flight. */
  release() {
    this.#markers.forEach((marker) => (marker.reach = 1));
    this.#markers.clear();
  }

  /** Whether the next event has to wait. @param {TraceEvent} event @param {CutState} state */
  holds(event, state) {
    if (this.#crossing === 0 || !isStep(event)) {
      return false;
    }
    const pause = this.#pause(event, state) - this.#sinceStep;
    if (event.type === "record") {
      return event.process !== this.#branch && pause > 0;
    }
    const wait = Math.max(pause, this.#crossing - this.#sinceSend);
    const marker = state.flight(event);
    if (marker) {
      // The marker must be at the end of its lane when the wait is over.
      marker.reach = Math.max(marker.reach, 1 - wait / this.#crossing);
      if (wait <= 0) {
        this.#markers.delete(marker);
      }
    }
    return wait > 0;
  }

  /** @param {TraceEvent} event the event that has just been applied @param {CutState} state */
  played(event, state) {
    const marker = event.type === "marker-send" && this.#crossing > 0 && state.flight(event);
    if (marker) {
      marker.reach = 0;
      this.#markers.add(marker);
      this.#sinceSend = 0;
    } else if (isStep(event)) {
      this.#sinceStep = 0;
      this.#branch = event.process;
    }
  }

  /** The pause before a step. It is longest if the branch is about to record. @param {TraceEvent} event @param {CutState} state */
  #pause({ process, snapshot }, { processes: { length }, recordings }) {
    const steps = recordings.get(String(snapshot))?.has(process) ? length * (length - 1) : length;
    const pause = this.#crossing * Math.min(1, MAX_PAUSES / steps);
    return pause < FRAME ? 0 : pause;
  }
}

/** @param {TraceEvent} event */
function isStep({ type }) {
  return type === "marker-receive" || type === "record";
}
