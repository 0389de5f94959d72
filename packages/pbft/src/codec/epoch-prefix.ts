/**
 * In format version 2, a message or record can name its epoch, with a prefix before its kind:
 *
 *     255 │ epoch │ kind │ fields
 *
 * The prefix is present in every epoch after 0, and whenever a batch holds a reconfiguration. A release that cannot
 * reconfigure therefore never reads either. A batch with a bundled request has the prefix too, and version 3. One with
 * a format upgrade has the version that the upgrade activates.
 */
import { type ByteReader, type ByteWriter, readU8, writeU8 } from '@dsys/codec';
import type * as f from '@dsys/codec/schema';
import { isBundled } from '../bundles/bundle.ts';
import { type InEpoch, isReconfiguration, type Request } from '../message.ts';
import { isUpgrade, versionIn } from '../reconfiguration/format-upgrade.ts';
import { BUNDLE_VERSION } from './limits.ts';
import { EPOCH } from './reconfiguration.ts';

const PREFIX_KIND = 255;

type Encodable = InEpoch & {
  readonly type: string;
  readonly batch?: readonly Request[] | null;
  readonly requests?: readonly Request[];
};

/** Whether a message or record is encoded with the prefix. */
export const hasEpochPrefix = (value: Encodable): boolean => versionOfContents(value) > 1;

/** The lowest format version that can hold the epoch and the requests of a message or record. */
export function versionOfContents({ epoch = 0, batch, requests }: Encodable): number {
  const all = batch ?? requests;
  if (all?.some(isUpgrade)) return Math.max(...all.filter(isUpgrade).map(({ operation }) => versionIn(operation)));
  if (all?.some(isBundled)) return BUNDLE_VERSION;
  return epoch > 0 || all?.some(isReconfiguration) ? 2 : 1;
}

/** Writes the prefix if the value needs it, then the kind and fields. */
export function writeWithEpoch<T extends Encodable>(writer: ByteWriter, kinds: f.Kinds<T, InEpoch>, value: T): void {
  if (hasEpochPrefix(value)) {
    writeU8(writer, PREFIX_KIND);
    EPOCH.write(writer, value.epoch ?? 0);
  }
  kinds.write(writer, value);
}

/** Reads the output of `writeWithEpoch`, and checks that the format version is the one that `versionOf` requires. */
export function readWithEpoch<T extends Encodable>(
  reader: ByteReader,
  kinds: f.Kinds<T, InEpoch>,
  versionOf: (value: T) => number,
): T {
  const kind = readU8(reader, 'kind');
  const isPrefixed = kind === PREFIX_KIND;
  const epoch = isPrefixed ? EPOCH.read(reader, 'epoch') : 0;
  const value = isPrefixed ? kinds.read(reader, epoch > 0 ? { epoch } : {}) : kinds.readFields(reader, kind);
  if (isPrefixed !== hasEpochPrefix(value)) {
    throw reader.invalid('kind', isPrefixed ? 'no epoch prefix' : 'an epoch prefix', kind);
  }

  const version = versionOf(value);
  if (reader.formatVersion !== version) {
    throw reader.invalid('version', `${version} for this kind`, reader.formatVersion, 'decode-unknown-version');
  }
  return value;
}
