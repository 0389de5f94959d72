import { describe, expect, test } from 'vitest';
import { CountMinTopK, SpaceSaving } from '../src/index.ts';

const spaceSaving = (): SpaceSaving => SpaceSaving.create({ capacity: 4 });
const countMin = (): CountMinTopK => CountMinTopK.create({ k: 4, width: 16, depth: 2 });
const keys = Array.from({ length: 100 }, (_, i) => `key:${(i * i) % 17}`);

describe.each([
  ['SpaceSaving', SpaceSaving, spaceSaving, countMin],
  ['CountMinTopK', CountMinTopK, countMin, spaceSaving],
] as const)('%s', (_, Class, create, createOther) => {
  test('is restored from bytes and JSON, and then evicts the same keys as the original', () => {
    const list = create();
    list.addMany(keys.slice(0, 50));
    const copies = [Class.fromBytes(list.toBytes()), Class.fromJSON(JSON.parse(JSON.stringify(list)))];
    list.addMany(keys.slice(50));
    for (const copy of copies) {
      copy.addMany(keys.slice(50));
      expect(copy).toBeInstanceOf(Class);
      expect(copy.toBytes()).toEqual(list.toBytes());
    }
  });

  test('refuses the bytes of the other algorithm, and names the function that reads both', () => {
    expect(() => Class.fromBytes(createOther().toBytes())).toThrow(
      expect.objectContaining({ code: 'decode-other-kind', message: expect.stringContaining('TopK.fromBytes') }),
    );
  });
});
