/** The defaults of a bare Multi-Paxos core, compared with the options that `MultiPaxosNode` gives its core. */
import { ManualClock } from '@dsys/core/driver';
import { expect, test } from 'vitest';
import { coreOptionsOf } from '../../src/driver/size-limits.ts';
import { withDefaults } from '../../src/multi/options.ts';

const ofNode = (maxFrameBytes: number, options = {}) =>
  coreOptionsOf({ transport: { maxFrameBytes }, clock: new ManualClock(), ...options });

test('a bare core has the defaults of a node, except that its snapshot chunks fit the frame of a command', () => {
  expect(withDefaults({})).toEqual({ ...ofNode(16 << 20), maxChunkBytes: 512 << 10 });
  expect(withDefaults({ commandBytes: 1_000 }).maxChunkBytes).toBe(500);
});

test('the chunks of a node grow to half of a frame, and at most to 4 MiB', () => {
  expect([2 << 20, 16 << 20].map((bytes) => ofNode(bytes).maxChunkBytes)).toEqual([1 << 20, 4 << 20]);
});

test('chunks do not grow if chunkBytes is given', () => {
  const options = { chunkBytes: 100 };
  expect([withDefaults(options).maxChunkBytes, ofNode(16 << 20, options).maxChunkBytes]).toEqual([0, 0]);
});
