import { expect, test, vi } from 'vitest';
import { Ring, RingManager } from '../src/index.ts';
import { openPool } from '../src/pool/index.ts';

test('a pool calls a function once per event, asynchronously, until its last subscription ends', async () => {
  const pool = openPool({ nodes: ['a'], open: (id) => id });
  const listener = vi.fn();
  const callsAfterChange = async (id: string) => {
    listener.mockClear();
    const changed = new Promise<void>((resolve) => pool.on('change', ({ added }) => added[0] === id && resolve()));
    pool.setNodes([id]);
    expect(listener).not.toHaveBeenCalled();
    await changed;
    return listener.mock.calls.length;
  };
  await callsAfterChange('b');

  const [first, second] = [pool.on('change', listener), pool.on('change', listener)];
  expect(await callsAfterChange('c')).toBe(1);
  second();
  second();
  expect(await callsAfterChange('d')).toBe(1);
  first();
  expect(await callsAfterChange('e')).toBe(0);
  await pool.close();
});

test('a ring manager calls a function once per subscription, synchronously', () => {
  const manager = new RingManager(Ring.of(['a']));
  const epochs = [];
  const listener = ({ epoch }) => epochs.push(epoch);
  manager.on('change', listener);
  const unsubscribe = manager.on('change', listener);
  manager.add('b');
  unsubscribe();
  manager.add('c');
  expect(epochs).toEqual([1, 1, 2]);
});

test('an unknown event or a missing listener is rejected on subscription', async () => {
  const manager = new RingManager(Ring.of(['a']));
  const pool = openPool({ nodes: ['a'], open: (id) => id });
  expect(() => manager.on('toString', vi.fn())).toThrow(`event must be 'change', got "toString"`);
  expect(() => pool.on('toString', vi.fn())).toThrow('event must be one of change, eject, readmit, error, got');
  for (const source of [manager, pool]) expect(() => source.on('change')).toThrow('listener must be a function');
  await pool.close();
});
