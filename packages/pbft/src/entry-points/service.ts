/**
 * Replicates your own state and commands among parties that do not trust each other. It requires Node.js. Create the
 * keys and the cluster file with `dsys pbft init`.
 *
 * @module
 */
export type { DeepReadonly, Savepoint } from '@dsys/core/service';
export { CommandFailed, joinMetrics, NotApplied, OutcomeUnknown, original, StartupFailed } from '@dsys/core/service';
export { defineService } from '../service/replicated/definition.js';
export type { Accept, PbftContext, PbftDefinition, PbftFunctions } from '../service/replicated/types.js';
export type { ClusterFile } from '../service/tcp/cluster-file.js';
export { connect, type PbftConnectOptions } from '../service/tcp/connect.js';
export { type PbftReplicateOptions, replicate } from '../service/tcp/replicate.js';
export type * from '../service/types.js';

// Internal exports, which are not a stable API.

export { newCheckpointSlots } from '../service/checkpoint-interval.js';
export { checkClusterFile } from '../service/tcp/cluster-file.js';
export { DIRECTORY_FILES } from '../service/tcp/directory.js';
