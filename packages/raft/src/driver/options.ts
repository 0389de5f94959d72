import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { LOG_NODE_OPTION_NAMES, type LogNodeOptions } from '@dsys/core/driver';
import type { NodeId } from '@dsys/transport';
import { advertisedAddress } from '../addresses.js';
import type { Configuration, Member } from '../configuration.js';
import type { Target } from '../membership-plan.js';
import {
  GROUP_OPTION_NAMES,
  RAFT_SUGGESTIONS,
  type RaftGroup,
  type RaftOptions,
  TUNING_OPTION_NAMES,
  type TuningOptions,
} from '../options.js';
import type { RaftTypes } from '../types.js';

/** A node that has run before needs its id, its parts, and the options of `raft` for tuning. Its members are on its disk. */
export interface RestartOptions
  extends RaftGroup,
    Omit<RaftOptions, 'bootstrap' | 'initialClusterUid' | 'drawnNumber' | 'entryBytes'>,
    LogNodeOptions<RaftTypes> {}

/** One of the nodes with which a cluster begins. */
export interface FirstMember {
  readonly id: NodeId;
  /**
   * Where the other nodes reach it, for the transport; it may listen elsewhere. A memory network needs none. Default `''`.
   * `0.0.0.0` is no such address: `127.0.0.1` is put in its place.
   */
  readonly address?: string;
  /** The incarnation of its disk. Default 1. */
  readonly incarnation?: number;
}

/** The options of a node of a new cluster. */
export interface BootstrapOptions extends RestartOptions {
  /** The first voters: the same on all of them, in any order, this node among them. */
  readonly members: readonly FirstMember[];
}

/** The configuration with which all first members begin. Throws `RangeError` or `TypeError` naming the option. */
export function firstConfiguration(options: BootstrapOptions): Configuration {
  const { id, incarnation = 1, members } = options;
  if (!Array.isArray(members)) throw wrongType('members', 'an array of members', members);
  const voters = members.map((member: FirstMember) => {
    if (typeof member !== 'object' || member === null) throw wrongType('members', '{ id, address }', member);
    return { id: member.id, incarnation: member.incarnation ?? 1, address: advertised(member.address ?? '') };
  });
  const self = voters.find((member) => member.id === id);
  if (self === undefined)
    throw outOfRange(
      'members',
      `a list with this node, ${String(id)}, in it`,
      voters.map((member) => member.id).join(', '),
    );
  if (self.incarnation !== incarnation)
    throw outOfRange('incarnation', `${self.incarnation}, as in members`, incarnation);
  return { voters, outgoing: null, learners: [] };
}

/** The core refuses an address that is no text. */
const advertised = (address: string): string => (typeof address === 'string' ? advertisedAddress(address) : address);

/** The same members with addresses that others may be told. The core refuses a target that is none. */
export function advertisedTarget(target: Target): Target {
  const listed = (members: readonly Member[]): readonly Member[] =>
    Array.isArray(members)
      ? members.map((member) => member && { ...member, address: advertised(member.address) })
      : members;
  return target && { ...target, voters: listed(target.voters), learners: listed(target.learners) };
}

/** The README asks a record and a frame to hold so much beside a command. */
const BESIDE_BYTES = 100;

/** The largest entry that this node's disk and transport can take; null where they don't say. */
export function entryBytesOf({ storage, transport }: RestartOptions): number | null {
  const most = Math.min(storage?.maxRecordBytes, transport?.maxFrameBytes) - BESIDE_BYTES;
  return Number.isSafeInteger(most) && most > 0 ? most : null;
}

const NODE_OPTION_NAMES: OptionNames<BootstrapOptions> = {
  ...LOG_NODE_OPTION_NAMES,
  ...GROUP_OPTION_NAMES,
  ...TUNING_OPTION_NAMES,
  members: true,
};

const SUGGESTIONS = {
  ...RAFT_SUGGESTIONS,
  clusterId: 'cluster',
  fsm: 'stateMachine',
  nodes: 'members',
  peers: 'members',
};

/** Warns about unknown options. `members` is always accepted, so that one object can serve all three start methods. */
export function checkOptionNames(options: RestartOptions): void {
  resolveOptions('RaftNode', options as BootstrapOptions, NODE_OPTION_NAMES, { suggestions: SUGGESTIONS });
}

/** Picks the options that are passed through to the core. */
export function tuningOf(options: RestartOptions): TuningOptions {
  const names = Object.keys(TUNING_OPTION_NAMES) as (keyof TuningOptions)[];
  return Object.fromEntries(names.filter((name) => options[name] !== undefined).map((name) => [name, options[name]]));
}
