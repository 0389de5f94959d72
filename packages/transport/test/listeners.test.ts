import { expect, test } from 'vitest';
import { memoryNetwork, TransportStats } from '../src/index.ts';

test('a function is called once per subscription, synchronously', () => {
  const stats = new TransportStats();
  const peers = [];
  const listener = ({ peer }) => peers.push(peer);
  stats.on('up', listener);
  const unsubscribe = stats.on('up', listener);
  stats.up('a');
  unsubscribe();
  unsubscribe();
  stats.up('b');
  expect(peers).toEqual(['a', 'a', 'b']);
});

test('an unknown event or a missing listener is rejected on subscription', () => {
  const transport = memoryNetwork().join('a');
  expect(() => transport.on('down', undefined)).toThrow('listener must be a function, got undefined');
  expect(() => transport.on('toString', () => undefined)).toThrow('name must be one of up, down,');
});
