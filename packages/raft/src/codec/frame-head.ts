/**
 * The frame header: version, cluster name and group number. It carries the full name rather than a hash, so a frame
 * from another cluster is never accepted and the error can name that cluster. The header is the same for every frame,
 * so it is built once and compared byte by byte.
 */
import { ByteReader, ByteWriter, readString, readU8, readVarint, writeString, writeU8, writeVarint } from '@dsys/codec';
import { checkGroup, type RaftGroup } from '../options.ts';
import { MAX_CLUSTER_BYTES, VERSION } from './limits.ts';

const heads = /* @__PURE__ */ new WeakMap<RaftGroup, Uint8Array>();

/** Returns the header that all frames of this group share. */
export function frameHead(of: RaftGroup): Uint8Array {
  let head = heads.get(of);
  if (head === undefined) {
    const { cluster, group } = checkGroup(of);
    const writer = new ByteWriter();
    writeU8(writer, VERSION);
    writeString(writer, cluster, MAX_CLUSTER_BYTES);
    writeVarint(writer, group);
    head = writer.view().slice();
    heads.set(of, head);
  }
  return head;
}

/** Writes the group's frame header. */
export function writeFrameHead(writer: ByteWriter, of: RaftGroup): void {
  const head = frameHead(of);
  const at = writer.claim(head.length);
  const { buffer } = writer;
  // For so few bytes a loop is faster than `set`.
  for (let i = 0; i < head.length; i++) buffer[at + i] = head[i]!;
}

/** Returns a reader positioned after the header. Throws a `DecodeError` that names the mismatched field. */
export function openFrame(of: RaftGroup, bytes: Uint8Array): ByteReader {
  const head = frameHead(of);
  const reader = new ByteReader(bytes);
  for (let i = 0; i < head.length; i++) if (bytes[i] !== head[i]) throw otherHead(of, reader);
  reader.offset = head.length;
  return reader;
}

function otherHead(of: RaftGroup, reader: ByteReader): Error {
  const version = readU8(reader, 'version');
  if (version !== VERSION) return reader.invalid('version', `${VERSION}`, version, 'decode-unknown-version');
  const cluster = readString(reader, 'cluster', MAX_CLUSTER_BYTES);
  if (cluster !== of.cluster) return reader.invalid('cluster', of.cluster, cluster);
  const group = readVarint(reader, 'group');
  return reader.invalid('group', `${of.group ?? 0}`, group);
}
