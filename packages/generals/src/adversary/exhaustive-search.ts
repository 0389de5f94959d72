/**
 * Enumerates all executions of a protocol. Two traitors among five generals already have millions of strategies, but a
 * general's next state depends only on the messages that it receives. So each receiver is enumerated separately, and
 * equal states are merged with their multiplicities:
 *
 *     messages to general 1  ─► its states, with counts ─┐
 *     messages to general 2  ─► its states, with counts ─┼─► all combinations, with products of counts
 *     messages to general 3  ─► its states, with counts ─┘
 *
 * The totals equal those of running every execution individually.
 */
import { integerWithin, type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import { GeneralsError } from '../errors.ts';
import { keyOf } from '../json.ts';
import { Keyring, type Rounds, type SendContext, type Value } from '../synchronous/rounds.ts';
import { type Execution, run } from '../synchronous/run.ts';
import { validated } from '../synchronous/validated-protocol.ts';
import { dueValue, verdictOn } from '../synchronous/verdict.ts';
import { checkNodes, valuesOf } from '../validation.ts';

const OPTION_NAMES: OptionNames<ExploreAllOptions> = { nodes: true, traitors: true, silence: true, limit: true };

/** Options of {@link exploreAll}. */
export interface ExploreAllOptions {
  /** The number of generals, 2..64. */
  readonly nodes: number;
  /** Number of traitors. Every subset of this size is tried. */
  readonly traitors: number;
  /**
   * Whether a traitor may omit any message, in addition to the omissions that `lies` lists.
   *
   * @defaultValue `false`
   */
  readonly silence?: boolean;
  /**
   * Maximum number of steps. A step is one general's input in one round, or one combination of states. The default
   * takes a few seconds.
   *
   * @defaultValue 1,000,000
   */
  readonly limit?: number;
}

/** The result of {@link exploreAll}. */
export interface ExploreAllResult<Message, V extends Value = Value> {
  /** Number of executions. It is exact up to 2^53. */
  readonly executions: number;
  /** Number of executions in which two loyal generals decide differently (IC1). */
  readonly agreementViolations: number;
  /** Number of executions that violate validity, for example by disobeying a loyal commander (IC2). */
  readonly validityViolations: number;
  /** An execution that violates agreement or validity, or null. */
  readonly example: Execution<Message, V> | null;
}

/** A set of executions that have become indistinguishable. */
interface Branch<State, Message, V> {
  readonly heard: readonly Outcome<State, Message>[];
  readonly keys: Keyring<Message>;
  readonly due: V | undefined;
  count: number;
  /** The inputs and predecessor of one representative execution. */
  readonly inputs: readonly V[];
  readonly before: Branch<State, Message, V> | null;
}

/** A state of one general that the traitors can cause. */
interface Outcome<State, Message> {
  readonly state: State;
  /** An ID that is the same for equal states. */
  readonly id: number;
  count: number;
  /** The messages received in one representative execution, by sender. */
  readonly heard: readonly (readonly Message[])[];
}

/**
 * Runs all executions: every set of traitors, every input of the loyal generals, and every combination of the
 * protocol's `lies`.
 *
 * @throws GeneralsError with the code `too-many-executions` if `limit` is exceeded, or `no-lies` if the protocol has no
 * `lies`.
 * @example
 * ```ts
 * import { exploreAll, oralMessages } from '@dsys/generals';
 *
 * console.log(exploreAll(oralMessages({ traitors: 1 }), { nodes: 3, traitors: 1 }).validityViolations); // → 2
 * ```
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
  const checked = validated(protocol);
  integerWithin('traitors', f, 0, nodes - 1);
  integerWithin('limit', limit, 1, Number.MAX_SAFE_INTEGER);
  if (typeof silence !== 'boolean') throw wrongType('silence', 'a boolean', silence);
  if (checked.lies === undefined && f > 0) {
    throw new GeneralsError(
      'no-lies',
      'exploreAll needs a protocol with a `lies` function that lists the messages of a traitor',
    );
  }

  const budget = new Budget(limit);
  budget.spend(countOfSubsets(nodes, f));
  const total = { executions: 0, agreementViolations: 0, validityViolations: 0 };
  let example: Execution<Message, V> | null = null;
  for (const traitors of subsets(nodes, f)) {
    const search = new Search(checked, { nodes, values, traitors, silence, budget });
    let branches = search.initialBranches();
    for (let round = 1; round <= checked.rounds; round++) branches = search.after(branches, round);

    for (const branch of branches) {
      const { heard, due, count, inputs } = branch;
      const deciding = heard.filter((_, i) => search.loyal[i] !== checked.commander);
      const decisions = deciding.map((outcome) => search.decisionOf(outcome));
      const { agreement, validity } = verdictOn(decisions, due);
      total.executions += count;
      if (!agreement) total.agreementViolations += count;
      if (!validity) total.validityViolations += count;
      if (agreement && validity) continue;

      example ??= run(checked, {
        ...{ nodes, traitors, input: inputs },
        strategy: ({ round, from, to }) => search.traceTo(branch)[round]![search.loyal.indexOf(to)]!.heard[from]!,
      });
    }
  }

  return { ...total, example };
}

class Budget {
  private left: number;
  private readonly limit: number;

  constructor(limit: number) {
    this.left = limit;
    this.limit = limit;
  }

  /** Called before the work, so that an infeasible search fails early. */
  spend(steps: number): void {
    this.left -= steps;
    if (this.left < 0) {
      throw new GeneralsError(
        'too-many-executions',
        `exploring all executions takes more than ${this.limit} steps: use fewer generals, traitors or rounds, or raise \`limit\``,
      );
    }
  }
}

