/** The envelope of the sketches of @dsys, and the header that their payloads share. */
import { peekEnvelope } from '@dsys/codec';
import { number } from '../kit/format.ts';
import { hex, type Part } from './explained.ts';

export const CHECKSUM_BYTES = 8;

/** The kind of structure in an envelope, or undefined for other bytes. */
export const envelopeKindOf = (bytes: Uint8Array): string | undefined =>
  hex(bytes.subarray(0, 4)) === 'e4 73 79 73' ? peekEnvelope(bytes)?.kind : undefined;

export function headPart(from: number, to: number, name: string, value: string, meaning: string): Part {
  return { from, to, name, value, meaning, kind: 'head' };
}

/** Surrounds the parts of a sketch, which start at byte 26, with the shared ones. */
export function inEnvelope(bytes: Uint8Array, parts: readonly Part[]): Part[] {
  const end = bytes.length - CHECKSUM_BYTES;
  return [
    headPart(0, 4, 'magic', hex(bytes.subarray(0, 4)), 'the @dsys envelope'),
    headPart(4, 11, 'kind', envelopeKindOf(bytes)!, 'which structure'),
    headPart(11, 12, 'version', `${bytes[11]}`, 'of the payload'),
    headPart(12, 16, 'length', number(end - 16), 'bytes of the payload'),
    headPart(16, 17, 'hash', `${bytes[16]}`, bytes[16] === 1 ? 'XXH64' : 'the caller’s own'),
    headPart(17, 25, 'seed', '0', 'of the hash'),
    headPart(25, 26, 'key domain', `${bytes[25]}`, bytes[25] === 1 ? 'keys as @dsys/hash reads them' : 'raw hashes'),
    ...parts,
    headPart(end, bytes.length, 'checksum', hex(bytes.subarray(end)), 'XXH64 of all before it'),
  ];
}
