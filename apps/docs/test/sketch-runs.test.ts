import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { bloomDemo } from '../demos/bloom/demo.ts';
import { cmsDemo } from '../demos/cms/demo.ts';
import { Report } from '../demos/cms/report.ts';
import { explainDemo } from '../demos/explain/demo.ts';
import { accessLog } from '../demos/hashring/data/access-log.ts';
import { hllDemo } from '../demos/hll/demo.ts';
import { digestOf, Replay } from '../demos/kit/replay.ts';
import { type Demo, decodeRun, encodeRun } from '../demos/kit/run.ts';

interface Fixture {
  readonly demo: 'bloom' | 'hll' | 'cms' | 'explain';
  /** The part of the link after `#run=`. */
  readonly link: string;
  readonly digest: string;
  readonly sentence: string;
}

const DEMOS = {
  bloom: bloomDemo,
  hll: hllDemo,
  cms: cmsDemo(new Report(accessLog())),
  explain: explainDemo,
};
const folder = new URL('sketch-runs/', import.meta.url);

/** Shared links must keep their meaning. This pins the sketches’ bits and the narration. */
test.each(readdirSync(folder))('the run %s plays as it did when it was written down', (name) => {
  const fixture = JSON.parse(readFileSync(new URL(name, folder), 'utf8')) as Fixture;
  const demo = DEMOS[fixture.demo] as Demo<unknown, unknown, unknown>;
  const run = decodeRun(fixture.link, demo);
  expect(digestOf(demo, run)).toBe(fixture.digest);
  expect(new Replay(demo, run.options).narrationAt(run.history)).toBe(fixture.sentence);
  expect(encodeRun(run)).toBe(fixture.link);
});
