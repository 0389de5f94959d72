/** Fits a Multi-Paxos node's size options to the limits of its transport, storage and heap. */
import { ByteReader, outOfRange } from '@dsys/codec';
import type { Protocol } from '@dsys/core';
import { defaultSnapshotAfterEntries } from '@dsys/core/driver';
import { RECORD_BYTES } from '../multi/codec/records.ts';
import { defaultMaxChunkBytes, LOG_OPTION_NAMES, type LogSettings, withDefaults } from '../multi/options.ts';
import type { MultiPaxosTypes } from '../multi/types.ts';
import { pickOptions } from '../option-checks.ts';
import type { MultiPaxosRestartOptions } from './multi-paxos-node.ts';

/** Overhead reserved in a message for up to three ballots and the cluster name. */
const OVERHEAD_BYTES = 1_000;
/**
 * Worst-case ratio of encoded size to accounted size, reached by short commands that each come from a different leader.
 */
const MAX_ENCODING_RATIO = 20;

/**
 * Returns the options of the node's core, with sizes that fit its frame and record limits. If a promise exceeded the
 * frame limit, no leader could ever be elected again.
 */
export function coreOptionsOf(given: MultiPaxosRestartOptions): LogSettings {
  const { transport, storage, snapshotAfterEntries = defaultSnapshotAfterEntries(given.clock) } = given;
  const options = withDefaults({ ...pickOptions(given, LOG_OPTION_NAMES), snapshotAfterEntries });

  const frameBytes = transport?.maxFrameBytes ?? Number.POSITIVE_INFINITY;
  const recordBytes = storage?.maxRecordBytes ?? Number.POSITIVE_INFINITY;
  if (recordBytes < RECORD_BYTES + OVERHEAD_BYTES) {
    throw outOfRange('storage.maxRecordBytes', `at least ${RECORD_BYTES + OVERHEAD_BYTES}`, recordBytes);
  }
  if (frameBytes < 2 * OVERHEAD_BYTES) {
    throw outOfRange('transport.maxFrameBytes', `at least ${2 * OVERHEAD_BYTES}`, frameBytes);
  }

  const maxBytes = Math.min(frameBytes, recordBytes) - OVERHEAD_BYTES;
  return {
    ...options,
    commandBytes: Math.min(options.commandBytes, maxBytes),
    appendBytes: Math.min(options.appendBytes, Math.ceil(frameBytes / MAX_ENCODING_RATIO)),
    chunkBytes: Math.min(options.chunkBytes, frameBytes - OVERHEAD_BYTES),
    maxChunkBytes: defaultMaxChunkBytes(given, frameBytes),
  };
}

/**
 * Rejects incoming values that exceed the record limit. A peer may have a higher limit, and writing such a value would
 * stop this node.
 */
export function withRecordLimit(
  protocol: Protocol<MultiPaxosTypes>,
  maxRecordBytes: number = Number.POSITIVE_INFINITY,
): Protocol<MultiPaxosTypes> {
  const maxBytes = maxRecordBytes - OVERHEAD_BYTES;
  return {
    ...protocol,
    decodeMessage(bytes) {
      const message = protocol.decodeMessage(bytes);
      if (bytes.length <= maxBytes) return message;
      const entries = message.type === 'accept' ? message.entries : message.type === 'promise' ? message.votes : [];
      const large = entries.find((entry) => entry.bytes.length > maxBytes);
      if (large === undefined) return message;
      throw new ByteReader(bytes).invalid(
        'entries.bytes',
        `at most ${maxBytes} bytes to fit storage.maxRecordBytes`,
        large.bytes.length,
      );
    },
  };
}
