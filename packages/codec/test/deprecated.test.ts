import { afterEach, expect, test, vi } from 'vitest';
import { ByteWriter, optionsOf, requireOptions, writerPool, writers } from '../src/index.js';
import * as rehearsal from '../src/rehearsal.js';
import { NEXT_VERSION, needsNewer, toVersion, toVersion1 } from '../src/upgrade-testing.js';

afterEach(() => vi.restoreAllMocks());

test('deprecated exports are aliases of their replacements', () => {
  expect(optionsOf).toBe(requireOptions);
  expect(writers).toBe(writerPool);
  expect({ ...rehearsal }).toEqual({ NEXT_VERSION, needsNewer, inVersion: toVersion, asFirst: toVersion1 });
});

test('ByteWriter warns about an unknown option and suggests the nearest name', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  new ByteWriter({ maxByte: 1 } as never);
  expect(warn.mock.calls).toEqual([['ByteWriter: unknown option "maxByte" is ignored. Did you mean "maxBytes"?']]);
});
