/** A demo's run in a page: Vue's view of the history, kept in the address as `#run=…`. */
import {
  type ComputedRef,
  computed,
  nextTick,
  onBeforeUnmount,
  onMounted,
  type Ref,
  ref,
  type ShallowRef,
  shallowRef,
  watch,
} from 'vue';
import {
  back,
  emptyHistory,
  followers,
  forward,
  goTo,
  type History,
  line,
  pathTo,
  record,
  START,
  without,
} from './history.ts';
import { checkLink, Replay } from './replay.ts';
import { type Demo, decodeRun, encodeRun, type Goal, MAX_LINK_LENGTH, MAX_STEPS } from './run.ts';

export interface RunInPage<O, A, S> {
  readonly history: Readonly<ShallowRef<History<A>>>;
  readonly options: Readonly<ShallowRef<O>>;
  readonly state: ComputedRef<S>;
  /** The state before the step that is shown; at the start, the same as `state`. */
  readonly before: ComputedRef<S>;
  /** The action of the step that is shown. */
  readonly action: ComputedRef<A | undefined>;
  readonly sentence: ComputedRef<string>;
  /** The step that reached each goal. A loaded solution counts only as far as the reader has played it. */
  readonly reached: ComputedRef<Map<Goal<A, S>, number>>;
  /** IDs of the goals that were reached in earlier runs: before a reset, or with other options. */
  readonly earlierGoals: Readonly<ShallowRef<readonly string[]>>;
  /** Goals with a failed attempt, and the explanation for each. */
  readonly tries: ComputedRef<Map<Goal<A, S>, string>>;
  /** The goal that the user picked from the list or by a link, until another run begins. */
  readonly chosenGoal: ShallowRef<Goal<A, S> | null>;
  /** The chosen goal, while the run is at its start and Play would show that goal's solution. */
  readonly loadedGoal: ComputedRef<Goal<A, S> | null>;
  readonly digest: ComputedRef<string>;
  /** Why the last action was rejected or a link does not show its run, or '' if there is no error. */
  readonly errorMessage: Ref<string>;
  /** Number of resets so far. Watch it, or use it as a `key`, to clear state that is not part of the run. */
  readonly resetCount: Readonly<Ref<number>>;
  act(action: A): void;
  back(): void;
  forward(): void;
  goTo(step: number): void;
  /** Discards the history and the chosen goal. The options and the reached goals stay. */
  reset(): void;
  /** Replays all steps with these options. */
  setOptions(options: O): void;
  /** Starts a new run, because the current actions may be invalid with other options. */
  begin(options: O): void;
  /**
   * Loads these actions as a branch from the start, for stepping through. If the history has no room for them, the
   * unplayed steps of earlier solutions give way. If that is not enough, or the options differ, they form a separate run.
   */
  load(options: unknown, actions: readonly A[]): void;
  /** Loads the goal's solution, and makes it the chosen goal. */
  choose(goal: Goal<A, S>): void;
  /** The state after any step of this run. */
  stateAt(step: number): S;
  /** The address that replays this run. */
  link(): string;
}

const PREFIX = '#run=';
/** `#goal-ID` loads that goal's solution, for hand-written links. */
const GOAL = '#goal-';

const ANOTHER = 'Press Reset to begin another.';

