/** A count-min sketch of @dsys/cms. */
import { ConservativeCountMin, CountMinSketch } from '@dsys/cms';
import { counted, number, percent } from '../kit/format.ts';
import { CHECKSUM_BYTES, envelopeKindOf, headPart, inEnvelope } from './envelope.ts';
import type { Explained, Part } from './explained.ts';

const UPDATE_AT = 26;
const COUNTERS_AT = 56;

export const isCms = (bytes: Uint8Array): boolean => envelopeKindOf(bytes) === 'cms';

/** Throws `DecodeError` for a damaged sketch. */
export function explainCms(bytes: Uint8Array): Explained {
  const isPlain = bytes[UPDATE_AT] === 0;
  const sketch = (isPlain ? CountMinSketch : ConservativeCountMin).fromBytes(bytes);
  const className = isPlain ? 'CountMinSketch' : 'ConservativeCountMin';
  const { width, depth, total, update } = sketch;
  const rounding = new DataView(bytes.buffer, bytes.byteOffset).getFloat64(48, true);
  const rowBytes = (bytes.length - CHECKSUM_BYTES - COUNTERS_AT) / depth;
  const rows = Array.from({ length: depth }, (_, i): Part => {
    const from = COUNTERS_AT + i * rowBytes;
    const value = counted(width, 'counter');
    return { from, to: from + rowBytes, name: `row ${i}`, value, meaning: 'little-endian', kind: 'data' };
  });
  return {
    engine: '@dsys/cms',
    what: `A count-min sketch of @dsys/cms in its envelope: ${counted(depth, 'row')} of ${counted(width, 'counter')}, with ${update} update.`,
    parts: inEnvelope(bytes, [
      headPart(UPDATE_AT, 27, 'update', `${bytes[UPDATE_AT]}`, update),
      headPart(27, 28, 'counter size', `${bytes[27]}`, 'bytes'),
      headPart(28, 32, 'reserved', '0', 'padding'),
      headPart(32, 36, 'width', number(width), 'counters per row'),
      headPart(36, 40, 'depth', `${depth}`, 'rows'),
      headPart(40, 48, 'total', number(total), 'the sum of all counts'),
      headPart(48, COUNTERS_AT, 'rounding', number(rounding), 'the error that decay has added'),
      ...rows,
    ]),
    count: { estimate: total, lower: total, upper: total },
    facts: [
      ['items', 'include repetitions'],
      ['error bound', `${percent(sketch.epsilon)} of the total, exceeded with probability ${percent(sketch.delta)}`],
    ],
    forms: [],
    refusals: [{ title: 'a list of its keys', why: 'a counter does not record which keys raised it' }],
    ask(key) {
      const { estimate, lower } = sketch.count(key);
      return estimate === 0
        ? `“${key}” has a count of 0: it was never added, or its count was removed.`
        : `The count of “${key}” is at most ${number(estimate)}, and probably at least ${number(Math.ceil(lower))}.`;
    },
    code: [
      `import { ${className} } from '@dsys/cms';`,
      '',
      `console.log(${className}.fromBytes(bytes).count('key:5'));`,
    ],
  };
}
