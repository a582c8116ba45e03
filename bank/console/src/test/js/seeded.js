/** Returns a function that draws whole numbers from 0 to just below its argument. The same seed draws the same numbers. */
export function seeded(seed) {
  return (bound) => {
    seed = (Math.imul(seed, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((seed / 2 ** 32) * bound);
  };
}
