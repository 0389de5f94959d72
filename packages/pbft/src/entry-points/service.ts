/**
 * Replicates your own state and commands among parties that do not trust each other. It requires Node.js. Create the
 * keys and the cluster file with `dsys pbft init`.
 *
 * @module
 */
export type { DeepReadonly, Savepoint } from '@dsys/core/service';
export { CommandFailed, joinMetrics, NotApplied, OutcomeUnknown, original, StartupFailed } from '@dsys/core/service';
export { defineService } from '../service/replicated/definition.ts';
export type { Accept, PbftContext, PbftDefinition, PbftFunctions } from '../service/replicated/types.ts';
export type { ClusterFile } from '../service/tcp/cluster-file.ts';
export { connect, type PbftConnectOptions } from '../service/tcp/connect.ts';
export { type PbftReplicateOptions, replicate } from '../service/tcp/replicate.ts';
export type * from '../service/types.ts';

// Internal exports, which are not a stable API.

export { newCheckpointSlots } from '../service/checkpoint-interval.ts';
export { checkClusterFile } from '../service/tcp/cluster-file.ts';
export { DIRECTORY_FILES } from '../service/tcp/directory.ts';
