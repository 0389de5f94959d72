/** The guided tours, played on a fake clock. */
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { multiPaxosScene } from '../demos/multi-paxos/scene.ts';
import { slotTable } from '../demos/multi-paxos/slots.ts';
import { paxosScene } from '../demos/paxos/scene.ts';
import { demoOf, shownNodes } from '../demos/player/scene.ts';
import { firstToFire } from '../demos/player/timers.ts';
import { movesOf } from '../demos/player/tour.ts';
import { logTable } from '../demos/raft/logs.ts';
import { raftScene } from '../demos/raft/scene.ts';
import { playerOf } from './player-page.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Presses Play once. Returns what is shown after each move, with the virtual time since the press. */
function firstPlay(scene, speed = 1) {
  const { run, play, tour } = playerOf(scene);
  play.speed.value = speed;
  const began = Date.now();
  const shown = [];
  for (play.toggle(); play.isPlaying.value;) {
    vi.advanceTimersToNextTimer();
    shown.push({ atMs: Date.now() - began, stage: run.state.value, caption: tour.caption.value });
  }
  /** The last state in which the caption with these words is shown. */
  const under = (words) => shown.findLast(({ caption }) => caption.includes(words)).stage;
  return { shown, under };
}

const rolesIn = (scene, { world }, ids = ['n1', 'n2', 'n3']) =>
  ids
    .map((id) => world.nodes.get(id))
    .map((node) => (node.isUp ? (scene.look(node).label ?? scene.look(node).role) : 'down'));
const results = ({ world }) => world.history().flatMap(({ type, value }) => (type === 'ok' ? [value] : []));

describe('Raft', () => {
  const roles = (stage) => rolesIn(raftScene, stage);
  /** Each node's commands, with `?` after an uncommitted one. */
  const logs = (stage) =>
    logTable(stage).rows.map(({ cells }) =>
      cells
        .flatMap((cell) => (cell?.text.length === 1 ? [`${cell.text}${cell.isCommitted ? '' : '?'}`] : []))
        .join(' '),
    );

  test('the first Play shows an election, a committed command and a failover within a minute', () => {
    const { shown } = firstPlay(raftScene);
    const first = (holds) => shown.find(({ stage }) => holds(stage)).atMs;
    const elected = first((stage) => roles(stage)[0] === 'leader');
    const committed = first((stage) => logs(stage)[0] === 'a' && results(stage).length === 1);
    const failedOver = first((stage) => roles(stage)[0] === 'down' && roles(stage).includes('leader'));
    expect(elected).toBeLessThan(committed);
    expect(committed).toBeLessThan(failedOver);
    expect(failedOver).toBeLessThan(60_000);
  });

  test('the nodes do what the captions claim', () => {
    const { under } = firstPlay(raftScene);
    expect(logs(under('carries the commit'))).toEqual(['a', 'a', 'a']);
    expect(roles(under('elect n3'))).toEqual(['down', 'follower', 'leader']);
    expect(logs(under('elect n3'))[2]).toBe('a');
    expect(roles(under('still acts as leader'))).toEqual(['leader', 'follower', 'leader']);
    expect(logs(under('commits “c”'))).toEqual(['a c', 'a c?', 'a b?']);
    expect(roles(under('steps down'))).toEqual(['leader', 'follower', 'follower']);
    expect(logs(under('replace “b”'))[2]).toBe('a');
    const failures = ({ world }) => world.history().filter(({ type }) => type === 'fail');
    expect(failures(under('steps down'))).toEqual([]);
    expect(failures(under('told that the write failed'))).toHaveLength(1);
    expect(logs(under('All logs match'))).toEqual(['a c', 'a c', 'a c']);
  });

  test('the table shows the log on the disk of a node that is down', () => {
    const [row] = logTable(firstPlay(raftScene).under('leader crashes')).rows;
    expect(row.isDown).toBe(true);
    expect(row.cells.map((cell) => cell?.text ?? '')).toEqual(['config', 'no-op', 'a', '', '', '']);
  });

  test('at four times the speed, the tour takes a quarter of the time', () => {
    const [normal, fast] = [firstPlay(raftScene), firstPlay(raftScene, 4)];
    expect(normal.shown.at(-1).atMs / fast.shown.at(-1).atMs).toBeCloseTo(4, 1);
  });

  test('Back undoes a whole move', () => {
    const { run, play } = playerOf(raftScene);
    play.forward();
    const { at } = run.history.value;
    play.forward();
    expect(run.history.value.at).toBeGreaterThan(at + 1);
    play.back();
    expect(run.history.value.at).toBe(at);
  });

  test('an action by the user leaves the tour, and a chapter button returns to it', () => {
    const { run, play, tour } = playerOf(raftScene);
    tour.goTo(2);
    run.act('crash n2 0');
    expect([tour.chapter.value, tour.caption.value]).toEqual([null, undefined]);
    tour.goTo(2);
    play.forward();
    expect(tour.caption.value).toContain('n3 times out');
  });

  test('a loaded solution plays instead of the tour', () => {
    const { run, tour } = playerOf(raftScene);
    const { options, actions } = demoOf(raftScene)
      .goals.find(({ id }) => id === 'elect')
      .solution();
    run.load(options, actions);
    expect(tour.next()).toBeNull();
  });
});