/** `demo` may change (its keys were loaded): the run is then played again on the new one. */
export function useRun<O, A, S>(demo: Readonly<Ref<Demo<O, A, S>>>): RunInPage<O, A, S> {
  const errorMessage = ref('');
  const history = shallowRef<History<A>>(emptyHistory());
  const options = shallowRef<O>(demo.value.defaults) as ShallowRef<O>;
  const chosenGoal = shallowRef<Goal<A, S> | null>(null);
  const earlierGoals = shallowRef<readonly string[]>([]);
  /** The steps that `load` has added, and that the reader has not been at or beyond. */
  const unplayed = shallowRef<ReadonlySet<number>>(new Set());
  /** The last step that `load` has added. */
  const solutionEnd = ref(START);
  const resetCount = ref(0);
  const replay = computed(() => new Replay(demo.value, options.value));
  const reached = computed(() => replay.value.reached(history.value, unplayed.value));
  const state = computed(() => replay.value.stateAt(history.value));
  const digest = computed(() => demo.value.digest(state.value));
  const action = computed(() =>
    history.value.at === START ? undefined : history.value.steps[history.value.at]!.action,
  );
  const before = computed(() =>
    history.value.at === START
      ? state.value
      : replay.value.stateAt(history.value, history.value.steps[history.value.at]!.parent),
  );

  function move(next: History<A>, nextUnplayed = unplayed.value): void {
    errorMessage.value = '';
    unplayed.value = nextUnplayed.difference(new Set(pathTo(next)));
    history.value = next;
  }

  function act(next: A): void {
    // Use the latest attempt, because a loaded solution may share a prefix with an earlier one.
    const same = followers(history.value, history.value.at).findLast(
      (step) => JSON.stringify(history.value.steps[step]!.action) === JSON.stringify(next),
    );
    // Repeating an existing step does not create a branch.
    if (same !== undefined) return move(goTo(history.value, same));
    if (history.value.steps.length >= MAX_STEPS) {
      errorMessage.value = `A run holds ${MAX_STEPS} events at most. ${ANOTHER}`;
      return;
    }
    const candidate = record(history.value, next);
    try {
      // Every action must be reproducible from the link.
      demo.value.readAction(next);
      if (encoded(candidate).length > MAX_LINK_LENGTH) throw new RangeError(`This run fills its link. ${ANOTHER}`);
      replay.value.stateAt(candidate);
    } catch (error) {
      errorMessage.value = messageOf(error);
      return;
    }
    move(candidate);
  }

  /** New options discard the verdicts on the goals, so the reached ones are saved first. */
  function setOptions(next: O): void {
    const reachedIds = [...reached.value.keys()].map(({ id }) => id);
    earlierGoals.value = [...new Set([...earlierGoals.value, ...reachedIds])];
    options.value = next;
  }

  function load(next: unknown, actions: readonly A[]): void {
    const read = demo.value.readOptions(next);
    const isOther = JSON.stringify(read) !== JSON.stringify(options.value);
    const hasRoom = ({ steps }: History<A>): boolean => steps.length + actions.length <= MAX_STEPS;
    if (!hasRoom(emptyHistory())) {
      errorMessage.value = `A run holds ${MAX_STEPS} events at most, and this one has ${actions.length}.`;
      return;
    }

    if (isOther || !hasRoom(history.value)) {
      const played = without(history.value, unplayed.value);
      setOptions({ ...read });
      move(!isOther && hasRoom(played) ? played : emptyHistory(), new Set());
    }

    const first = history.value.steps.length;
    const loaded = actions.reduce<History<A>>(record, { ...history.value, at: START });
    solutionEnd.value = loaded.at;
    move({ ...loaded, at: START }, unplayed.value.union(new Set(actions.map((_, i) => first + i))));
  }

  function choose(goal: Goal<A, S>): void {
    const solution = goal.solution!();
    load(solution.options, solution.actions);
    chosenGoal.value = goal;
  }

  function begin(next: O): void {
    // A copy gives the new history its own `Replay`, which caches states by step number.
    setOptions({ ...next });
    chosenGoal.value = null;
    move(emptyHistory(), new Set());
  }

  function reset(): void {
    begin(options.value);
    resetCount.value++;
  }

  function readAddress(): void {
    if (location.hash.startsWith(GOAL)) {
      const goal = demo.value.goals.find(({ id }) => id === location.hash.slice(GOAL.length));
      if (goal?.solution === undefined) errorMessage.value = 'This link names a goal that this demo does not have.';
      else choose(goal);
      return;
    }
    if (!location.hash.startsWith(PREFIX)) return;
    try {
      const run = decodeRun(location.hash.slice(PREFIX.length), demo.value);
      const notice = checkLink(demo.value, run);
      options.value = run.options;
      earlierGoals.value = run.earlierGoals ?? [];
      chosenGoal.value = null;
      move(run.history, new Set(run.unplayed));
      errorMessage.value = notice;
    } catch (error) {
      errorMessage.value = messageOf(error);
    }
  }

  const encoded = (whole: History<A>, digest?: string): string =>
    encodeRun({
      demo: demo.value.name,
      version: demo.value.version,
      options: options.value,
      history: whole,
      earlierGoals: earlierGoals.value,
      unplayed: [...unplayed.value],
      ...(digest !== undefined && { digest }),
    });

  function address(): string {
    const isEmpty = history.value.steps.length === 0 && earlierGoals.value.length === 0;
    if (isEmpty && JSON.stringify(options.value) === JSON.stringify(demo.value.defaults)) return '';
    return PREFIX + encoded(history.value, demo.value.hasDigestInLink === true ? digest.value : undefined);
  }

  /** Replaces the URL in place: the browser's back button leaves the page, and the demo's goes back one step. */
  function writeAddress(): void {
    window.history.replaceState(window.history.state, '', address() || location.pathname + location.search);
  }

  function onHashChange(): void {
    if (location.hash.startsWith(PREFIX) || location.hash.startsWith(GOAL)) {
      readAddress();
    } else if (address() !== '') {
      // A heading's anchor has replaced the run, which a reload would lose.
      writeAddress();
    }
  }

  onMounted(() => {
    readAddress();
    addEventListener('hashchange', onHashChange);
    watch([history, options], () => void nextTick(writeAddress));
  });
  onBeforeUnmount(() => removeEventListener('hashchange', onHashChange));

  return {
    history,
    options,
    state,
    before,
    action,
    sentence: computed(() => replay.value.narrationAt(history.value)),
    reached,
    earlierGoals,
    tries: computed(() => replay.value.tries(history.value, unplayed.value)),
    digest,
    chosenGoal,
    loadedGoal: computed(() =>
      history.value.at === START && line(history.value).includes(solutionEnd.value) ? chosenGoal.value : null,
    ),
    errorMessage,
    resetCount,
    act,
    back: () => move(back(history.value)),
    forward: () => move(forward(history.value)),
    goTo: (step) => move(goTo(history.value, step)),
    reset,
    setOptions,
    begin,
    load,
    choose,
    stateAt: (step) => replay.value.stateAt(history.value, step),
    link: () => location.origin + location.pathname + address(),
  };
}

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
