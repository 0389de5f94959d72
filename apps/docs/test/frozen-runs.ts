/** Links to runs of the player, with what their pages showed when they were written down. */
import { readdirSync, readFileSync } from 'node:fs';
import type { ProtocolTypes } from '@dsys/core';
import { expect, test } from 'vitest';
import { Replay } from '../demos/kit/replay.ts';
import { decodeRun, encodeRun } from '../demos/kit/run.ts';
import { demoOf, nodeSentence, type Scene, shownNodes } from '../demos/player/scene.ts';

export interface FrozenRun {
  /** The part of the link behind `#run=`. */
  readonly link: string;
  readonly nodes: readonly string[];
  readonly sentence: string;
}

/** The state that a link shows. */
export function shownBy<V extends ProtocolTypes>(scene: Scene<V>, link: string): FrozenRun {
  const demo = demoOf(scene);
  const run = decodeRun(link, demo);
  const replay = new Replay(demo, run.options);
  const nodes = shownNodes(scene, replay.stateAt(run.history)).map((node) => nodeSentence(scene, node));
  return { link: encodeRun(run), nodes, sentence: replay.narrationAt(run.history) };
}

/** Shared links must keep their meaning. This pins a protocol’s bytes, its steps and the narration. */
export function holdRuns<V extends ProtocolTypes>(scene: Scene<V>, folder: URL): void {
  test.each(readdirSync(folder))('the run %s plays as it did when it was written down', (name) => {
    const fixture = JSON.parse(readFileSync(new URL(name, folder), 'utf8')) as FrozenRun;
    expect(shownBy(scene, fixture.link)).toEqual(fixture);
  });
}
