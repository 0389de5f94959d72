/**
 * A linearizability checker ({@link linearizable}), a transaction checker ({@link checkTransactions}) and an
 * explicit-state model checker ({@link explore}). Each returns a counterexample when a check fails.
 *
 * @module
 */

export type { Witness } from './explain.js';
export {
  type Exploration,
  type ExploreOptions,
  explore,
  type FoundViolation,
  type Graph,
  type Predicates,
  StateSpace,
} from './explore.js';
export {
  HistoryError,
  type HistoryEvent,
  type Operation,
  operationsOf,
  parseEvent,
  parseHistory,
} from './history.js';
export { LinearizabilitySearch, type LinearizableOptions, linearizable, type Verdict } from './linearizable.js';
export { ILLEGAL, type Model, ModelError, same, textOf } from './model.js';
export { lock } from './models/lock.js';
export { queue } from './models/queue.js';
export { casRegister, keyValue, register } from './models/register.js';
export { type Members, set } from './models/set.js';
export { type SequentialVerdict, sequentiallyConsistent } from './sequential.js';
export { type SessionOptions, type SessionViolation, sessionGuarantees } from './sessions.js';
export {
  canonicalUnder,
  leastOf,
  permutations,
  type Transition,
  type TransitionSystem,
  type WorldSystemOptions,
  worldSystem,
} from './system.js';
export { checkTransactions, ISOLATION_LEVELS } from './transactions/check.js';
export type {
  Anomaly,
  AnomalyName,
  CycleName,
  Dependency,
  IsolationLevel,
  ListOperation,
  Transaction,
  TransactionOptions,
  TransactionVerdict,
} from './transactions/types.js';
export type { Action, Rename, Violation, World } from './world.js';
