/** Tests Play with a fake clock. */
import type { ProtocolTypes } from '@dsys/core';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { twoPhaseScene } from '../demos/explore/scene.ts';
import { type Play, TICK_MS } from '../demos/kit/use-play.ts';
import type { RunInPage } from '../demos/kit/use-run.ts';
import { actorsOf, readAct } from '../demos/player/acts.ts';
import { choices, demoOf, type Scene, type SceneOptions, type Stage } from '../demos/player/scene.ts';
import { type Slot, slotsAfter } from '../demos/player/slots.ts';
import { pingScene } from '../demos/protocol/scene.ts';
import { raftScene } from '../demos/raft/scene.ts';
import { playerOf as pageOf } from './player-page.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

interface Player<V extends ProtocolTypes> {
  readonly run: RunInPage<SceneOptions, string, Stage<V>>;
  readonly play: Play<string>;
}

/** Play outside a tour. `tour.test.ts` covers the tours. */
const playerOf = <V extends ProtocolTypes>(scene: Scene<V>): Player<V> => pageOf({ ...scene, tour: undefined });

/** Presses Play, and lets time pass until it stops. Returns its sentences. */
function played<V extends ProtocolTypes>({ run, play }: Player<V>): string[] {
  const narrated: string[] = [];
  play.toggle();
  while (play.isPlaying.value && narrated.length < 100) {
    vi.advanceTimersToNextTimer();
    narrated.push(run.sentence.value);
  }
  play.toggle(); // Meant to pause it, and a moment late.
  expect(play.isPlaying.value).toBe(false);
  vi.advanceTimersByTime(TICK_MS);
  return narrated;
}

describe('Play outside a tour', () => {
  test('elects a leader within ten events of the first press, and stops there', () => {
    const player = playerOf(raftScene);
    const narrated = played(player);
    expect(narrated.length).toBeLessThan(10);
    expect(narrated[0]).toContain('The timer of n1 has run out. n1 is now candidate');
    expect(narrated.at(-1)).toContain('n1 is now leader');
    expect(player.run.history.value.steps).toHaveLength(narrated.length);
  });

  test('a second press continues until idle, then fires the earliest timer', () => {
    const player = playerOf(raftScene);
    played(player);
    expect(played(player).length).toBeGreaterThan(5);
    expect(player.play.coming.value).toBeNull();
    player.play.toggle();
    expect(player.play.coming.value).toBe('timeout n1'); // The leader's heartbeat.
  });

  test('plays a loaded solution to its end, even if a leader is elected midway', () => {
    const { run, play } = playerOf(raftScene);
    const { options, actions } = demoOf(raftScene).goals.find(({ id }) => id === 'figure-8')!.solution!();
    run.load(options, actions);
    expect(played({ run, play })).toHaveLength(actions.length);
    expect(run.history.value.steps).toHaveLength(actions.length);
  });

  test('gives way to the reader: pausing, stepping back or acting ends it', async () => {
    const { run, play } = playerOf(pingScene);
    for (const interfere of [() => play.toggle(), () => play.forward(), () => run.act('crash n3 0')]) {
      play.toggle();
      vi.advanceTimersToNextTimer();
      interfere();
      await Promise.resolve(); // Vue notifies watchers at this point.
      const { at } = run.history.value;
      vi.advanceTimersByTime(10 * TICK_MS);
      expect(run.history.value.at).toBe(at);
    }
  });

  test('begins with a client where no timer runs', () => {
    const player = playerOf(twoPhaseScene);
    expect(played(player)[0]).toContain('A client asks coordinator');
  });
});

test('a second press on the same spot never does something else: buttons keep their places', () => {
  const demo = demoOf(twoPhaseScene);
  const slots = (before: readonly Slot[], stage: Stage<never>): Slot[] => {
    const node = stage.world.nodes.get('coordinator')!;
    const actions = choices(twoPhaseScene as never, stage).filter((each) => 'node' in each && each.node === node.id);
    return slotsAfter(before, twoPhaseScene as never, stage, node, actions);
  };
  const start = demo.start(demo.defaults);
  const before = slots([], start as never);
  const commit = before.findIndex(({ title }) => title === 'Commit t1');
  const after = slots(before, demo.step(start, before[commit]!.action!) as never);
  expect(after[commit]).toMatchObject({ title: 'Commit t1', action: null });
  expect(after.slice(0, before.length).map(({ key }) => key)).toEqual(before.map(({ key }) => key));
});

test('the other timers advance by the time that elapsed until the first timeout', () => {
  const demo = demoOf(raftScene);
  const start = demo.start(demo.defaults);
  const left = (stage: typeof start, id: string): number => stage.timers.get(id)!.leftMs;
  expect(left(start, 'n1')).toBeLessThan(Math.min(left(start, 'n2'), left(start, 'n3')));
  const fired = demo.step(start, 'timeout n1');
  expect(left(fired, 'n2')).toBe(left(start, 'n2') - left(start, 'n1'));
  expect(left(fired, 'n1')).toBeGreaterThan(0);
});

test('before each event the picture has something to move: a node is marked, or else a message travels', () => {
  const demo = demoOf(raftScene);
  const { world } = ['timeout n1', 'flushed n1', 'cut n3>n2'].reduce(demo.step, demo.start(demo.defaults));
  const frame = world.network.inOrder()[0]!.id;
  const marked = (id: string): string[] => actorsOf(world, readAct(id));
  expect(marked('ask n2 1 "read"')).toEqual(['n2']);
  expect(marked('crash n3 0')).toEqual(['n3']);
  expect(marked('sever n1>n2,n2>n1')).toEqual(['n1', 'n2']);
  expect(marked('heal all')).toEqual(['n3']);
  expect(marked(`hold ${frame}`)).toEqual(['n1']);
  expect(marked(`deliver ${frame}`)).toEqual([]);
});
