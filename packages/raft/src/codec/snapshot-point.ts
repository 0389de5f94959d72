/** Encoding of snapshot metadata, as used in snapshot records and InstallSnapshot messages. */
import * as f from '@dsys/codec/schema';
import { snapshotNameField } from '@dsys/core/format';
import type { SnapshotPoint } from '../snapshots/snapshot-point.ts';
import { CONFIGURATION } from './configuration.ts';
import { MAX_NAME_BYTES } from './limits.ts';
import { VERSIONS } from './version.ts';

export const SNAPSHOT_POINT: f.Plain<SnapshotPoint> = f.struct<SnapshotPoint>({
  name: snapshotNameField(MAX_NAME_BYTES),
  index: f.positive,
  term: f.positive,
  timeMs: f.varint,
  configurationIndex: f.upTo(({ index }) => index),
  configuration: CONFIGURATION,
  version: VERSIONS,
  bytes: f.varint,
  checksum: f.string(MAX_NAME_BYTES),
});
