/**
 * The service's own replicated state: the members' disks and commands, pending membership changes, state checksums, the
 * format level and the active release. It is a function of the log. The protocol's configuration determines who votes.
 *
 *     invited ──claim──► joining ──activate──► active ──leave──► leaving ──forget──► (no entry)
 *                           ▲                     │
 *                           └────────claim────────┘        a new disk replaces the member's old one
 *
 *     active ──promote──► promoting ──approve──► joining   the leader approves if the learner has caught up,
 *                             └──────activate──► active    and otherwise leaves it a learner
 *     active ──move─────► moving ────activate──► active    the member gets a new address
 *     active ──leave────► leaving ───activate──► active    the removal is cancelled
 */

import { assert } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import type { NodeId } from '@dsys/transport';
import { FIRST_FORMAT_LEVEL, FORMAT_LEVEL, unsupportedLevel } from './format-level.ts';
import { applyReleaseCommand, releasesAt, settleReleases } from './releases/activation.ts';
import {
  ATTEMPT_COMMANDS,
  type AttemptCommand,
  isAttemptCommand,
  MIGRATIONS,
  type Migrations,
  NO_MIGRATIONS,
} from './releases/attempt-format.ts';
import { applyAttemptCommand, settleAttempt } from './releases/attempts.ts';
import { isReleaseCommand, RELEASE_COMMANDS, RELEASES, type ReleaseCommand, type Releases } from './releases/format.ts';
import {
  applyRepairCommand,
  CHOSEN_REPAIR,
  type ChosenRepair,
  isRepairCommand,
  type RepairCommand,
  settleRepair,
} from './repairs.ts';
import { ADDRESS, memberList, NAME, PAYLOAD, RANDOM_ID } from './wire-format.ts';

/** A command that a member implements, in the versions from 1 to `versions`. */
export interface CommandSupport {
  readonly name: string;
  readonly versions: number;
}

const STATES = ['invited', 'joining', 'active', 'leaving', 'promoting', 'moving'] as const;

export interface RegisteredMember {
  readonly id: NodeId;
  readonly state: (typeof STATES)[number];
  readonly address: string;
  /** Empty if the member's disk is not known. */
  readonly diskId: string;
  readonly incarnation: number;
  /** Null until the member has published from this disk. From format level 3 on, `releases` has its commands. */
  readonly commands: readonly CommandSupport[] | null;
  /** Whether it joins as a learner, also with a new disk. */
  readonly isLearner: boolean;
  /** The provisional ID of a member that was invited by address, or `''`. It equals `id` until a node claims it. */
  readonly invitedAs: string;
  /** While it is `promoting`, the log index that it must reach. */
  readonly promotionIndex: number;
}

const STANDINGS = ['independent', 'copy', 'suspect'] as const;

/** The weight of a report. `copy` marks a dependent state (`provenance.ts`). A `suspect` state has failed a check, and has no vote. */
export type Standing = (typeof STANDINGS)[number];

export interface Checksum {
  readonly id: NodeId;
  readonly checksum: string;
  /** It is always `independent` below format level 6. */
  readonly standing: Standing;
}

export interface Registry {
  readonly type: 'registry';
  /** It differs from a node's own cluster ID only after a restore from a backup. */
  readonly clusterId: string;
  /** The random key of `session-ticket.ts`. Clients never see it. */
  readonly sessionKey: string;
  /** Counts changes of members and releases. A command that was planned in an earlier epoch has no effect. */
  readonly epoch: number;
  readonly members: readonly RegisteredMember[];
  /** The log index of the latest state check, and the checksums that members have reported for it. */
  readonly checkIndex: number;
  readonly checksums: readonly Checksum[];
  /** See `format-level.ts`. */
  readonly formatLevel: number;
  /** The difference between a command's `this.index` and its log index. Batches and `restored-index.ts` raise it. */
  readonly indexOffset: number;
  /** Counts clock resets. */
  readonly clockEpoch: number;
  /** Null below format level 3. See `releases/activation.ts`. */
  readonly releases: Releases | null;
  /** See `releases/attempts.ts`. */
  readonly migrations: Migrations;
  /** The latest repair, unless it was cancelled. See `repairs.ts`. */
  readonly repair: ChosenRepair | null;
  /** Whether an operator has paused the alarm. */
  readonly isAlarmPaused: boolean;
}

