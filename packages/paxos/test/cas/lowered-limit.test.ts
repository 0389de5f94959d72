import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { expect, onTestFinished, test } from 'vitest';
import { CasRegister } from '../../src/driver/index.ts';

test('a value above a lowered valueBytes can be read, compared and deleted, but not changed to another large one', async () => {
  const disk = new MemoryDisk();
  const options = () => ({
    cluster: 'test',
    id: 'n1',
    members: [{ id: 'n1' }],
    transport: memoryNetwork().join('n1'),
    storage: openMemory(disk),
    changes: { keep: (value) => value, fill: (value) => value.fill(1) },
  });
  const [large, small] = [new Uint8Array(10_000), new Uint8Array(1)];
  const before = await CasRegister.bootstrap(options());
  for (const key of ['a', 'b']) await before.set(key, large);
  await before.close();

  const node = await CasRegister.restart({ ...options(), valueBytes: 100 });
  onTestFinished(() => node.close());
  expect((await node.get('a')).value).toEqual(large);
  expect((await node.change('a', 'keep')).outcome).toBe('applied');
  await expect(node.change('a', 'fill')).rejects.toThrow('at most 100 bytes');
  expect(await node.compareAndSet('a', large, small)).toEqual({ outcome: 'applied', value: small });
  expect(await node.delete('b')).toEqual({ outcome: 'applied', value: null });
});
