/**
 * The options that replace TCP and the data directory with the caller's transport and storage.
 * `docs/decisions/0105-custom-transport-and-storage.md` has the reasons.
 */
import { maskArgument, outOfRange, requireOptions, wrongType } from '@dsys/codec';
import {
  checkNodeId,
  type NodeId,
  type Transport,
  type TransportWarning,
  type WatchedTransport,
} from '@dsys/transport';
import type { Storage } from '@dsys/wal';
import { StartupFailed } from '../replicated/errors.ts';
import { MAX_MEMBERS } from '../replicated/wire-format.ts';
import { onAbort } from './deadline.ts';
import { checkSignal } from './options.ts';
import type { MemberOptions } from './types.ts';

/** The network of a client: TCP, or a transport of your own. */
export interface ClientIoOptions {
  /**
   * Addresses by node ID, or an array of node IDs if `transport` is set. The client prefers these members, and learns the
   * others and later changes from them.
   */
  readonly members: Readonly<Record<NodeId, string>> | readonly NodeId[];
  /**
   * A transport that reaches each member's `clientTransport`. Its `self` must differ from that of every member and every
   * other client. The client closes it, also if connecting fails.
   *
   * @defaultValue TCP
   */
  readonly transport?: Transport | undefined;
}

/** The network and the disk of a member. The member closes the transports and the storage, also if its start fails. */
export interface IoOptions {
  /**
   * Addresses by node ID, or an array of node IDs if `transport` is set. On the first start, all nodes must list the same
   * IDs, including their own. A node that is added later lists itself and at least one current member.
   */
  readonly members: Readonly<Record<NodeId, string>> | readonly NodeId[];
  /**
   * A transport to the other members, whose `self` is this node's ID. **Every sender on it counts as a member**, so it must
   * authenticate senders and admit only members. You maintain its peers: list a new node before `members.add(id, id)`.
   * It excludes the options of TCP, such as `secret`, `tls` and `listen`, and `replaceDisk` defaults to `false`.
   *
   * @defaultValue TCP
   */
  readonly transport?: Transport | undefined;
  /**
   * With `transport`, a second transport for `connect`. Its senders can run commands and queries, but cannot act as members.
   *
   * @defaultValue none
   */
  readonly clientTransport?: Transport | undefined;
  /**
   * The data directory. It is created if necessary, and each node needs its own.
   *
   * @defaultValue none: it is required unless `storage` is set
   */
  readonly dir?: string | undefined;
  /**
   * An open log and snapshot store, in place of `dir`. After a restart, it must have every write that it acknowledged, or
   * be empty.
   *
   * @defaultValue a log in `dir`
   */
  readonly storage?: Storage | undefined;
}

/** The options of a member, with a choice of transport and storage. See {@link IoOptions}. */
export type WithIo<Options> = Omit<Options, 'members' | 'dir'> & IoOptions;

/** The resources that a caller can supply. */
export type CustomIo = Omit<IoOptions, 'members' | 'dir'>;

export const IO_OPTION_NAMES: Readonly<Record<keyof CustomIo, true>> = {
  transport: true,
  clientTransport: true,
  storage: true,
};

const TCP_OPTIONS = ['secret', 'clientSecret', 'tls', 'memberNames', 'insecure', 'listen'];
/** Members send batches of calls and parts of replies of up to 256 KiB, plus headers. */
const MIN_FRAME_BYTES = 512 * 1_024;

/** Validates a member's transports and storage, and runs `start` with `members` as addresses. On failure, it closes them. */
export function startWithIo<Options, Started>(
  given: IoOptions & Pick<MemberOptions, 'id' | 'replaceDisk' | 'signal'>,
  start: (options: Options) => Promise<Started>,
): Promise<Started> {
  return closingOnFailure(given, () => {
    // A second process with a member's ID can look like that member on a new disk.
    const { id, transport, clientTransport, storage, dir, replaceDisk = false } = given;
    if (storage !== undefined) checkStorage(storage, dir);
    if (transport === undefined) {
      if (clientTransport !== undefined) throw outOfRange('transport', 'set if clientTransport is', transport);
      return start(given as Options);
    }

    checkMemberTransport('transport', transport, id);
    if (clientTransport === transport) {
      throw outOfRange(
        'clientTransport',
        'different from transport, or clients could act as members',
        'the same value',
      );
    }

    if (clientTransport !== undefined) checkMemberTransport('clientTransport', clientTransport, id);
    refuseTcpOptions(given);
    const members = addressesFrom(given.members);
    return abortingOnDuplicateId({ transport, clientTransport }, given.signal, (signal) =>
      start({ ...given, members, replaceDisk, signal } as Options),
    );
  });
}

