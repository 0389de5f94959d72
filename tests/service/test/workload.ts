/** Commands that take time on the event loop. They advance the virtual clock. */

/** `work` takes `costMs`, and `longestMs` is the most that it has taken in one turn of the event loop. */
export function workload(clock, costMs: number) {
  let turnMs = 0;
  const turn = clock.turn.bind(clock);
  clock.turn = () => {
    turnMs = 0;
    clock.fire();
    return turn();
  };

  const load = {
    costMs,
    longestMs: 0,
    work() {
      clock.stall(load.costMs);
      turnMs += load.costMs;
      load.longestMs = Math.max(load.longestMs, turnMs);
    },
  };
  return load;
}

export const times = (count: number, call: (i: number) => unknown) =>
  Promise.all(Array.from({ length: count }, (_, i) => call(i)));
