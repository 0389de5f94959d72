/** Deprecated names of exports, kept for compatibility. */

import { runStoreScenario, type StoreScenarioOptions } from './cap/store-scenario.js';
import type { Assumption } from './flp/assumptions.js';
import { checkConsensus } from './flp/consensus.js';
import type { ThreeProcessState } from './flp/example-protocols.js';
import { protocolWithout } from './flp/example-protocols.js';
import type { Trace } from './state-space/configuration-graph.js';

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