test('in the Paxos tour, red survives the crash of its proposer, and colours follow values', () => {
  const { under } = firstPlay(paxosScene);
  const ids = ['p2', 'a1', 'a3'];
  const colours = ({ world }) => ids.map((id) => paxosScene.colours.node(world.nodes.get(id)));
  const [red, blue, grey] = ['var(--paxos-red)', 'var(--paxos-blue)', 'var(--node-9)'];
  const cutOff = under('cannot propose blue');
  expect(rolesIn(paxosScene, cutOff, ids)).toEqual(['wants blue', 'accepted red', 'promised 1.p2']);
  expect(colours(cutOff)).toEqual([blue, red, grey]);
  expect(colours(under('must propose red'))).toEqual([red, red, grey]);
  expect(rolesIn(paxosScene, under('stays chosen'), ['p1', 'p2', 'l1'])).toEqual([
    'down',
    'learned red',
    'learned red',
  ]);
  expect(results(under('stays chosen'))).toEqual(['red']);
});

test('in the Multi-Paxos tour, a new leader recovers B, and D replaces C', () => {
  const { under } = firstPlay(multiPaxosScene);
  const logs = (stage) =>
    slotTable(stage).rows.map(({ cells }) =>
      cells?.map(({ kind, value = '' }) => value + (kind === 'accepted' ? '?' : '')).join(''),
    );
  expect(rolesIn(multiPaxosScene, under('lost nothing'))).toEqual(['down', 'follower', 'leader']);
  expect(logs(under('lost nothing'))).toEqual([undefined, 'AB?', 'AB']);
  expect(logs(under('D is chosen'))).toEqual(['ABD', 'ABD?', 'ABC?']);
  expect(logs(under('All logs match'))).toEqual(['ABD', 'ABD', 'ABD']);
});

describe.each([raftScene, paxosScene, multiPaxosScene])('the tour of $name', (scene) => {
  test('plays to its end within a minute, and shows each caption for at least 2.5 s', () => {
    const { shown } = firstPlay(scene);
    const changes = shown.filter(({ caption }, i) => caption !== shown[i - 1]?.caption);
    expect(changes.map(({ caption }) => caption)).toEqual(
      scene.tour.flatMap(({ steps }) => steps.map(([text]) => text)),
    );
    expect(Math.min(...changes.slice(1).map(({ atMs }, i) => atMs - changes[i].atMs))).toBeGreaterThan(2_500);
    expect(shown.at(-1).atMs).toBeLessThan(60_000);
    expect(shown.at(-1).stage.world.violation()).toBeNull();
  });

  test('has no empty move, and fires only the timer whose ring is shortest', () => {
    const demo = demoOf(scene);
    let stage = demo.start(demo.defaults);
    for (const { actions, caption } of movesOf(scene)) {
      expect(actions, caption).not.toEqual([]);
      const ringed = shownNodes(scene, stage).flatMap((node) =>
        node.isUp && !scene.look(node).isTimerHidden ? [node.id] : [],
      );
      const [type, id] = actions[0].split(' ');
      if (type === 'timeout' && ringed.includes(id)) expect(firstToFire(stage.timers, ringed), caption).toBe(id);
      stage = actions.reduce(demo.step, stage);
    }
  });
});
