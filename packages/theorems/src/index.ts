/**
 * The FLP and CAP impossibility results as executable checks that construct counterexamples for a protocol.
 *
 * @module
 */

export type { Assumption, Leader, Pause } from './assumptions.js';
export { type CheckLassoOptions, checkLasso } from './check-lasso.js';
export { type Classification, type ClassifyOptions, classify } from './classify.js';
export type { Limits, Trace } from './configurations.js';
export { type Consensus, type ConsensusVerdict, checkConsensus } from './consensus.js';
export { type CoreSystemOptions, coreSystem, coresOf } from './core-system.js';
export type { Decided, Decision } from './decisions.js';
export { TheoremsError, type TheoremsErrorCode } from './errors.js';
export { type GilbertLynchOptions, gilbertLynch, type Partition, type Request } from './gilbert-lynch.js';
export { type Lasso, type LassoOptions, type LassoResult, lasso } from './lasso.js';
export type { Rules } from './rules.js';
export {
  type Store,
  type StoreRequest,
  type StoreStep,
  type StoreTrial,
  type StoreScenarioOptions,
  runStoreScenario,
} from './try-store.js';
export { type Configuration, type Valencies, type ValencyOptions, valency } from './valency.js';
export { type Property, type Trio, protocolWithout } from './without-one.js';
export { type Way, withoutOne, tryStore, type TryStoreOptions, judgeConsensus, type Escape } from './deprecated.js';