export type SystemCommand =
  | {
      readonly type: 'publish';
      readonly id: NodeId;
      readonly address: string;
      readonly diskId: string;
      readonly incarnation: number;
      readonly clusterId: string;
      /** It takes effect only in the cluster's first publication. */
      readonly sessionKey: string;
      readonly commands: readonly CommandSupport[];
    }
  /** Sets the application's state, unless it is already set. */
  | { readonly type: 'initialize'; readonly state: Uint8Array }
  | { readonly type: 'invite'; readonly id: NodeId; readonly address: string }
  | {
      readonly type: 'claim';
      readonly id: NodeId;
      readonly address: string;
      readonly diskId: string;
      readonly epoch: number;
    }
  | { readonly type: 'inviteLearner'; readonly id: NodeId; readonly address: string }
  /** Invites the node that starts at this address, whatever its ID. */
  | { readonly type: 'inviteAddress'; readonly address: string; readonly isLearner: boolean }
  | {
      readonly type: 'claimAddress';
      readonly id: NodeId;
      readonly address: string;
      readonly diskId: string;
      readonly epoch: number;
    }
  | { readonly type: 'promote'; readonly id: NodeId }
  | { readonly type: 'approve'; readonly id: NodeId; readonly epoch: number }
  | { readonly type: 'move'; readonly id: NodeId; readonly address: string }
  | { readonly type: 'activate'; readonly id: NodeId; readonly epoch: number }
  | { readonly type: 'leave'; readonly id: NodeId }
  | { readonly type: 'forget'; readonly id: NodeId; readonly epoch: number }
  | { readonly type: 'check' }
  | { readonly type: 'report'; readonly id: NodeId; readonly index: number; readonly checksum: string }
  /** Replaces `report` from format level 6. */
  | ({ readonly type: 'reportWithStanding'; readonly index: number } & Checksum)
  | { readonly type: 'raiseLevel'; readonly level: number; readonly epoch: number }
  /** Makes `this.index` continue above `to`. It requires format level 2. */
  | { readonly type: 'raiseIndex'; readonly to: number }
  /** Sets `this.now` to the entry's time. It requires format level 2. */
  | { readonly type: 'resetClock' }
  /** It requires format level 7. */
  | { readonly type: 'setAlarmPaused'; readonly isPaused: boolean }
  | AttemptCommand
  | RepairCommand
  | ReleaseCommand;

/** The increment of `this.index` at a restore if the clock is behind the backup's index. */
const FALLBACK_INCREMENT = 1e9;

/** The values of the fields that version 1 of the snapshot format lacks. */
const VERSION_1_MEMBER = { isLearner: false, invitedAs: '', promotionIndex: 0 };

export const EMPTY_REGISTRY: Registry = {
  type: 'registry',
  clusterId: '',
  sessionKey: '',
  epoch: 0,
  members: [],
  checkIndex: 0,
  checksums: [],
  formatLevel: FIRST_FORMAT_LEVEL,
  indexOffset: 0,
  clockEpoch: 0,
  releases: null,
  migrations: NO_MIGRATIONS,
  repair: null,
  isAlarmPaused: false,
};

export const memberIn = ({ members }: Registry, id: NodeId): RegisteredMember | undefined =>
  members.find((member) => member.id === id);

/** Returns the invitation by address that no node has claimed yet. */
export const invitationAt = ({ members }: Registry, address: string): RegisteredMember | undefined =>
  members.find((member) => member.state === 'invited' && member.invitedAs === member.id && member.address === address);

type Report = Extract<SystemCommand, { readonly type: 'report' | 'reportWithStanding' }>;

