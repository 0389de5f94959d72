/**
 * Valency: the values that can still be decided (Fischer, Lynch and Paterson, *Impossibility of Distributed Consensus with One
 * Faulty Process*, 1985, §3).
 *
 *     bivalent ──► bivalent ──► bivalent ──► critical ─┬─► 0-valent ──► 0 is decided
 *                                                      └─► 1-valent ──► 1 is decided
 *
 * An adversarial scheduler can prevent a decision as long as the system is bivalent. FLP shows that there is a
 * bivalent initial configuration, and that another bivalent one is always reachable. From a critical configuration,
 * every step settles the value. It exists only if something is bounded, such as the number of ballots.
 */
import type { TransitionSystem } from '@dsys/check';
import { type OptionNames, resolveOptions, wrongType } from '@dsys/codec';
import { TheoremsError } from '../errors.ts';
import {
  type Configurations,
  checkFunction,
  configurationsOf,
  type Limits,
  limitsOf,
  tooManyStates,
  traceTo,
} from '../state-space/configuration-graph.ts';
import { checkedSystem } from '../state-space/validation.ts';
import { Ballot, type Decided, type Decision } from './decisions.ts';

const OPTION_NAMES: OptionNames<ValencyOptions<unknown>> = { decided: true, maxStates: true, signal: true };

/** Options of {@link valency}. */
export interface ValencyOptions<S> extends Limits {
  /** Returns the decision in a state. */
  readonly decided: Decided<S>;
}

/** A configuration, and where each of its steps leads. */
export interface Configuration {
  /** The values that can still be decided from here: none, one (univalent), or more (bivalent). */
  readonly valency: readonly Decision[];
  /** The actions that lead here from initial configuration number `from`. */
  readonly path: readonly string[];
  readonly from: number;
  readonly steps: readonly { readonly action: string; readonly valency: readonly Decision[] }[];
}

/** The result of {@link valency}. */
export interface Valencies {
  /** Total number of configurations. */
  readonly configurations: number;
  /** Number of configurations from which two or more values can be decided. */
  readonly bivalent: number;
  /** Number of configurations from which exactly one value can be decided, by value. */
  readonly univalent: ReadonlyMap<Decision, number>;
  /** Number of configurations from which no value can be decided. */
  readonly undecidable: number;
  /** Number of configurations that contain a decision. */
  readonly decided: number;
  /** Number of configurations that contain different decisions. */
  readonly disagreeing: number;
  /** Number of bivalent configurations whose every step settles the value. */
  readonly critical: number;
  /** The initial configurations. */
  readonly initial: readonly Configuration[];
  /** The critical configuration that is reached in the fewest steps. */
  readonly firstCritical: Configuration | null;
  /**
   * Returns the configuration at the end of a path from initial configuration `from` (default 0). Throws a
   * {@link TheoremsError} with the code `no-such-step` for an invalid path.
   */
  after(path: readonly string[], from?: number): Configuration;
}

/**
 * Computes the valency of every configuration: the set of values that can still be decided from it. Each configuration
 * takes a few hundred bytes.
 *
 * @throws TheoremsError with the code `too-many-states` if the system exceeds `maxStates`.
 * @example
 * ```ts
 * import { valency } from '@dsys/theorems';
 *
 * const choice = {
 *   initial: () => [''],
 *   next: (state: string) => (state === '' ? ['a', 'b'].map((value) => ({ action: value, state: value })) : []),
 * };
 * console.log(valency(choice, { decided: (state) => state || null }).critical); // → 1
 * ```
 */
export function valency<S>(system: TransitionSystem<S>, options: ValencyOptions<S>): Valencies {
  const { decided } = resolveOptions('valency', options, OPTION_NAMES);
  checkFunction('decided', decided);
  const { maxStates } = limitsOf(options);
  const ballot = new Ballot();
  const found = configurationsOf(checkedSystem(system), { ...options, note: (state) => ballot.bitsOf(decided(state)) });
  if (!found.isComplete) throw tooManyStates(maxStates);
  return new Finding(found, ballot);
}

