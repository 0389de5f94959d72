/**
 * All executions of a protocol. Two traitors among five generals can tell millions of stories, yet a general's state after
 * a round depends only on what *it* heard. So the lies to each general are tried apart, equal states are merged, and the number
 * of ways that lead there is kept beside them:
 *
 *     lies to general 1  ─► its states, with counts ─┐
 *     lies to general 2  ─► its states, with counts ─┼─► all combinations, with products of counts
 *     lies to general 3  ─► its states, with counts ─┘
 *
 * The counts are those of single executions, as if each had been run on its own.
 */
import { type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import { checkInteger, checkNodes, valuesOf } from './checked.js';
import { GeneralsError } from './errors.js';
import { guarded } from './guarded.js';
import { keyOf } from './plain.js';
import { Keyring, type Place, type Rounds, type Value } from './rounds.js';
import { type Execution, run } from './run.js';
import { dueValue, verdictOn } from './verdict.js';

const OPTION_NAMES: OptionNames<ExploreAllOptions> = { nodes: true, traitors: true, silence: true, limit: true };

/** The executions to be tried. */
export interface ExploreAllOptions {
  /** The number of generals, 2..64. */
  readonly nodes: number;
  /** The number of traitors. Every set of so many generals is tried. */
  readonly traitors: number;
  /** Whether a traitor may also leave out each of its messages. Default false: it may where `lies` says so. */
  readonly silence?: boolean;
  /** Most steps: a step is what one general hears in one round, or one combination of states. Default 1 million, some seconds. */
  readonly limit?: number;
}

/** How all executions ended, in numbers. */
export interface ExploreAllResult<Message, V extends Value = Value> {
  /** How many executions there are: exact up to 2^53. */
  readonly executions: number;
  /** In how many of them two loyal generals decide differently (IC1). */
  readonly agreementViolations: number;
  /** In how many of them validity is broken, such as by lieutenants who disobey a loyal commander (IC2). */
  readonly validityViolations: number;
  /** @deprecated Use `agreementViolations`. */
  readonly disagreements: number;
  /** @deprecated Use `validityViolations`. */
  readonly disobediences: number;
  /** One execution that breaks a promise, or null where none does. */
  readonly example: Execution<Message, V> | null;
}

/** A set of executions that nobody can tell apart any more. */
interface Branch<State, Message, V> {
  readonly heard: readonly Outcome<State, Message>[];
  readonly keys: Keyring<Message>;
  readonly due: V | undefined;
  count: number;
  /** How one of them came here. */
  readonly inputs: readonly V[];
  readonly before: Branch<State, Message, V> | null;
}

/** A state that lies can bring one general to. */
interface Outcome<State, Message> {
  readonly state: State;
  /** A number that equal states share. */
  readonly id: number;
  count: number;
  /** Messages that brought it there in one of the executions, by sender. */
  readonly heard: readonly (readonly Message[])[];
}

/**
 * Tries all executions with so many traitors: every set of them, every input of the loyal, every combination of lies. Throws
 * `GeneralsError` too-many-executions beyond the limit, and no-lies for a protocol that has no `lies`.
 */
export function exploreAll<State, Message, V extends Value = Value>(
  protocol: Rounds<State, Message, V>,
  options: ExploreAllOptions,
): ExploreAllResult<Message, V> {
  const {
    nodes,
    traitors: f,
    silence = false,
    limit = 1_000_000,
  } = resolveOptions('exploreAll', options, OPTION_NAMES, { suggestions: { maxSteps: 'limit' } });
  checkNodes(nodes);
  const values = valuesOf(protocol, nodes);
  const watched = guarded(protocol);
  checkInteger('traitors', f, 0, nodes - 1);
  checkInteger('limit', limit, 1, Number.MAX_SAFE_INTEGER);
  if (typeof silence !== 'boolean') throw wrongType('silence', 'a boolean', silence);
  if (watched.lies === undefined && f > 0)
    throw new GeneralsError('no-lies', 'all executions can only be tried if the protocol has a function `lies`');
  const budget = new Budget(limit);
  budget.spend(countOfSubsets(nodes, f));
  const total = { executions: 0, agreementViolations: 0, validityViolations: 0 };
  let example: Execution<Message, V> | null = null;
  for (const traitors of subsets(nodes, f)) {
    const cast = new Cast(watched, { nodes, values, traitors, silence, budget });
    let branches = cast.beginnings();
    for (let round = 1; round <= watched.rounds; round++) branches = cast.after(branches, round);
    for (const branch of branches) {
      const { heard, due, count, inputs } = branch;
      const deciding = heard.filter((_, i) => cast.loyal[i] !== watched.commander);
      const decisions = deciding.map((outcome) => cast.decisionOf(outcome));
      const { agreement, validity } = verdictOn(decisions, due);
      total.executions += count;
      if (!agreement) total.agreementViolations += count;
      if (!validity) total.validityViolations += count;
      if (agreement && validity) continue;
      example ??= run(watched, {
        ...{ nodes, traitors, input: inputs },
        strategy: ({ round, from, to }) => cast.wayTo(branch)[round]![cast.loyal.indexOf(to)]!.heard[from]!,
      });
    }
  }
  return { ...total, disagreements: total.agreementViolations, disobediences: total.validityViolations, example };
}

class Budget {
  private left: number;
  private readonly limit: number;

  constructor(limit: number) {
    this.left = limit;
    this.limit = limit;
  }

  /** Called before the work is done, so that a hopeless exploration is refused at once. */
  spend(steps: number): void {
    this.left -= steps;
    if (this.left < 0)
      throw new GeneralsError(
        'too-many-executions',
        `all executions take more than ${this.limit} steps: have fewer generals, traitors or rounds, or raise \`limit\``,
      );
  }
}

interface Circumstances<V> {
  readonly nodes: number;
  readonly values: readonly V[];
  readonly traitors: readonly number[];
  readonly silence: boolean;
  readonly budget: Budget;
}

/** All executions with one set of traitors. */
class Cast<State, Message, V extends Value> {
  readonly loyal: readonly number[];
  private readonly protocol: Rounds<State, Message, V>;
  private readonly given: Circumstances<V>;
  private readonly ids = new Map<string, number>();
  private readonly decisions = new Map<number, V>();

  constructor(protocol: Rounds<State, Message, V>, given: Circumstances<V>) {
    this.protocol = protocol;
    this.given = given;
    this.loyal = Array.from({ length: given.nodes }, (_, i) => i).filter((i) => !given.traitors.includes(i));
  }

  beginnings(): Branch<State, Message, V>[] {
    const { protocol, loyal } = this;
    const { nodes, values, traitors, budget } = this.given;
    const { commander } = protocol;
    const choosing = commander === undefined ? loyal : loyal.filter((general) => general === commander);
    budget.spend(values.length ** choosing.length);
    return combinations(choosing.map(() => values)).map((chosen) => {
      const inputs = Array.from({ length: nodes }, (_, general) => chosen[choosing.indexOf(general)] ?? values[0]!);
      return {
        heard: loyal.map((general) => this.outcome(protocol.begin(general, inputs[general]!, nodes), [])),
        keys: new Keyring(protocol, traitors),
        due: dueValue(inputs, loyal, commander),
        ...{ count: 1, inputs, before: null },
      };
    });
  }

  /** For each round, what the loyal generals heard on the way to this branch; of round 0 their first states. */
  wayTo(branch: Branch<State, Message, V>): (readonly Outcome<State, Message>[])[] {
    return branch.before === null ? [branch.heard] : [...this.wayTo(branch.before), branch.heard];
  }

  /** The branches after one more round, equal ones merged. */
  after(branches: readonly Branch<State, Message, V>[], round: number): Branch<State, Message, V>[] {
    const merged = new Map<string, Branch<State, Message, V>>();
    // All branches hear before any is combined: combining is the greater part of the work, and may turn out to be hopeless.
    const hearings = branches.map((before) => {
      const outcomes = this.loyal.map((_, i) => this.hearing(before, round, i));
      this.given.budget.spend(waysOf(outcomes));
      return { before, outcomes };
    });
    for (const { before, outcomes } of hearings) {
      const { due, inputs } = before;
      const keys = before.keys.with(this.saidToTraitors(before, round));
      const rest = this.idOf([due ?? null, [...keys.heard].sort()]);
      for (const heard of combinations(outcomes)) {
        const key = `${heard.map(({ id }) => id).join()} ${rest}`;
        const count = heard.reduce((product, outcome) => product * outcome.count, before.count);
        const known = merged.get(key);
        if (known === undefined) merged.set(key, { heard, keys, due, inputs, before, count });
        else known.count += count;
      }
    }
    return [...merged.values()];
  }

  /** After the last round few states are left, in many combinations: each decides once. */
  decisionOf({ id, state }: Outcome<State, Message>): V {
    const decision = this.decisions.get(id) ?? this.protocol.decide(state);
    this.decisions.set(id, decision);
    return decision;
  }

  private outcome(state: State, heard: readonly (readonly Message[])[]): Outcome<State, Message> {
    return { state, heard, id: this.idOf(state), count: 1 };
  }

  private idOf(value: unknown): number {
    const key = keyOf(value);
    const id = this.ids.get(key) ?? this.ids.size;
    this.ids.set(key, id);
    return id;
  }

  /** The states that the i-th loyal general can be in after this round. */
  private hearing(branch: Branch<State, Message, V>, round: number, i: number): Outcome<State, Message>[] {
    const { protocol, loyal } = this;
    const { nodes, values, traitors, silence, budget } = this.given;
    const to = loyal[i]!;
    const honest = Array.from({ length: nodes }, (_, from): readonly Message[] =>
      from === to || traitors.includes(from) ? [] : protocol.say(branch.heard[loyal.indexOf(from)]!.state, round, to),
    );
    const canSay = (message: Message): boolean => branch.keys.canSay(message);
    const choices = traitors.flatMap((from) => {
      const place: Place<Message, V> = { round, from, to, nodes, traitors, values, canSay };
      return protocol.lies!(place).map((versions) => {
        const possible = versions.filter((message) => message === null || canSay(message));
        // A forged version is dropped on its way, as in `run`. That leaves silence.
        const isSilent = silence || possible.length < versions.length || versions.length === 0;
        const all = isSilent && !possible.includes(null) ? [...possible, null] : possible;
        return all.map((message) => ({ from, message }));
      });
    });
    budget.spend(waysOf(choices));
    const outcomes = new Map<number, Outcome<State, Message>>();
    for (const told of combinations(choices)) {
      const heard = honest.map((messages, from) =>
        traitors.includes(from)
          ? told.flatMap((lie) => (lie.from === from && lie.message !== null ? [lie.message] : []))
          : messages,
      );
      const outcome = this.outcome(protocol.hear(branch.heard[i]!.state, round, heard), heard);
      const known = outcomes.get(outcome.id);
      if (known === undefined) outcomes.set(outcome.id, outcome);
      else known.count++;
    }
    return [...outcomes.values()];
  }

  private saidToTraitors({ heard }: Branch<State, Message, V>, round: number): Message[] {
    const { protocol, loyal } = this;
    if (protocol.signatures === undefined) return [];
    return loyal.flatMap((_, i) => this.given.traitors.flatMap((to) => [...protocol.say(heard[i]!.state, round, to)]));
  }
}

/** How many combinations there are. */
const waysOf = (lists: readonly (readonly unknown[])[]): number =>
  lists.reduce((product, { length }) => product * length, 1);

/** One of each list, in all ways. No lists have one combination, the empty one. */
function combinations<T>(lists: readonly (readonly T[])[]): T[][] {
  return lists.reduce<T[][]>((all, list) => all.flatMap((chosen) => list.map((item) => [...chosen, item])), [[]]);
}

/** How many sets of `size` there are among `count`. */
function countOfSubsets(count: number, size: number): number {
  let sets = 1;
  for (let i = 1; i <= size; i++) sets = (sets * (count - size + i)) / i;
  return sets;
}

/** All sets of `size` of the numbers 0..count−1, each in order. */
export function subsets(count: number, size: number, from = 0): number[][] {
  if (size === 0) return [[]];
  const all: number[][] = [];
  for (let first = from; first <= count - size; first++)
    for (const rest of subsets(count, size - 1, first + 1)) all.push([first, ...rest]);
  return all;
}
