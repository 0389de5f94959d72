/**
 * The user's steps, as a tree. Going back and choosing a different action starts a branch; nothing is discarded.
 *
 *     add ── remove ── reweight        steps 0, 1, 2
 *        └── add ── points             steps 3, 4: their parents are 0 and 3
 *
 * A history is plain data, so it can be encoded in a link and decoded from one.
 */
export interface History<Action> {
  /** In the order in which they were done; a step's parent is always earlier in the list. */
  readonly steps: readonly Step<Action>[];
  /** The step that is shown, -1 for the start. */
  readonly at: number;
}

/** One action and the step it followed, -1 for the start. */
export interface Step<Action> {
  readonly action: Action;
  readonly parent: number;
}

/** Nothing done yet. */
export const START = -1;

/** A history with nothing in it. */
export const emptyHistory = <A>(): History<A> => ({ steps: [], at: START });

/** Does `action` after the step that is shown. */
export function record<A>(history: History<A>, action: A): History<A> {
  return { steps: [...history.steps, { action, parent: history.at }], at: history.steps.length };
}

/** Moves one step back. Has no effect at the start. */
export function back<A>(history: History<A>): History<A> {
  return history.at === START ? history : { ...history, at: history.steps[history.at]!.parent };
}

/** Moves one step forward along the newest branch. Has no effect at its end. */
export function forward<A>(history: History<A>): History<A> {
  const next = followers(history, history.at).at(-1);
  return next === undefined ? history : { ...history, at: next };
}

/** Shows step `at`. Throws `RangeError` unless there is one. */
export function goTo<A>(history: History<A>, at: number): History<A> {
  if (!Number.isInteger(at) || at < START || at >= history.steps.length)
    throw new RangeError(`step must be ${START}..${history.steps.length - 1}, got ${at}`);
  return { ...history, at };
}

/** Removes these steps, which must include all that follow them, and shows the start. The other steps are renumbered. */
export function without<A>({ steps }: History<A>, removed: ReadonlySet<number>): History<A> {
  const kept = [...steps.keys()].filter((step) => !removed.has(step));
  const renumbered = (step: number): number => (step === START ? START : kept.indexOf(step));
  return { steps: kept.map((i) => ({ action: steps[i]!.action, parent: renumbered(steps[i]!.parent) })), at: START };
}

/** Steps from the start to step `at`, both included. */
export function pathTo<A>(history: History<A>, at: number = history.at): number[] {
  const path: number[] = [];
  for (let i = at; i !== START; i = history.steps[i]!.parent) path.push(i);
  return path.reverse();
}

/** The line that is shown: the path to the current step, and on along the newest branch to its end. */
export function line<A>(history: History<A>): number[] {
  const whole = pathTo(history);
  for (let next = followers(history, history.at).at(-1); next !== undefined; next = followers(history, next).at(-1))
    whole.push(next);
  return whole;
}

/** Steps done right after step `at`, the oldest first. More than one is a fork. */
export function followers<A>(history: History<A>, at: number): number[] {
  return history.steps.flatMap((step, i) => (step.parent === at ? [i] : []));
}

/** One row per branch. The first row is the current branch, and the others attach at the step where they diverge. */
export interface Branch {
  /** The step at which the branch diverges. `START` for the first row. */
  readonly from: number;
  readonly steps: readonly number[];
}

/** All branches, starting with the displayed one. */
export function branches<A>(history: History<A>): Branch[] {
  const rows: Branch[] = [{ from: START, steps: line(history) }];
  const drawn = new Set(rows[0]!.steps);
  history.steps.forEach((step, i) => {
    if (drawn.has(i)) return;
    const steps = [i];
    for (let next = followers(history, i)[0]; next !== undefined; next = followers(history, next)[0]) steps.push(next);
    for (const one of steps) drawn.add(one);
    rows.push({ from: step.parent, steps });
  });
  return rows;
}
