/** The options of a `CasRegister`, and the start of its driver. */
import { ByteReader, type OptionNames, resolveOptions, withoutUndefined } from '@dsys/codec';
import type { CoreOf, Protocol } from '@dsys/core';
import { type Driver, NODE_OPTION_NAMES, type NodeOptions, startDriver } from '@dsys/core/driver';
import { OVERHEAD_BYTES } from '../cas/codec/limits.ts';
import type { CasPaxosCore } from '../cas/core.ts';
import { CAS_GROUP_NAMES, type CasGroup } from '../cas/group.ts';
import { CAS_OPTION_NAMES, CAS_SUGGESTIONS, type CasOptions, withDefaults } from '../cas/options.ts';
import { casPaxos } from '../cas/protocol.ts';
import type { CasTypes } from '../cas/types.ts';
import { MAX_VALUE_BYTES } from '../codec/limits.ts';
import { pickOptions } from '../option-checks.ts';

/**
 * Options for {@link CasRegister.restart} and {@link CasRegister.join}. The node learns the current members from its
 * storage or from a peer. If `members` is set, it must list the initial members.
 */
export interface CasRegisterRestartOptions extends CasGroup, CasOptions, NodeOptions<CasTypes> {}

/** Options for {@link CasRegister.bootstrap}. */
export interface CasRegisterOptions extends CasRegisterRestartOptions {
  /** The initial members, 1 to 100, including this node. Must be the same on all of them. */
  readonly members: NonNullable<CasGroup['members']>;
}

const OPTION_NAMES: OptionNames<CasRegisterRestartOptions> = {
  ...NODE_OPTION_NAMES,
  ...CAS_GROUP_NAMES,
  ...CAS_OPTION_NAMES,
};

/** Throws for an unknown option. Returns the options. */
export function checkNames<T extends CasRegisterRestartOptions>(options: T): T {
  resolveOptions<CasRegisterRestartOptions>('CasRegister', options, OPTION_NAMES, {
    suggestions: { ...CAS_SUGGESTIONS, name: 'cluster', nodes: 'members' },
  });
  return options;
}

/** Fits the size options to the transport and storage, and starts the driver. */
export function startCasDriver(
  given: CasRegisterRestartOptions,
  how: 'bootstrap' | 'join' | 'restart',
): Promise<Driver<CasTypes>> {
  const maxBytes = Math.min(given.transport?.maxFrameBytes, given.storage?.maxRecordBytes);
  const protocol = withRecordLimit(casPaxos(pickOptions(given, CAS_GROUP_NAMES)), given.storage?.maxRecordBytes);
  const checked = withDefaults(pickOptions(given, CAS_OPTION_NAMES));

  // The driver reports a missing transport or storage.
  const maxPayloadBytes = Number.isNaN(maxBytes) ? Number.POSITIVE_INFINITY : Math.max(1, maxBytes - OVERHEAD_BYTES);
  const options = {
    ...checked,
    valueBytes: Math.min(checked.valueBytes, maxPayloadBytes),
    batchBytes: Math.min(checked.batchBytes, maxPayloadBytes),
  };
  // `compareAndSet` has two values, and the expected one may have been stored under a higher `valueBytes`.
  const commandBytes = Math.min(
    MAX_VALUE_BYTES + options.valueBytes + OVERHEAD_BYTES,
    Number.isNaN(maxBytes) ? 1 : maxBytes,
  );
  return startDriver<CasTypes>(
    { ...given, limits: { commandBytes, ...withoutUndefined(given.limits) } },
    { how, protocol, options, isInitialized, className: 'CasRegister' },
  );
}

/**
 * Rejects incoming values that exceed the record limit. A peer may have a higher limit, and writing such a value would
 * stop this node.
 */
function withRecordLimit(protocol: Protocol<CasTypes>, maxRecordBytes = Number.POSITIVE_INFINITY): Protocol<CasTypes> {
  return {
    ...protocol,
    decodeMessage(bytes) {
      const message = protocol.decodeMessage(bytes);
      for (const part of message.parts) {
        const length = part.type === 'accept' ? (part.vote.value?.length ?? 0) : 0;
        if (length + OVERHEAD_BYTES > maxRecordBytes) {
          throw new ByteReader(bytes).invalid(
            'value',
            `at most ${maxRecordBytes - OVERHEAD_BYTES} bytes to fit storage.maxRecordBytes`,
            length,
          );
        }
      }
      return message;
    },
  };
}

/** Whether the storage was already initialized before this start. */
function isInitialized(core: CoreOf<CasTypes>): boolean {
  const { inFlight, hasLostState } = (core as CasPaxosCore).state;
  return hasLostState || !inFlight.some(({ hasIdentity }) => hasIdentity);
}
