/** Deprecated names of exports, kept for compatibility. */

import type { Assumption } from './assumptions.js';
import type { Trace } from './configurations.js';
import { checkConsensus } from './consensus.js';
import { runStoreScenario, type StoreScenarioOptions } from './try-store.js';
import type { ThreeProcessState } from './without-one.js';
import { protocolWithout } from './without-one.js';

/** @deprecated Use {@link Trace}. */
export type Way = Trace;

/** @deprecated Use {@link protocolWithout}. */
export const withoutOne: typeof protocolWithout = protocolWithout;

/** @deprecated Use {@link runStoreScenario}. */
export const tryStore: typeof runStoreScenario = runStoreScenario;

/** @deprecated Use {@link StoreScenarioOptions}. */
export type TryStoreOptions = StoreScenarioOptions;

/** @deprecated Use {@link checkConsensus}. */
export const judgeConsensus: typeof checkConsensus = checkConsensus;

/** @deprecated Use {@link Assumption}. */
export type Escape = Assumption;

/** @deprecated Use {@link ThreeProcessState}. */
export type Trio = ThreeProcessState;
