/** Encoding of snapshot metadata, used in the snapshot record and in every chunk. */
import * as f from '@dsys/codec/schema';
import { snapshotNameField } from '@dsys/core/format';
import type { LogSnapshot } from '../replication/entry.ts';
import { MAX_NAME_BYTES } from './limits.ts';
import { EPOCHS } from './members.ts';

/** Multi-Paxos slots have no term, so all snapshots use this constant. */
export const TERM = 1;

export const SNAPSHOT: f.Plain<LogSnapshot> = f.struct<Omit<LogSnapshot, 'digest'>>({
  name: snapshotNameField(MAX_NAME_BYTES),
  index: f.positive,
  term: { write: () => undefined, read: () => TERM },
  timeMs: f.varint,
  bytes: f.varint,
  checksum: f.string(MAX_NAME_BYTES),
  eras: f.checked(
    EPOCHS,
    (epochs, { index }: LogSnapshot) =>
      epochs.length > 0 && epochs[0]!.from <= index + 1 && epochs.every((epoch) => epoch.index <= index),
    ({ index }) => `the configuration of slot ${index + 1}, and later ones chosen in slots up to ${index}`,
  ),
});
