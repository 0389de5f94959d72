import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { capDemo } from '../demos/cap/demo.ts';
import { cascadeDemo } from '../demos/cascade/demo.ts';
import { digestOf } from '../demos/kit/replay.ts';
import { type Demo, decodeRun } from '../demos/kit/run.ts';
import { quorumDemo } from '../demos/quorum/demo.ts';

const DEMOS = [capDemo, cascadeDemo, quorumDemo] as Demo<unknown, unknown, unknown>[];
const folder = new URL('saved-runs/', import.meta.url);

/** Shared links must keep their meaning. A file's name begins with the name of its demo. */
test.each(readdirSync(folder))('the link in %s replays to the same state', (file) => {
  const { link, digest } = JSON.parse(readFileSync(new URL(file, folder), 'utf8')) as { link: string; digest: string };
  const demo = DEMOS.find(({ name }) => file.startsWith(`${name}-`))!;
  expect(digestOf(demo, decodeRun(link, demo))).toBe(digest);
});
