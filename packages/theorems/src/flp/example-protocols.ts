/** Three protocols for three processes, of which one may crash. Each violates exactly one property of consensus. */
import type { TransitionSystem } from '@dsys/check';
import { outOfRange } from '@dsys/codec';
import type { Consensus } from './consensus.ts';

type Bit = 0 | 1;

/** The state of the three processes. */
export interface ThreeProcessState extends Consensus {
  readonly inputs: readonly (0 | 1)[];
  readonly decisions: readonly (0 | 1 | null)[];
  /** For each process, a bit mask of the processes whose inputs it knows. */
  readonly knows: readonly number[];
}

/** A property of consensus. */
export type Property = 'agreement' | 'validity' | 'termination';

/** A process's decision, given its own input and the known inputs. Null means that it waits. */
const RULES: Readonly<Record<Property, (own: Bit, known: readonly Bit[]) => Bit | null>> = {
  agreement: (own) => own,
  validity: () => 0,
  termination: (_own, known) => (known.length < 3 ? null : known.includes(0) ? 0 : 1),
};

const PROCESSES = [0, 1, 2];

/**
 * Returns a three-process consensus protocol that violates only this property.
 *
 * @throws RangeError if the property is unknown.
 * @example
 * ```ts
 * import { checkConsensus, protocolWithout } from '@dsys/theorems';
 *
 * console.log(checkConsensus(protocolWithout('validity')).validity !== null); // → true
 * ```
 */
export function protocolWithout(property: Property): TransitionSystem<ThreeProcessState> {
  if (typeof property !== 'string' || !Object.hasOwn(RULES, property)) {
    throw outOfRange('property', 'agreement, validity or termination', property);
  }

  const rule = RULES[property];
  return {
    initial: () => [0, 1, 2, 3, 4, 5, 6, 7].map((bits) => begin(PROCESSES.map((i) => ((bits >> i) & 1) as Bit))),
    *next(state) {
      const { inputs, decisions, crashed, knows } = state;
      for (const i of PROCESSES) {
        if (crashed[i]) continue;

        if (!crashed.includes(true)) {
          yield { action: `crash ${i}`, state: { ...state, crashed: crashed.with(i, true) } };
        }

        if (decisions[i] !== null) continue;

        const known = inputs.filter((_input, j) => (knows[i]! >> j) & 1);
        const value = rule(inputs[i]!, known);
        if (value !== null) {
          yield { action: `${i} decides ${value}`, state: { ...state, decisions: decisions.with(i, value) } };
        } else {
          for (const j of PROCESSES) {
            if (!crashed[j] && !((knows[i]! >> j) & 1)) {
              yield { action: `${i} hears ${j}`, state: { ...state, knows: knows.with(i, knows[i]! | (1 << j)) } };
            }
          }
        }
      }
    },
  };
}

const begin = (inputs: readonly Bit[]): ThreeProcessState => ({
  inputs,
  decisions: [null, null, null],
  crashed: [false, false, false],
  knows: [1, 2, 4],
});