export const isReport = (command: SystemCommand): command is Report =>
  command.type === 'report' || command.type === 'reportWithStanding';

export const checksumIn = (report: Report): Checksum => ({
  id: report.id,
  checksum: report.checksum,
  standing: report.type === 'report' ? 'independent' : report.standing,
});

/** Applies the command at this log index. Returns the same object if nothing changes. */
export function applySystemCommand(registry: Registry, command: SystemCommand, index: number): Registry {
  const changed = registryAfter(registry, command, index);
  assert(changed.formatLevel >= registry.formatLevel, 'the format level never falls, even in a restore');
  assert(changed.indexOffset >= registry.indexOffset, 'this.index never falls, even in a restore');
  assert(changed.clockEpoch >= registry.clockEpoch, 'the clock epoch never falls, even in a restore');
  return changed === registry ? registry : settleRepair(registry, settleAttempt(settleReleases(changed)), index);
}

function registryAfter(registry: Registry, command: SystemCommand, index: number): Registry {
  if (command.type === 'initialize') return registry;
  if (command.type === 'check') return { ...registry, checkIndex: index, checksums: [] };

  if (command.type === 'publish' && command.clusterId !== registry.clusterId) {
    const { clusterId, sessionKey } = command;
    const { formatLevel, indexOffset, clockEpoch, isAlarmPaused } = registry;
    const releases = registry.releases && releasesAt(registry.releases.active);
    const kept = { formatLevel, indexOffset, clockEpoch, releases, isAlarmPaused };
    const restored = { ...EMPTY_REGISTRY, ...kept, clusterId, sessionKey };
    return registryAfter(restored, command, index);
  }

  if (command.type === 'resetClock') return { ...registry, clockEpoch: registry.clockEpoch + 1 };
  if (command.type === 'setAlarmPaused') return { ...registry, isAlarmPaused: command.isPaused };

  if (command.type === 'raiseIndex') {
    const gap = command.to - (index + registry.indexOffset);
    return { ...registry, indexOffset: registry.indexOffset + (gap > 0 ? gap : FALLBACK_INCREMENT) };
  }

  if ('epoch' in command && command.epoch !== registry.epoch) return registry;
  if (isAttemptCommand(command)) return applyAttemptCommand(registry, command);
  if (isReleaseCommand(command)) return applyReleaseCommand(registry, command);
  if (isRepairCommand(command)) return applyRepairCommand(registry, command, index);

  if (command.type === 'raiseLevel') {
    if (command.level > FORMAT_LEVEL) throw unsupportedLevel(command.level);
    if (command.level <= registry.formatLevel) return registry;
    return { ...registry, formatLevel: command.level, epoch: registry.epoch + 1 };
  }

  const id = command.type === 'inviteAddress' ? `invited-${index}` : command.id;
  const known = memberIn(registry, id);
  const unknown = { id, address: '', diskId: '', incarnation: 1, commands: null, ...VERSION_1_MEMBER };

  const withMember = (member: RegisteredMember | null, replaced = known): Registry => ({
    ...registry,
    epoch: registry.epoch + 1,
    members: [...registry.members.filter((other) => other !== replaced), ...(member === null ? [] : [member])],
  });

  const isTaken = (address: string): boolean =>
    registry.members.some((other) => other !== known && other.address === address);
  switch (command.type) {
    case 'publish': {
      const { address, diskId, incarnation, commands } = command;
      if (known === undefined) {
        return withMember({ ...unknown, state: 'active', address, diskId, incarnation, commands });
      }
      return known.diskId === diskId ? withMember({ ...known, commands }) : registry;
    }
    case 'invite':
    case 'inviteLearner': {
      if (known !== undefined && known.state !== 'invited') return registry;
      const isLearner = command.type === 'inviteLearner';
      return withMember({ ...(known ?? unknown), state: 'invited', address: command.address, isLearner });
    }
    case 'inviteAddress': {
      const { address, isLearner } = command;
      if (known !== undefined || isTaken(address)) return registry;
      return withMember({ ...unknown, state: 'invited', address, isLearner, invitedAs: id });
    }
    case 'claim':
    case 'claimAddress': {
      const { address, diskId } = command;
      const claimed = command.type === 'claim' ? known : invitationAt(registry, address);
      if (command.type === 'claimAddress' && (claimed === undefined || known !== undefined)) return registry;
      const { isLearner, invitedAs } = claimed ?? unknown;
      // No two entries have the same index, so no two disks of a member ever have the same incarnation.
      const incarnation = index + 1;
      return withMember({ ...unknown, state: 'joining', address, diskId, incarnation, isLearner, invitedAs }, claimed);
    }
    case 'promote':
      return known?.state === 'active' ? withMember({ ...known, state: 'promoting', promotionIndex: index }) : registry;
    case 'approve':
      return known === undefined
        ? registry
        : withMember({ ...known, state: 'joining', isLearner: false, promotionIndex: 0 });
    case 'move': {
      const { address } = command;
      if (known === undefined || known.state === 'leaving' || known.state === 'promoting' || isTaken(address)) {
        return registry;
      }
      return withMember({ ...known, address, state: known.state === 'active' ? 'moving' : known.state });
    }
    case 'activate':
      return known === undefined ? registry : withMember({ ...known, state: 'active', promotionIndex: 0 });
    case 'leave':
      return withMember({ ...(known ?? unknown), state: 'leaving', promotionIndex: 0 });
    case 'forget':
      return withMember(null);
    case 'report':
    case 'reportWithStanding': {
      if (command.index !== registry.checkIndex) return registry;
      const others = registry.checksums.filter((each) => each.id !== id);
      return { ...registry, checksums: [...others, checksumIn(command)] };
    }
  }
}

