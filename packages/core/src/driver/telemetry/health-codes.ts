/**
 * Every code that `health()` can report, in any package. The guide "Health codes" has the cause and remedy of each. Later
 * releases may add codes.
 */
export type HealthIssueCode =
  // Starting and stopping
  | 'starting'
  | 'closing'
  | 'closed'
  | 'failed'
  | 'transport-closed'
  // Leaders and replication
  | 'no-leader'
  | 'not-committing'
  | 'lagging'
  | 'follower-lagging'
  | 'removal-pending'
  | 'stalled'
  | 'overloaded'
  | 'clock-ahead'
  // Disk and memory
  | 'disk-slow'
  | 'disk-hangs'
  | 'disk-full'
  | 'directory-missing'
  | 'out-of-descriptors'
  | 'log-damaged'
  | 'shared-volume'
  | 'heap-low'
  // Network and certificates
  | 'unreachable'
  | 'stale-peers'
  | 'addresses'
  | 'claimed-twice'
  | 'frame-too-large'
  | 'certificate'
  | 'certificate-expired'
  | 'certificate-not-yet-valid'
  | 'unlisted-peer'
  // Cluster identity
  | 'may-create-second-cluster'
  | 'second-cluster'
  | 'other-cluster'
  | 'cluster-replaced'
  // Replicated state
  | 'diverged'
  | 'excluded'
  | 'repair-pending'
  | 'state-replaced'
  | 'replay-mismatch'
  | 'state-not-serializable'
  // The alarm
  | 'alarm-failing'
  | 'alarm-backlog'
  | 'alarm-paused'
  // Deployments and upgrades
  | 'field-missing'
  | 'command-omitted'
  | 'migration-pending'
  | 'migration-failed'
  | 'format-level-pending'
  | 'peer-too-old'
  | 'format-level-exceeded'
  | 'older-release'
  // Shards
  | 'shard-opening'
  | 'shard-unreachable'
  | 'shard-inconsistent'
  | 'shard-frozen'
  | 'shard-importing'
  | 'keys-locked'
  | 'transactions-paused'
  | 'migration-waiting'
  | 'initial-changed'
  // Key-value store
  | 'quota-nearly-reached'
  | 'quota-exceeded'
  // Quorum store
  | 'node-down'
  | 'under-replicated'
  | 'quota'
  // CASPaxos
  | 'not-a-member'
  | 'too-many-keys'
  // PBFT
  | 'no-quorum'
  | 'view-change'
  | 'behind'
  | 'abstains'
  | 'reconfiguring'
  | 'state-diverged'
  | 'equivocation'
  | 'format-upgrade-pending';
