/** Formats amounts, times and names for display. */

const WHOLE = new Intl.NumberFormat("en-GB");

/** @param {number|null|undefined} amount */
export function dollars(amount) {
  if (amount === null || amount === undefined) {
    return "unknown";
  }
  return amount < 0 ? `−$${WHOLE.format(-amount)}` : `$${WHOLE.format(amount)}`;
}

/** Says how wrong a total is. @param {number} off how much too large it is */
export function miss(off) {
  return `${dollars(Math.abs(off))} ${off < 0 ? "missing" : "too much"}`;
}

/** Returns, for example, “A, B and D”. @param {string[]} names */
export function listed(names) {
  return new Intl.ListFormat("en-GB").format(names);
}

/** @param {number} count */
export function whole(count) {
  return WHOLE.format(count);
}

/** @param {number} count @param {string} one @param {string} [many] */
export function counted(count, one, many = `${one}s`) {
  return `${WHOLE.format(count)} ${count === 1 ? one : many}`;
}

/** @param {number|null|undefined} micros a duration in microseconds */
export function duration(micros) {
  if (micros === null || micros === undefined) {
    return "–";
  }
  if (micros < 1_000) {
    return `${Math.round(micros)} µs`;
  }
  if (micros < 1_000_000) {
    return `${significant(micros / 1_000)} ms`;
  }
  return micros < 120_000_000
    ? `${significant(micros / 1_000_000)} s`
    : `${Math.floor(micros / 60_000_000)} min ${Math.round((micros % 60_000_000) / 1_000_000)} s`;
}

/** @param {number} micros microseconds since the log's start */
export function clock(micros) {
  const seconds = micros / 1_000_000;
  const minutes = Math.floor(seconds / 60);
  return `${minutes}:${(seconds - minutes * 60).toFixed(2).padStart(5, "0")}`;
}

/** @param {string} name @param {number} [maxLength] */
export function short(name, maxLength = 14) {
  const letters = [...name];
  return letters.length <= maxLength ? name : `${letters.slice(0, maxLength - 1).join("")}…`;
}

/** @param {number} value */
function significant(value) {
  return value >= 100 ? value.toFixed(0) : String(Number(value.toPrecision(3)));
}

/** Returns about five round numbers from 0 to `span`, for the ticks of an axis. @param {number} span @returns {number[]} */
export function ticks(span) {
  const power = 10 ** Math.floor(Math.log10(span / 5));
  const step = power * /** @type {number} */ ([1, 2, 5, 10].find((one) => span / (one * power) <= 5.5));
  return Array.from({ length: Math.floor(span / step) + 1 }, (_, index) => index * step);
}
