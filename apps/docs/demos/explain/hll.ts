/** A HyperLogLog of @dsys/hll. */
import { HyperLogLog } from '@dsys/hll';
import { counted, number, percent } from '../kit/format.ts';
import { CHECKSUM_BYTES, envelopeKindOf, headPart, inEnvelope } from './envelope.ts';
import type { Explained, Part } from './explained.ts';

const CONTENTS = {
  exact: ['hashes', 'their number as a varint, and then 64 bits each'],
  sparse: ['tokens', 'their number, and the gaps between the sorted tokens, as varints'],
  dense: ['registers', 'six bits each: the highest rank seen'],
} as const;

export const isHll = (bytes: Uint8Array): boolean => envelopeKindOf(bytes) === 'hll';

/** Throws `DecodeError` for a damaged sketch. */
export function explainHll(bytes: Uint8Array): Explained {
  const sketch = HyperLogLog.fromBytes(bytes);
  const { precision, representation } = sketch;
  const registers = counted(2 ** precision, 'register');
  const martingale = sketch.hasMartingale ? number(Math.round(sketch.estimate())) : 'none';
  const head: Part[] = [
    headPart(26, 27, 'precision', `${precision}`, registers),
    headPart(27, 28, 'representation', `${bytes[27]}`, representation),
    ...(representation === 'dense' ? [headPart(28, 36, 'martingale', martingale, 'a running estimate')] : []),
  ];
  const [from, to] = [head.at(-1)!.to, bytes.length - CHECKSUM_BYTES];
  const [name, meaning] = CONTENTS[representation];
  return {
    engine: '@dsys/hll',
    what: `A HyperLogLog of @dsys/hll in its envelope: precision ${precision}, ${representation}.`,
    parts: inEnvelope(bytes, [...head, { from, to, name, value: counted(to - from, 'byte'), meaning, kind: 'data' }]),
    count: sketch.bounds(2),
    facts: [
      ['standard error', `${percent(sketch.error)} for large counts`],
      ['rule', sketch.dialect.rule],
    ],
    forms: [],
    refusals: [
      { title: 'a sketch of Redis or PostgreSQL', why: 'they hash keys differently, and no keys are stored to rehash' },
    ],
    ask(key) {
      if (sketch.hash !== 'xxh64') return 'This sketch holds hashes from another function, so no key can be tested.';
      return sketch.clone().addIfNew(key)
        ? `“${key}” was never added: adding it would change the sketch.`
        : `Adding “${key}” would change nothing: it was added, or other keys hide it.`;
    },
    code: ["import { HyperLogLog } from '@dsys/hll';", '', 'console.log(HyperLogLog.fromBytes(bytes).bounds(2));'],
  };
}
