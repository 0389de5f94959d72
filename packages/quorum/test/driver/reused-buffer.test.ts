import { expect, test } from 'vitest';
import { Nodes } from '../topology/nodes.ts';

test('a put stores the bytes that its buffer had at the call, on every replica', async () => {
  const nodes = await Nodes.of(['n1', 'n2', 'n3']);
  const buffer = Buffer.alloc(100);
  await nodes.during(Promise.all([1, 2].map((n) => nodes.get('n1').put(`k${n}`, buffer.fill(n), { w: 3 }))));
  buffer.fill(9);

  for (const n of [1, 2]) {
    const { values } = await nodes.during(nodes.get('n2').get(`k${n}`, { r: 3 }));
    expect(values).toEqual([new Uint8Array(100).fill(n)]);
  }
});
