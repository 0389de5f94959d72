/** The options of a `QuorumNode`, and the start of its driver. */
import { type OptionNames, outOfRange } from '@dsys/codec';
import type { CoreOf } from '@dsys/core';
import { type Driver, NODE_OPTION_NAMES, type NodeOptions, startDriver } from '@dsys/core/driver';
import { MAX_VALUE_BYTES } from '../codec/limits.ts';
import { CODEC } from '../codec/versioned-codec.ts';
import { CLUSTER_OPTION_NAMES, checkCluster, checkNewNames, type QuorumCluster } from '../configuration/cluster.ts';
import { checkOptions } from '../configuration/option-names.ts';
import { QUORUM_OPTION_NAMES, type QuorumOptions, settingsOf } from '../configuration/options.ts';
import { checkNodesSuffice } from '../configuration/prefix-config.ts';
import type { QuorumCore } from '../core.ts';
import { quorumOf } from '../protocol.ts';
import { maxEncodedRecordBytes } from '../records/record.ts';
import type { QuorumTypes } from '../types.ts';
import { defaultQuotaBytes, randomDiskId } from './runtime.ts';

/**
 * Options of a {@link QuorumNode}: the cluster configuration, this node's ID, transport and storage, and its settings.
 */
export interface QuorumNodeOptions extends QuorumCluster, QuorumOptions, NodeOptions<QuorumTypes> {}

const OPTION_NAMES: OptionNames<QuorumNodeOptions> = {
  ...NODE_OPTION_NAMES,
  ...CLUSTER_OPTION_NAMES,
  ...QUORUM_OPTION_NAMES,
};

/** Validates the options and starts the driver. */
export function startQuorumDriver(
  given: QuorumNodeOptions,
  how: 'bootstrap' | 'join' | 'restart',
): Promise<Driver<QuorumTypes>> {
  const { protocol, options } = configure(checkOptions('QuorumNode', given, OPTION_NAMES), how);
  return startDriver<QuorumTypes>(given, { how, protocol, options, isInitialized, className: 'QuorumNode' });
}

/** Validates the options of a node, and returns its protocol and settings. */
function configure(given: QuorumNodeOptions, how: 'bootstrap' | 'join' | 'restart') {
  const { maxCopies } = checkCluster(given);
  const isListed = given.nodes.some(({ id }) => id === given.id);
  if (how === 'bootstrap' && !isListed) throw outOfRange('id', `a node of ${JSON.stringify(given.cluster)}`, given.id);
  if (how === 'bootstrap') checkNodesSuffice(given);
  if (how === 'bootstrap') checkNewNames(given.nodes);
  if (how === 'join' && isListed) throw outOfRange('nodes', 'the existing members, without the joining node', given.id);

  const maxStoredValueBytes = valueCapacityOf(given, maxCopies);
  const maxValueBytes = valueBytesFor(given, maxStoredValueBytes);
  const protocol = quorumOf(given, CODEC, maxStoredValueBytes);
  const { diskId = randomDiskId(), quotaBytes = defaultQuotaBytes() } = given;
  return { protocol, options: { ...settingsOf(given), maxValueBytes, diskId, quotaBytes } };
}

/** Space reserved for a record's key and the frame header. */
const HEAD_BYTES = 2_048;

/**
 * Returns the highest `maxValueBytes` that the transport and storage allow. A record merged from all replicas
 * can be N times that size, and 2N times after a disk loss. It must still fit in one frame and one log record, and four
 * records must fit in one append; otherwise the node would fail.
 */
function valueCapacityOf({ transport, storage }: QuorumNodeOptions, n: number): number {
  const largest = Math.min(transport?.maxFrameBytes, storage?.maxRecordBytes, Math.floor(storage?.maxAppendBytes / 4));
  const maxBytes = Math.floor((largest - HEAD_BYTES - maxEncodedRecordBytes(1, 0)) / (2 * n));
  if (Number.isNaN(maxBytes)) return MAX_VALUE_BYTES; // the driver reports the missing transport or storage
  if (maxBytes < 1) {
    throw outOfRange(
      'transport and storage',
      'configured for frames and records of at least 128 KiB',
      `${largest} bytes`,
    );
  }
  return Math.min(maxBytes, MAX_VALUE_BYTES);
}

/** Returns the option `maxValueBytes` or its default, which must not exceed `maxBytes`. */
function valueBytesFor({ maxValueBytes }: QuorumNodeOptions, maxBytes: number): number {
  if (maxValueBytes === undefined) return Math.min(maxBytes, settingsOf({}).maxValueBytes);
  if (maxValueBytes > maxBytes) {
    throw outOfRange(
      'maxValueBytes',
      `at most ${maxBytes}, because 2n values must fit in one frame and one log record`,
      maxValueBytes,
    );
  }
  return maxValueBytes;
}

/** Whether the disk had the node's identity before this start. */
const isInitialized = (core: CoreOf<QuorumTypes>): boolean => (core as QuorumCore).state.wasInitialized;
