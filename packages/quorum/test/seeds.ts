/** The simulated systems and their options. */
import { RUN } from '../sim/cluster.ts';
import { system as deleted, options as deletedRun } from '../sim/quorum-deleted.system.ts';
import { variants as hurried, judge, system as linearizable } from '../sim/quorum-linearizable.system.ts';
import { system as forgotten, options as forgottenRun } from '../sim/quorum-linearizable-deleted.system.ts';
import { system as merging, options as mergingRun } from '../sim/quorum-merging.system.ts';
import { system as moving, options as movingRun } from '../sim/quorum-moving.system.ts';
import { system as movingDeleted, options as movingDeletedRun } from '../sim/quorum-moving-deleted.system.ts';
import { system as movingRegisters, options as movingRegistersRun } from '../sim/quorum-moving-linearizable.system.ts';
import { system as movingMerging, options as movingMergingRun } from '../sim/quorum-moving-merging.system.ts';
import { system as ranges, options as rangesRun } from '../sim/quorum-ranges.system.ts';
import { system as upgrades } from '../sim/quorum-upgrades.system.ts';
import { variants as newest, system as siblings } from '../sim/system.ts';

export const SYSTEMS = [
  ['a store with siblings', siblings, RUN],
  ['keys that are deleted again and again', deleted, deletedRun],
  ['counters and sets', merging, mergingRun],
  ['linearizable keys that are deleted', forgotten, { ...forgottenRun, judge }],
  ['linearizable keys', linearizable, { ...RUN, judge }],
  ['nodes that join and leave', moving, movingRun],
  ['nodes that join and leave, and run two releases', upgrades, RUN],
  ['nodes that join and leave, and deleted keys', movingDeleted, movingDeletedRun],
  ['nodes that join and leave, and ranges with copies of their own', ranges, rangesRun],
  ['nodes that join and leave, and linearizable keys', movingRegisters, { ...movingRegistersRun, judge }],
  ['nodes that join and leave, and counters and sets', movingMerging, movingMergingRun],
];

/** Systems that must fail: the system, its options, and the expected violation. */
export const CONTROLS = [
  [
    'a duplicated increment is stored twice',
    merging,
    { ...mergingRun, tolerated: { ...mergingRun.tolerated, mixes: [{ repeatOneIn: 2 }] } },
    'increments',
  ],
  ['last-write-wins with clock skew loses an acknowledged write', newest.newest, RUN, 'is lost'],
  [
    'R + W > N without writing back: a newer value is followed by an older one (Q4)',
    hurried.hurried,
    { ...RUN, judge },
    '"f":"read"',
  ],
];
