/**
 * The FLP and CAP impossibility results as executable checks that construct counterexamples for a protocol.
 *
 * @module
 */

export { type GilbertLynchOptions, gilbertLynch, type Partition, type Request } from './cap/gilbert-lynch.js';
export { type Classification, type ClassifyOptions, classify } from './cap/pacelc.js';
export {
  runStoreScenario,
  type Store,
  type StoreRequest,
  type StoreScenarioOptions,
  type StoreStep,
  type StoreTrial,
} from './cap/store-scenario.js';
export { TheoremsError, type TheoremsErrorCode } from './errors.js';
export type { Assumption, Leader, Pause } from './flp/assumptions.js';
export { type CheckLassoOptions, checkLasso } from './flp/check-lasso.js';
export { type Consensus, type ConsensusVerdict, checkConsensus } from './flp/consensus.js';
export type { Decided, Decision } from './flp/decisions.js';
export { type Property, protocolWithout, type ThreeProcessState } from './flp/example-protocols.js';
export { type Lasso, type LassoOptions, type LassoResult, lasso } from './flp/lasso.js';
export type { Rules } from './flp/rules.js';
export { type Configuration, type Valencies, type ValencyOptions, valency } from './flp/valency.js';
export type { Limits, Trace } from './state-space/configuration-graph.js';
export { type CoreSystemOptions, coreSystem, coresOf } from './state-space/core-system.js';
