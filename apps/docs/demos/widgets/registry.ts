/** The widgets that a guide can embed with `<!-- widget: NAME -->`. */

interface Widget {
  /** The component's path in `demos/`. It must match the pattern in `WidgetFigure.vue`. */
  readonly file: `${string}/${string}Widget.vue`;
  /** Passed as a property to a component that implements several widgets. */
  readonly topic?: string;
  /** The space that the page reserves, in a narrow and a wide column. It must fit the widget's tallest state. */
  readonly heightRem: readonly [narrow: number, wide: number];
}

export const WIDGETS: Readonly<Record<string, Widget>> = {
  'shards-transfer': { file: 'shards/TransferWidget.vue', heightRem: [32, 19.5] },
  'ring-lookup': { file: 'hashring/LookupWidget.vue', heightRem: [25, 23] },
  'ring-movement': { file: 'hashring/MovementWidget.vue', heightRem: [30, 19] },
  'ring-balance': { file: 'hashring/BalanceWidget.vue', heightRem: [31, 23] },
  'bloom-bits': { file: 'bloom/BitsWidget.vue', heightRem: [28, 20] },
  'bloom-hashes': { file: 'bloom/HashesWidget.vue', heightRem: [23, 22] },
  'bloom-size': { file: 'bloom/SizeWidget.vue', heightRem: [22, 17] },
  'cms-row': { file: 'cms/RowWidget.vue', heightRem: [18, 17] },
  'cms-counters': { file: 'cms/CountersWidget.vue', heightRem: [22, 17] },
  'cms-noise': { file: 'cms/NoiseWidget.vue', heightRem: [25, 23] },
  'hll-zeros': { file: 'hll/ZerosWidget.vue', heightRem: [24, 19] },
  'hll-registers': { file: 'hll/RegistersWidget.vue', heightRem: [25, 20] },
  'hll-merge': { file: 'hll/MergeWidget.vue', heightRem: [24, 23] },
  'raft-election': { file: 'raft/RaftWidget.vue', topic: 'election', heightRem: [31, 26] },
  'raft-replication': { file: 'raft/RaftWidget.vue', topic: 'replication', heightRem: [41, 25] },
  'raft-failover': { file: 'raft/RaftWidget.vue', topic: 'failover', heightRem: [38, 25] },
  'raft-partition': { file: 'raft/RaftWidget.vue', topic: 'partition', heightRem: [38, 25] },
  'raft-snapshot': { file: 'raft/RaftWidget.vue', topic: 'snapshot', heightRem: [38, 25] },
  'raft-members': { file: 'raft/RaftWidget.vue', topic: 'members', heightRem: [28, 26] },
  'paxos-ballot': { file: 'paxos/PaxosWidget.vue', topic: 'ballot', heightRem: [35, 25] },
  'paxos-adoption': { file: 'paxos/PaxosWidget.vue', topic: 'adoption', heightRem: [35, 25] },
  'paxos-duel': { file: 'paxos/PaxosWidget.vue', topic: 'duel', heightRem: [35, 25] },
  'paxos-no-prepare': { file: 'paxos/NoPrepareWidget.vue', heightRem: [21, 19] },
  'multi-paxos-slots': { file: 'multi-paxos/MultiPaxosWidget.vue', topic: 'slots', heightRem: [36, 25] },
  'multi-paxos-takeover': { file: 'multi-paxos/MultiPaxosWidget.vue', topic: 'takeover', heightRem: [36, 25] },
  'pbft-phases': { file: 'pbft/PhasesWidget.vue', heightRem: [24, 23] },
  'generals-traitor': { file: 'generals/TraitorWidget.vue', heightRem: [33, 27] },
  'flp-cycle': { file: 'flp/CycleWidget.vue', heightRem: [30, 27] },
  'cap-partition': { file: 'cap/PartitionWidget.vue', heightRem: [29, 18] },
  'cap-quorums': { file: 'cap/QuorumsWidget.vue', heightRem: [21, 17] },
  'lock-lease': { file: 'lock/LockWidget.vue', topic: 'lease', heightRem: [26, 23] },
  'lock-fencing': { file: 'lock/LockWidget.vue', topic: 'fencing', heightRem: [29, 23] },
  'wal-crash': { file: 'wal/CrashWidget.vue', heightRem: [18, 17] },
  'isolation-levels': { file: 'check/IsolationWidget.vue', heightRem: [24, 19] },
  'simulation-seeds': { file: 'simulation/SeedsWidget.vue', heightRem: [23, 19] },
  'quorum-siblings': { file: 'quorum/CartWidget.vue', topic: 'siblings', heightRem: [23, 21] },
  'quorum-repair': { file: 'quorum/CartWidget.vue', topic: 'repair', heightRem: [23, 21] },
  'quorum-handoff': { file: 'quorum/CartWidget.vue', topic: 'handoff', heightRem: [27, 25] },
  'quorum-overlap': { file: 'quorum/OverlapWidget.vue', heightRem: [22, 18] },
};
