import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { digestOf, Replay } from '../demos/kit/replay.ts';
import { decodeRun, encodeRun } from '../demos/kit/run.ts';
import { demo } from './ring-demo.ts';

interface Fixture {
  /** The part of the link after `#run=`. */
  readonly link: string;
  readonly digest: string;
  readonly sentence: string;
}

const folder = new URL('runs/', import.meta.url);

/** Shared links must keep their meaning. The browser test opens the same links. */
test.each(readdirSync(folder))('the run %s plays as it did when it was written down', (name) => {
  const fixture = JSON.parse(readFileSync(new URL(name, folder), 'utf8')) as Fixture;
  const run = decodeRun(fixture.link, demo);
  expect(digestOf(demo, run)).toBe(fixture.digest);
  expect(new Replay(demo, run.options).narrationAt(run.history)).toBe(fixture.sentence);
  expect(encodeRun(run)).toBe(fixture.link);
});