class Finding implements Valencies {
  readonly configurations: number;
  readonly bivalent: number = 0;
  readonly univalent: Map<Decision, number> = new Map();
  readonly undecidable: number = 0;
  readonly decided: number = 0;
  readonly disagreeing: number = 0;
  readonly critical: number = 0;
  readonly firstCritical: Configuration | null = null;
  private readonly found: Configurations<number>;
  private readonly ballot: Ballot;
  private readonly bits: Int32Array;

  constructor(found: Configurations<number>, ballot: Ballot) {
    this.found = found;
    this.ballot = ballot;
    this.bits = reachable(found);
    this.configurations = found.notes.length;

    for (const [id, own] of found.notes.entries()) {
      const bits = this.bits[id]!;
      if (own !== 0) this.decided++;
      if (isSeveral(own)) this.disagreeing++;

      if (bits === 0) {
        this.undecidable++;
      } else if (isSeveral(bits)) {
        this.bivalent++;
      } else {
        const [value] = ballot.valuesOf(bits);
        this.univalent.set(value!, (this.univalent.get(value!) ?? 0) + 1);
      }

      if (!this.isCritical(id)) continue;

      this.critical++;
      this.firstCritical ??= this.configuration(id);
    }
  }

  get initial(): readonly Configuration[] {
    return Array.from({ length: this.found.initial }, (_, id) => this.configuration(id));
  }

  after(path: readonly string[], from = 0): Configuration {
    if (!Array.isArray(path)) throw wrongType('path', 'a list of actions', path);

    const { next, actions, initial } = this.found;
    if (!(Number.isInteger(from) && from >= 0 && from < initial)) {
      throw new TheoremsError(
        'no-such-step',
        `The initial configuration must be a number from 0 to ${initial - 1}, got ${String(from)}.`,
      );
    }

    let id = from;
    for (const [place, action] of path.entries()) {
      const step = actions[id]!.indexOf(action);
      if (step === -1) {
        throw new TheoremsError(
          'no-such-step',
          `Step ${place + 1} of the path, "${String(action)}", is not enabled in that configuration.`,
        );
      }
      id = next[id]![step]!;
    }

    return { ...this.configuration(id), path: [...path], from };
  }

  /** Self-loops are ignored. */
  private isCritical(id: number): boolean {
    if (!isSeveral(this.bits[id]!)) return false;
    const others = this.found.next[id]!.filter((after) => after !== id);
    return others.length > 0 && others.every((after) => !isSeveral(this.bits[after]!));
  }

  private configuration(id: number): Configuration {
    const { next, actions } = this.found;
    const steps = next[id]!.flatMap((after, step) =>
      after === id ? [] : [{ action: actions[id]![step]!, valency: this.valencyOf(after) }],
    );
    return { valency: this.valencyOf(id), ...traceTo(this.found, id), steps };
  }

  private valencyOf(id: number): Decision[] {
    return this.ballot.valuesOf(this.bits[id]!);
  }
}

const isSeveral = (bits: number): boolean => (bits & (bits - 1)) !== 0;

/**
 * Returns the decisions reachable from each configuration, by backward propagation to a fixed point. Each configuration
 * is visited at most once per value.
 */
function reachable({ notes, next }: Configurations<number>): Int32Array {
  const bits = Int32Array.from(notes);
  const { starts, before } = backwards(next);
  const waiting: number[] = [];
  for (const [id, own] of notes.entries()) if (own !== 0) waiting.push(id);

  for (let id = waiting.pop(); id !== undefined; id = waiting.pop()) {
    for (let at = starts[id]!; at < starts[id + 1]!; at++) {
      const from = before[at]!;
      if ((bits[from]! | bits[id]!) === bits[from]!) continue;
      bits[from]! |= bits[id]!;
      waiting.push(from);
    }
  }

  return bits;
}

/** Reverses the graph. The predecessors of `id` are `before[starts[id]..starts[id + 1])`. */
function backwards(next: readonly (readonly number[])[]): { starts: Int32Array; before: Int32Array } {
  const starts = new Int32Array(next.length + 1);
  for (const those of next) for (const to of those) starts[to + 1]!++;
  for (let id = 0; id < next.length; id++) starts[id + 1]! += starts[id]!;
  const before = new Int32Array(starts[next.length]!);
  const filled = starts.slice();
  for (const [from, those] of next.entries()) for (const to of those) before[filled[to]!++] = from;
  return { starts, before };
}
