/**
 * The FLP and CAP impossibility results as executable checks that construct counterexamples for a protocol.
 *
 * @module
 */

export { type GilbertLynchOptions, gilbertLynch, type Partition, type Request } from './cap/gilbert-lynch.ts';
export { type Classification, type ClassifyOptions, classify } from './cap/pacelc.ts';
export {
  runStoreScenario,
  type Store,
  type StoreRequest,
  type StoreScenarioOptions,
  type StoreStep,
  type StoreTrial,
} from './cap/store-scenario.ts';
export { TheoremsError, type TheoremsErrorCode } from './errors.ts';
export type { Assumption, Leader, Pause } from './flp/assumptions.ts';
export { type CheckLassoOptions, checkLasso } from './flp/check-lasso.ts';
export { type Consensus, type ConsensusVerdict, checkConsensus } from './flp/consensus.ts';
export type { Decided, Decision } from './flp/decisions.ts';
export { type Property, protocolWithout, type ThreeProcessState } from './flp/example-protocols.ts';
export { type Lasso, type LassoOptions, type LassoResult, lasso } from './flp/lasso.ts';
export type { Rules } from './flp/rules.ts';
export { type Configuration, type Valencies, type ValencyOptions, valency } from './flp/valency.ts';
export type { Limits, Trace } from './state-space/configuration-graph.ts';
export { type CoreSystemOptions, coreSystem, coresOf } from './state-space/core-system.ts';