interface SearchParameters<V> {
  readonly nodes: number;
  readonly values: readonly V[];
  readonly traitors: readonly number[];
  readonly silence: boolean;
  readonly budget: Budget;
}

/** All executions with one set of traitors. */
class Search<State, Message, V extends Value> {
  readonly loyal: readonly number[];
  private readonly protocol: Rounds<State, Message, V>;
  private readonly given: SearchParameters<V>;
  private readonly ids = new Map<string, number>();
  private readonly decisions = new Map<number, V>();

  constructor(protocol: Rounds<State, Message, V>, given: SearchParameters<V>) {
    this.protocol = protocol;
    this.given = given;
    this.loyal = Array.from({ length: given.nodes }, (_, i) => i).filter((i) => !given.traitors.includes(i));
  }

  initialBranches(): Branch<State, Message, V>[] {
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

  /** Returns the loyal generals' outcomes in each round up to this branch. Index 0 has the initial states. */
  traceTo(branch: Branch<State, Message, V>): (readonly Outcome<State, Message>[])[] {
    return branch.before === null ? [branch.heard] : [...this.traceTo(branch.before), branch.heard];
  }

  /** Returns the branches after one more round. Equal branches are merged. */
  after(branches: readonly Branch<State, Message, V>[], round: number): Branch<State, Message, V>[] {
    const merged = new Map<string, Branch<State, Message, V>>();
    // Charge the budget for all branches first, because combining is the expensive part.
    const expansions = branches.map((before) => {
      const outcomes = this.loyal.map((_, i) => this.receiveOutcomes(before, round, i));
      this.given.budget.spend(countCombinations(outcomes));
      return { before, outcomes };
    });

    for (const { before, outcomes } of expansions) {
      const { due, inputs } = before;
      const keys = before.keys.with(this.sentToTraitors(before, round));
      const rest = this.idOf([due ?? null, [...keys.heard].sort()]);
      for (const heard of combinations(outcomes)) {
        const key = `${heard.map(({ id }) => id).join()} ${rest}`;
        const count = heard.reduce((product, outcome) => product * outcome.count, before.count);
        const known = merged.get(key);
        if (known === undefined) {
          merged.set(key, { heard, keys, due, inputs, before, count });
        } else {
          known.count += count;
        }
      }
    }

    return [...merged.values()];
  }

  /** Caches decisions, because few final states occur in many combinations. */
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
  private receiveOutcomes(branch: Branch<State, Message, V>, round: number, i: number): Outcome<State, Message>[] {
    const { protocol, loyal } = this;
    const { nodes, values, traitors, silence, budget } = this.given;
    const to = loyal[i]!;
    const honest = Array.from({ length: nodes }, (_, from): readonly Message[] =>
      from === to || traitors.includes(from) ? [] : protocol.say(branch.heard[loyal.indexOf(from)]!.state, round, to),
    );
    const canSay = (message: Message): boolean => branch.keys.canSay(message);
    const choices = traitors.flatMap((from) => {
      const place: SendContext<Message, V> = { round, from, to, nodes, traitors, values, canSay };
      return protocol.lies!(place).map((versions) => {
        const possible = versions.filter((message) => message === null || canSay(message));
        // As in `run`, a forged message is dropped, which is equivalent to silence.
        const isSilent = silence || possible.length < versions.length || versions.length === 0;
        const all = isSilent && !possible.includes(null) ? [...possible, null] : possible;
        return all.map((message) => ({ from, message }));
      });
    });

    budget.spend(countCombinations(choices));
    const outcomes = new Map<number, Outcome<State, Message>>();
    for (const told of combinations(choices)) {
      const heard = honest.map((messages, from) =>
        traitors.includes(from)
          ? told.flatMap((lie) => (lie.from === from && lie.message !== null ? [lie.message] : []))
          : messages,
      );
      const outcome = this.outcome(protocol.hear(branch.heard[i]!.state, round, heard), heard);
      const known = outcomes.get(outcome.id);

      if (known === undefined) {
        outcomes.set(outcome.id, outcome);
      } else {
        known.count++;
      }
    }

    return [...outcomes.values()];
  }

  private sentToTraitors({ heard }: Branch<State, Message, V>, round: number): Message[] {
    const { protocol, loyal } = this;
    if (protocol.signatures === undefined) return [];
    return loyal.flatMap((_, i) => this.given.traitors.flatMap((to) => [...protocol.say(heard[i]!.state, round, to)]));
  }
}

/** Returns the number of combinations. */
const countCombinations = (lists: readonly (readonly unknown[])[]): number =>
  lists.reduce((product, { length }) => product * length, 1);

/** Returns the Cartesian product. */
function combinations<T>(lists: readonly (readonly T[])[]): T[][] {
  return lists.reduce<T[][]>((all, list) => all.flatMap((chosen) => list.map((item) => [...chosen, item])), [[]]);
}

/** Returns the binomial coefficient. */
function countOfSubsets(count: number, size: number): number {
  let sets = 1;
  for (let i = 1; i <= size; i++) sets = (sets * (count - size + i)) / i;
  return sets;
}

/** Returns all sorted subsets of 0..count−1 with this size. */
export function subsets(count: number, size: number, from = 0): number[][] {
  if (size === 0) return [[]];
  const all: number[][] = [];
  for (let first = from; first <= count - size; first++) {
    for (const rest of subsets(count, size - 1, first + 1)) all.push([first, ...rest]);
  }
  return all;
}
