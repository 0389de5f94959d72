/** Runs a history through a demo's pure functions, remembering the state after every step. */
import { type History, pathTo, START } from './history.ts';
import type { Demo, Goal, Run } from './run.ts';

/** The states of one run, computed lazily. Steps are immutable, so cached states stay valid. */
export class Replay<O, A, S> {
  readonly #demo: Demo<O, A, S>;
  readonly #start: S;
  readonly #states = new Map<number, S>();
  readonly #reached = new Map<Goal<A, S>, number>();
  readonly #tries = new Map<Goal<A, S>, string>();
  /** Steps already checked against the goals. A history is append-only. */
  readonly #judged = new Set<number>();

  constructor(demo: Demo<O, A, S>, options: O) {
    this.#demo = demo;
    this.#start = demo.start(options);
  }

  /** The state after step `at`. Throws what the demo's `step` throws. */
  stateAt(history: History<A>, at: number = history.at): S {
    let state = this.#start;
    for (const i of pathTo(history, at)) {
      const known = this.#states.get(i);
      if (known === undefined) this.#states.set(i, (state = this.#demo.step(state, history.steps[i]!.action)));
      else state = known;
    }
    return state;
  }

  /** The narration of step `at`. */
  narrationAt(history: History<A>, at: number = history.at): string {
    if (at === START) return this.#demo.intro(this.#start);
    const { action, parent } = history.steps[at]!;
    return this.#demo.narrate(this.stateAt(history, parent), action, this.stateAt(history, at));
  }

  /** For each goal the first step, on any branch, that reached it; absent when none did. Unplayed steps do not count. */
  reached(history: History<A>, unplayed?: ReadonlySet<number>): Map<Goal<A, S>, number> {
    this.#judge(history, unplayed);
    return new Map(this.#reached);
  }

  /** For each goal, the explanation of the first plausible attempt that failed, if any. */
  tries(history: History<A>, unplayed?: ReadonlySet<number>): Map<Goal<A, S>, string> {
    this.#judge(history, unplayed);
    return new Map(this.#tries);
  }

  #judge(history: History<A>, unplayed?: ReadonlySet<number>): void {
    for (const [step, { action, parent }] of history.steps.entries()) {
      if (this.#judged.has(step) || unplayed?.has(step)) continue;
      this.#judged.add(step);

      const before = this.stateAt(history, parent);
      const after = this.stateAt(history, step);
      for (const goal of this.#demo.goals) {
        if (!this.#reached.has(goal) && goal.reachedBy(before, action, after)) this.#reached.set(goal, step);
        const explanation = this.#tries.has(goal) ? null : (goal.explainFailure?.(before, action, after) ?? null);
        if (explanation !== null) this.#tries.set(goal, explanation);
      }
    }
  }
}

/** Replays a whole run without a page, and returns the digest that the page shows for the same link. */
export function digestOf<O, A, S>(demo: Demo<O, A, S>, run: Run<O, A>): string {
  return demo.digest(new Replay(demo, run.options).stateAt(run.history));
}

/**
 * Replays every step of a link's run. Returns a notice for the reader if it leads to another state than the one that the
 * link stores, and otherwise ''. Throws `RangeError` with a sentence about the first step that does not apply.
 */
export function checkLink<O, A, S>(demo: Demo<O, A, S>, { options, history, digest }: Run<O, A>): string {
  const replay = new Replay(demo, options);
  for (const [i, { action }] of history.steps.entries()) {
    try {
      replay.stateAt(history, i);
    } catch (error) {
      throw new RangeError(
        `This link no longer applies, probably because the code has changed. Step ${i + 1} of ${history.steps.length} ` +
          `(${demo.label(action)}) fails: ${(error as Error).message}`,
      );
    }
  }

  if (digest === undefined || digest === demo.digest(replay.stateAt(history))) return '';
  return 'The code has changed since this link was made. Its steps still apply, but they lead to another state.';
}
