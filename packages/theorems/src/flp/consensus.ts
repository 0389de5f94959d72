/**
 * The three properties of consensus. No deterministic asynchronous protocol has all three if one process may crash
 * (Fischer, Lynch and Paterson 1985, §2).
 */
import type { TransitionSystem } from '@dsys/check';
import { resolveOptions, wrongType } from '@dsys/codec';
import {
  configurationsOf,
  type Limits,
  limitsOf,
  type Trace,
  tooManyStates,
  traceTo,
} from '../state-space/configuration-graph.ts';
import { checkedSystem } from '../state-space/validation.ts';
import { type Decision, valuesIn } from './decisions.ts';
import { type Lasso, lasso } from './lasso.ts';

/** The state fields that {@link checkConsensus} reads. Each list has one item per process. */
export interface Consensus {
  readonly inputs: readonly Decision[];
  readonly decisions: readonly (Decision | null)[];
  readonly crashed: readonly boolean[];
}

/** For each property, null if it holds in every run, and otherwise a counterexample. */
export interface ConsensusVerdict {
  /** No two processes decide differently. */
  readonly agreement: Trace | null;
  /** A decision is the input of some process. */
  readonly validity: Trace | null;
  /** Every process that doesn't crash decides. */
  readonly termination: Lasso | null;
}

/**
 * Checks agreement, validity and termination in all runs. Every action that stays enabled must eventually happen,
 * except actions that crash a process.
 *
 * @example
 * ```ts
 * import { checkConsensus, protocolWithout } from '@dsys/theorems';
 *
 * const { agreement, termination } = checkConsensus(protocolWithout('termination'));
 * console.log(agreement, termination !== null); // → null true
 * ```
 */
export function checkConsensus<S extends Consensus>(
  system: TransitionSystem<S>,
  limits: Limits = {},
): ConsensusVerdict {
  const checkedLimits = limitsOf(resolveOptions('checkConsensus', limits, { maxStates: true, signal: true }));
  const checked = checkedSystem(system);
  const found = configurationsOf(checked, { ...checkedLimits, note: broken });
  if (!found.isComplete) throw tooManyStates(checkedLimits.maxStates);

  const traceToFirst = (what: keyof ReturnType<typeof broken>): Trace | null => {
    const id = found.notes.findIndex((note) => note[what]);
    return id === -1 ? null : traceTo(found, id);
  };

  const ending = lasso(checked, {
    ...checkedLimits,
    decided: ({ decisions, crashed }) => (decisions.every((value, i) => value !== null || crashed[i]) ? true : null),
    fairActions: (state) =>
      [...checked.next(state)].filter((step) => !isCrash(state, step.state)).map(({ action }) => action),
  });

  return {
    agreement: traceToFirst('agreement'),
    validity: traceToFirst('validity'),
    termination: ending.decides ? null : ending.lasso,
  };
}

const isCrash = (before: Consensus, after: Consensus): boolean =>
  after.crashed.some((isDown, i) => isDown && !before.crashed[i]);

function broken({ inputs, decisions, crashed }: Consensus): { agreement: boolean; validity: boolean } {
  for (const [name, list] of Object.entries({ inputs, decisions, crashed })) {
    if (!Array.isArray(list) || list.length === 0 || list.length !== inputs.length) {
      throw wrongType(`state.${name}`, 'a list with an item for each process', list);
    }
  }

  if (!crashed.every((each) => typeof each === 'boolean')) {
    throw wrongType('state.crashed', 'a list of booleans', crashed);
  }

  const values = valuesIn(inputs);
  const made = valuesIn(decisions);
  return { agreement: new Set(made).size > 1, validity: made.some((value) => !values.includes(value)) };
}
