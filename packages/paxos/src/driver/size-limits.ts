/** Sizes that the frames and records of a log's node can hold. */
import { ByteReader, outOfRange } from '@dsys/codec';
import type { Protocol } from '@dsys/core';
import { RECORD_BYTES } from '../multi/codec/records.js';
import type { MultiPaxosOptions } from '../multi/options.js';
import type { MultiPaxosTypes } from '../multi/types.js';
import type { MultiPaxosRestartOptions } from './multi-paxos-node.js';

/** A message has up to three ballots with names, and the name of the cluster, beside a value. */
const BESIDE_BYTES = 1_000;
/** Many short commands, each recovered from another leader, may take so many times the bytes that count for them. */
const MOST_SPELLED = 20;

/**
 * The options, with sizes that this node's frames and records can hold. Were a promise larger than a frame, no leader would ever be
 * elected again (P22).
 */
export function withinParts(
  { transport, storage }: MultiPaxosRestartOptions,
  options: Required<MultiPaxosOptions>,
): Required<MultiPaxosOptions> {
  const frameBytes = transport?.maxFrameBytes ?? Number.POSITIVE_INFINITY;
  const recordBytes = storage?.maxRecordBytes ?? Number.POSITIVE_INFINITY;
  if (recordBytes < RECORD_BYTES + BESIDE_BYTES)
    throw outOfRange('storage.maxRecordBytes', `at least ${RECORD_BYTES + BESIDE_BYTES}`, recordBytes);
  if (frameBytes < 2 * BESIDE_BYTES)
    throw outOfRange('transport.maxFrameBytes', `at least ${2 * BESIDE_BYTES}`, frameBytes);
  const most = Math.min(frameBytes, recordBytes) - BESIDE_BYTES;
  return {
    ...options,
    commandBytes: Math.min(options.commandBytes, most),
    appendBytes: Math.min(options.appendBytes, Math.ceil(frameBytes / MOST_SPELLED)),
    chunkBytes: Math.min(options.chunkBytes, frameBytes - BESIDE_BYTES),
  };
}

/** Refuses values that the disk can't keep. A peer may be set up for larger ones; writing one of them would end this node. */
export function fitting(
  protocol: Protocol<MultiPaxosTypes>,
  maxRecordBytes: number = Number.POSITIVE_INFINITY,
): Protocol<MultiPaxosTypes> {
  const most = maxRecordBytes - BESIDE_BYTES;
  return {
    ...protocol,
    decodeMessage(bytes) {
      const message = protocol.decodeMessage(bytes);
      if (bytes.length <= most) return message;
      const entries = message.type === 'accept' ? message.entries : message.type === 'promise' ? message.votes : [];
      const large = entries.find((entry) => entry.bytes.length > most);
      if (large === undefined) return message;
      throw new ByteReader(bytes).invalid('entries.bytes', `at most ${most}, as a record here`, large.bytes.length);
    },
  };
}