export const MAX_COMMANDS = 1_000;
const VERSION = 7;
const CHECKSUM = f.string(64);
const STANDING = f.oneOf(STANDINGS);
const COMMANDS = f.list(f.struct<CommandSupport>({ name: NAME, versions: f.positive }), {
  maxCount: MAX_COMMANDS,
  minItemBytes: 2,
});

export const SYSTEM_COMMANDS: f.Kinds<SystemCommand> = f.kinds<SystemCommand>('system command', {
  publish: {
    kind: 1,
    fields: {
      id: NAME,
      address: ADDRESS,
      diskId: RANDOM_ID,
      incarnation: f.positive,
      clusterId: RANDOM_ID,
      sessionKey: RANDOM_ID,
      commands: COMMANDS,
    },
  },
  initialize: { kind: 2, fields: { state: PAYLOAD } },
  invite: { kind: 3, fields: { id: NAME, address: ADDRESS } },
  claim: { kind: 4, fields: { id: NAME, address: ADDRESS, diskId: RANDOM_ID, epoch: f.varint } },
  activate: { kind: 5, fields: { id: NAME, epoch: f.varint } },
  leave: { kind: 6, fields: { id: NAME } },
  forget: { kind: 7, fields: { id: NAME, epoch: f.varint } },
  check: { kind: 8, fields: {} },
  report: { kind: 9, fields: { id: NAME, index: f.varint, checksum: CHECKSUM } },
  inviteLearner: { kind: 10, fields: { id: NAME, address: ADDRESS } },
  inviteAddress: { kind: 11, fields: { address: ADDRESS, isLearner: f.bool } },
  claimAddress: { kind: 12, fields: { id: NAME, address: ADDRESS, diskId: RANDOM_ID, epoch: f.varint } },
  promote: { kind: 13, fields: { id: NAME } },
  approve: { kind: 14, fields: { id: NAME, epoch: f.varint } },
  move: { kind: 15, fields: { id: NAME, address: ADDRESS } },
  raiseLevel: { kind: 16, fields: { level: f.positive, epoch: f.varint } },
  raiseIndex: { kind: 17, fields: { to: f.varint } },
  resetClock: { kind: 18, fields: {} },
  reportWithStanding: { kind: 100, fields: { id: NAME, index: f.varint, checksum: CHECKSUM, standing: STANDING } },
  startRepair: { kind: 101, fields: { from: NAME, checkIndex: f.varint } },
  confirmRepair: { kind: 102, fields: { id: NAME, repairIndex: f.varint } },
  cancelRepair: { kind: 103, fields: { repairIndex: f.varint } },
  setAlarmPaused: { kind: 104, fields: { isPaused: f.bool } },
  ...RELEASE_COMMANDS,
  ...ATTEMPT_COMMANDS,
});