/** A transport whose ID is taken may never reach a leader that would refuse the member, so its warning ends the start. */
async function abortingOnDuplicateId<T>(
  transports: Readonly<Record<string, (Transport & Partial<WatchedTransport>) | undefined>>,
  signal: AbortSignal | undefined,
  start: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  checkSignal(signal);
  const starting = new AbortController();
  const stops = [signal && onAbort(signal, () => starting.abort(signal.reason))];
  for (const [option, transport] of Object.entries(transports)) {
    const check = ({ kind, peer, detail }: TransportWarning): void => {
      if (kind === 'claimed-twice' && peer === transport?.self) {
        starting.abort(
          new StartupFailed('duplicate-id', `The ID "${peer}" is already in use on ${option}. ${detail}.`),
        );
      }
    };
    for (const warning of transport?.warnings?.() ?? []) check(warning);
    stops.push(transport?.on?.('warning', check));
  }

  try {
    return await start(starting.signal);
  } finally {
    for (const stop of stops) stop?.();
  }
}

/** Like {@link startWithIo}, for a client. */
export function connectWithIo<Options, Client>(
  given: ClientIoOptions,
  connect: (options: Options) => Promise<Client>,
): Promise<Client> {
  return closingOnFailure(given, () => {
    const { transport } = given;
    if (transport === undefined) return connect(given as Options);
    checkTransport('transport', transport);
    refuseTcpOptions(given);
    const members = addressesFrom(given.members);
    if (Object.hasOwn(members, transport.self)) {
      throw outOfRange('transport.self', "different from the members' IDs", transport.self);
    }
    return connect({ ...given, members } as Options);
  });
}

async function closingOnFailure<T>(given: CustomIo, start: () => Promise<T>): Promise<T> {
  const { transport, clientTransport, storage } = requireOptions(maskArgument(given));
  try {
    return await start();
  } catch (error) {
    await Promise.allSettled([transport, clientTransport, storage].map(async (resource) => resource?.close()));
    throw error;
  }
}

/** A transport routes by node ID, so a node's address is its ID. */
function addressesFrom(members: unknown): Record<NodeId, string> {
  if (!Array.isArray(members) || members.length === 0 || members.length > MAX_MEMBERS) {
    throw wrongType(
      'members',
      `an array of 1 to ${MAX_MEMBERS} node IDs, because transport has the addresses`,
      maskArgument(members),
    );
  }

  for (const [i, id] of members.entries()) {
    checkNodeId(`members[${i}]`, id);
    if (members.indexOf(id) < i) throw outOfRange(`members[${i}]`, 'different from the other IDs', id);
  }
  return Object.fromEntries(members.map((id) => [id, id]));
}

function refuseTcpOptions(options: object): void {
  const name = TCP_OPTIONS.find((each) => Reflect.get(options, each) !== undefined);
  // The error omits the value, which can be a secret.
  if (name !== undefined) {
    throw outOfRange(name, 'omitted if transport is set (configure the transport instead)', 'a value');
  }
}

const hasMethods = (value: unknown, ...names: string[]): boolean =>
  names.every((name) => typeof Object(value)[name] === 'function');

function checkTransport(option: string, transport: Transport): void {
  if (!hasMethods(transport, 'send', 'receive', 'writable', 'close')) {
    throw wrongType(option, 'an open Transport, such as await openNats(…)', transport);
  }
  if (!(transport.maxFrameBytes >= MIN_FRAME_BYTES)) {
    throw outOfRange(`${option}.maxFrameBytes`, `at least ${MIN_FRAME_BYTES}`, transport.maxFrameBytes);
  }
}

function checkMemberTransport(option: string, transport: Transport, id: string | undefined): void {
  checkTransport(option, transport);
  if (transport.self !== id) throw outOfRange('id', `equal to ${option}.self ("${transport.self}")`, id);
}

function checkStorage(storage: Storage, dir: string | undefined): void {
  if (!hasMethods(storage, 'load', 'append', 'compact', 'status', 'close') || !hasMethods(storage.snapshots, 'list')) {
    throw wrongType('storage', 'an open Storage, such as await openLog(…)', storage);
  }
  if (dir !== undefined) throw outOfRange('dir', 'omitted if storage is set', dir);
}
