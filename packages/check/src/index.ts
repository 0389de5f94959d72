/**
 * A linearizability checker ({@link linearizable}), a transaction checker ({@link checkTransactions}) and an
 * explicit-state model checker ({@link explore}). Each returns a counterexample when a check fails.
 *
 * @module
 */

export type { Witness } from './explain.ts';
export {
  type Exploration,
  type ExploreOptions,
  explore,
  type FoundViolation,
  type Graph,
  type Predicates,
  StateSpace,
} from './explore.ts';
export {
  HistoryError,
  type HistoryEvent,
  type Operation,
  operationsOf,
  parseEvent,
  parseHistory,
} from './history.ts';
export { LinearizabilitySearch, type LinearizableOptions, linearizable, type Verdict } from './linearizable.ts';
export { ILLEGAL, type Model, ModelError, same, textOf } from './model.ts';
export { lock } from './models/lock.ts';
export { queue } from './models/queue.ts';
export { casRegister, keyValue, register } from './models/register.ts';
export { type Members, set } from './models/set.ts';
export { type SequentialVerdict, sequentiallyConsistent } from './sequential.ts';
export { type SessionOptions, type SessionViolation, sessionGuarantees } from './sessions.ts';
export {
  canonicalUnder,
  leastOf,
  permutations,
  type Transition,
  type TransitionSystem,
  type WorldSystemOptions,
  worldSystem,
} from './system.ts';
export { checkTransactions, ISOLATION_LEVELS } from './transactions/check.ts';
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
} from './transactions/types.ts';
export type { Action, Rename, Violation, World } from './world.ts';