const MEMBER = f.struct<RegisteredMember>({
  id: NAME,
  state: f.oneOf(STATES),
  address: ADDRESS,
  diskId: RANDOM_ID,
  incarnation: f.positive,
  commands: f.nullable(COMMANDS),
  isLearner: f.since(2, f.bool, VERSION_1_MEMBER.isLearner),
  invitedAs: f.since(2, NAME, VERSION_1_MEMBER.invitedAs),
  promotionIndex: f.since(2, f.varint, VERSION_1_MEMBER.promotionIndex),
});

/** The service's part of a snapshot. `now` is the latest command time. */
export type RegistrySnapshot = Registry & { readonly now: number };

const SNAPSHOTS = f.kinds<RegistrySnapshot>('snapshot', {
  registry: {
    kind: 1,
    fields: {
      clusterId: RANDOM_ID,
      sessionKey: RANDOM_ID,
      epoch: f.varint,
      members: f.list(MEMBER, { maxCount: 2 ** 20, minItemBytes: 6 }),
      checkIndex: f.varint,
      checksums: memberList(
        f.struct<Checksum>({ id: NAME, checksum: CHECKSUM, standing: f.since(6, STANDING, 'independent') }),
      ),
      now: f.varint,
      formatLevel: f.since(3, f.positive, EMPTY_REGISTRY.formatLevel),
      indexOffset: f.since(3, f.varint, EMPTY_REGISTRY.indexOffset),
      clockEpoch: f.since(3, f.varint, EMPTY_REGISTRY.clockEpoch),
      releases: f.since(4, RELEASES, null),
      migrations: f.since(5, MIGRATIONS, NO_MIGRATIONS),
      repair: f.since(6, f.nullable(CHOSEN_REPAIR), null),
      isAlarmPaused: f.since(7, f.bool, false),
    },
  },
});

const needsVersion2 = ({ state, isLearner, invitedAs }: RegisteredMember): boolean =>
  isLearner || invitedAs !== '' || state === 'promoting' || state === 'moving';

function snapshotVersionOf({ releases, formatLevel, members, isAlarmPaused }: Registry): number {
  if (isAlarmPaused) return 7;
  if (formatLevel >= 6) return 6;
  if (formatLevel >= 5) return 5;
  if (releases !== null) return 4;
  if (formatLevel > FIRST_FORMAT_LEVEL) return 3;
  return members.some(needsVersion2) ? 2 : 1;
}

/** At format level 1, it writes the same bytes as release 0.1, which reads versions 1 and 2. */
export function encodeRegistry(snapshot: RegistrySnapshot): Uint8Array {
  const versioned = { ...snapshot, version: snapshotVersionOf(snapshot) };
  return f.encodeVersioned(SNAPSHOTS, VERSION, versioned);
}

/** @throws Error if the snapshot is malformed, or has a format level that this release does not support. */
export function decodeRegistry(bytes: Uint8Array): RegistrySnapshot {
  if (bytes[0]! > VERSION) throw unsupportedLevel();
  const { version: _, ...snapshot }: RegistrySnapshot & { version?: number } = f.decodeVersioned(
    SNAPSHOTS,
    VERSION,
    bytes,
  );
  if (snapshot.formatLevel > FORMAT_LEVEL) throw unsupportedLevel(snapshot.formatLevel);
  return snapshot;
}
