/** The fields of the topology and its agreement, which format version 2 introduced. */
import * as f from '@dsys/codec/schema';
import type { Ballot, Vote } from '@dsys/core/synod';
import type { QuorumMember } from '../configuration/cluster.ts';
import type { ResolvedPrefixConfig, Rule } from '../configuration/prefix-config.ts';
import { NEW, REST, STEPS } from '../rebalancing/ring-transition.ts';
import type { StoredTopology } from '../topology/state.ts';
import type { Disk, Epoch, Topology } from '../topology/topology.ts';
import { MAX_ADDED_PREFIXES } from '../topology/transition.ts';
import { ID, IDS, MEMBER, RING } from './fields.ts';
import { MAX_COPIES, MAX_KEY_BYTES, MAX_NODES } from './limits.ts';

/** An epoch or a round. The bound leaves room to count on from any received value. */
export const COUNTER: f.Plain<number> = f.upTo(2 ** 48);
export const PREFIX: f.Plain<string> = f.string(MAX_KEY_BYTES);
export const EPOCH: f.Plain<Epoch> = f.struct<Epoch>({ epoch: COUNTER, forced: COUNTER });
export const BALLOT: f.Plain<Ballot> = f.struct<Ballot>({
  round: COUNTER,
  incarnation: f.varint,
  boot: f.varint,
  id: ID,
});

export const DISK: f.Plain<Disk> = f.struct<Disk>({
  id: ID,
  diskId: f.positive,
  incarnation: f.positive,
  since: COUNTER,
  state: f.oneOf(['fencing', 'refilling', 'filled']),
});

const sortedById = <T extends { readonly id: string }>(item: f.Plain<T>, maxCount: number): f.Plain<readonly T[]> =>
  f.ascending(f.list(item, { maxCount, minItemBytes: 6 }), ({ id }) => id, 'IDs in ascending order');

const MEMBERS = sortedById<QuorumMember>(MEMBER, MAX_NODES);
const RULE = f.oneOf<Rule>(['siblings', 'newest', 'linearizable', 'counter', 'set', 'map']);
const COPIES = f.upTo(MAX_COPIES);

/** `prefix │ rule │ replication factor, or 0 for the cluster's` */
const RANGE = f.nested<ResolvedPrefixConfig>(
  (writer, [prefix, rule, copies = 0]) => {
    PREFIX.write(writer, prefix);
    RULE.write(writer, rule);
    COPIES.write(writer, copies);
  },
  (reader) => {
    const [prefix, rule, copies] = [PREFIX.read(reader, 'prefix'), RULE.read(reader, 'rule'), COPIES.read(reader, 'n')];
    return copies === 0 ? [prefix, rule] : [prefix, rule, copies];
  },
);

export const TOPOLOGY: f.Plain<Topology> = f.struct<Topology>({
  origin: f.varint,
  epoch: f.checked(COUNTER, (epoch) => epoch > 0, 'at least 1'),
  forced: COUNTER,
  now: RING,
  next: f.nullable(RING),
  step: f.checked(
    f.u8,
    (step, { next }: Topology) => step < STEPS.length && (step === REST) === (next === null),
    ({ next }) => (next === null ? '0' : `1..${STEPS.length - 1}`),
  ),
  isCleaning: f.checked(
    f.bool,
    (isCleaning, { step }: Topology) => !isCleaning || step === NEW,
    () => 'false before the step new',
  ),
  target: f.checked(MEMBERS, (members) => members.length > 0, 'at least one node'),
  draining: MEMBERS,
  lost: IDS,
  disks: sortedById(DISK, 3 * MAX_NODES),
  prefixes: f.list(RANGE, { maxCount: MAX_ADDED_PREFIXES, minItemBytes: 3 }),
  reserved: f.nullable(RANGE),
});

export const VOTE: f.Plain<Vote<Topology> | null> = f.nullable(
  f.struct<Vote<Topology>>({ ballot: BALLOT, value: TOPOLOGY }),
);

export const STORED_TOPOLOGY: f.Plain<StoredTopology> = f.struct<StoredTopology>({
  diskId: f.positive,
  topology: f.nullable(TOPOLOGY),
  promised: f.nullable(BALLOT),
  vote: VOTE,
  hasLeft: f.bool,
});
