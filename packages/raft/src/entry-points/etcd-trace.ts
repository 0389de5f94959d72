/**
 * Converts a run to the events that the TLA+ trace specification of etcd-io/raft reads (`tla/Traceetcdraft.tla`), so
 * that the model checker TLC can compare the run with etcd's model of Raft.
 *
 * The model covers elections, replication and restarts. Trace only runs that meet these conditions:
 *
 * - `preVote` is false. The model has no pre-votes, and rejects a run in which a node learns a term from one.
 * - No follower needs a snapshot. The model ignores a snapshot once the follower has committed an entry.
 * - The membership is fixed.
 * - No node crashes during a write. The model persists a node's state whenever the node sends a message.
 *
 * The guide "How this is tested" links to the results, and to the commands that run TLC.
 *
 * @module
 */
export type { EtcdEvent, EtcdMessage } from '../etcd-trace/events.ts';
export { type EtcdStep, type EtcdView, etcdView } from '../etcd-trace/steps.ts';
export { EtcdTrace } from '../etcd-trace/trace.ts';
