import { ByteWriter, openEnvelope, resolveOptions, sealEnvelope } from '@dsys/codec';
import { checkCodec, codecLaws } from '@dsys/codec/testing';
import type { Rows } from './rows.ts';

const kind = { kind: 'x', version: 1 };
const bytes = Uint8Array.of(1);
const codec = { encode: () => bytes, decode: () => 1, samples: [1] };

export const rows: Rows = {
  requireOptions: 'It checks only the type of options whose names it does not know.',
  resolveOptions: (unknown) => resolveOptions('caller', {}, {}, unknown),
  sealEnvelope: (unknown) => sealEnvelope({ ...kind, ...unknown }, bytes),
  openEnvelope: (unknown) =>
    openEnvelope(sealEnvelope(kind, bytes), { kind: 'x', versions: [1], maxBytes: 99, ...unknown }),
  'new ByteWriter': (unknown) => new ByteWriter(unknown),
  '/testing checkCodec': (unknown) => checkCodec(codec, unknown),
  '/testing codecLaws': (unknown) => codecLaws(codec, unknown),
};
