import os from 'node:os';
import { afterEach, expect, test, vi } from 'vitest';
import { configuredOldSpaceBytes } from '../../src/driver/configuration/heap-flags.ts';

const MEBIBYTE = 2 ** 20;
const { execArgv } = process;

afterEach(() => {
  process.execArgv = execArgv;
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

function oldSpaceMiB(nodeOptions: string, commandLine: string, containerBytes = 0): number {
  vi.stubEnv('NODE_OPTIONS', nodeOptions);
  process.execArgv = commandLine.split(' ');
  vi.spyOn(os, 'totalmem').mockReturnValue(10_000 * MEBIBYTE);
  vi.spyOn(process, 'constrainedMemory').mockReturnValue(containerBytes);
  return configuredOldSpaceBytes() / MEBIBYTE;
}

test.each([
  ['', '', Number.POSITIVE_INFINITY],
  ['', '--max-old-space-size=0', Number.POSITIVE_INFINITY],
  ['--max-old-space-size=64', '--max_old_space_size=128', 128],
  ['--max-old-space-size-percentage=2', '--max-old-space-size=128', 200],
  ['--max-old-space-size-percentage=2', '--max-old-space-size-percentage 3', 300],
  ['--max-old-space-size-percentage "1.255"', '', 125],
])('NODE_OPTIONS "%s" and the flags "%s" give %d of 10,000 MiB', (nodeOptions, commandLine, expected) => {
  expect(oldSpaceMiB(nodeOptions, commandLine)).toBe(expected);
});

test("a percentage refers to the container's memory, if that is limited", () => {
  const sizeWith = (containerBytes: number) => oldSpaceMiB('', '--max-old-space-size-percentage=50', containerBytes);
  expect([512 * MEBIBYTE, 0, 2 ** 64].map(sizeWith)).toEqual([256, 5_000, 5_000]);
});
