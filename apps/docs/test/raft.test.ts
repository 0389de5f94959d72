import { readdirSync, readFileSync } from 'node:fs';
import { pick, seededRandom } from '@dsys/core';
import { replay } from '@dsys/sim';
import { describe, expect, test } from 'vitest';
import { emptyHistory, line, record } from '../demos/kit/history.ts';
import { digestOf, Replay } from '../demos/kit/replay.ts';
import { decodeRun, encodeRun } from '../demos/kit/run.ts';
import { readAct, worldActions } from '../demos/player/acts.ts';
import { nextAutomaticEvent } from '../demos/player/automatic-events.ts';
import { actsOf, type Scenario } from '../demos/player/scenario.ts';
import { choices, demoOf, type SceneOptions, shownNodes } from '../demos/player/scene.ts';
import { offersOf } from '../demos/raft/members.ts';
import { statesOf } from '../demos/raft/narration.ts';
import { decisionsOf, leaderOf } from '../demos/raft/pending-decisions.ts';
import { releasesOf } from '../demos/raft/releases.ts';
import {
  applied,
  ask,
  askedTwice,
  committed,
  committedSurvives,
  diskLost,
  election,
  figure8Ends,
  figure8Start,
  healed,
  moved,
  oldTermsLost,
  repaired,
  rolledBack,
  sentTooEarly,
  snapshotInstalled,
  split,
  upgraded,
  votedTwice,
} from '../demos/raft/scenarios.ts';
import { raftScene } from '../demos/raft/scene.ts';

const demo = demoOf(raftScene);

/** Plays these steps. `scenario.ts` describes their names. */
function play(commands: readonly string[], options: SceneOptions = demo.defaults) {
  const run = new Replay(demo, options);
  const history = actsOf(raftScene, demo.start(options), commands, demo.step).reduce(record, emptyHistory<string>());
  const stage = run.stateAt(history);
  return {
    run,
    history,
    stage,
    actions: line(history).map((step) => history.steps[step]!.action),
    goals: [...run.reached(history).keys()].map(({ id }) => id),
    tries: [...run.tries(history)].map(([{ id }, narrated]) => [id, narrated]),
  };
}

const played = ({ variant, commands }: Scenario) => play(commands, { variant });

describe('Raft in the player', () => {
  test('five events elect a leader, and each is narrated', () => {
    const { run, history, goals } = played(election);
    expect(goals).toEqual(['elect']);
    expect(line(history).map((step) => run.narrationAt(history, step))).toMatchInlineSnapshot(`
      [
        "The timer of n1 has run out. n1 is now candidate; n1 writes to its disk; n1 votes for itself in term 2.",
        "The writes of n1 are flushed to disk. “RequestVote, term 2” goes to n2 and n3.",
        "n2 gets “RequestVote, term 2” from n1. n2 writes to its disk; n2 votes for n1 in term 2.",
        "The writes of n2 are flushed to disk. “vote, term 2” goes to n1.",
        "n1 gets “vote, term 2” from n2. n1 is now leader; n1 writes to its disk; “Append 2, term 2” goes to n2 and n3.",
      ]
    `);
  });

  test('every variant that is right begins with followers, and lets one stand', () => {
    for (const { id, fault } of raftScene.variants) {
      const stage = demo.start({ variant: id });
      expect([...statesOf(stage).values()].every(({ role }) => role === 'follower')).toBe(true);
      expect(choices(raftScene, stage).map((action) => action.id)).toContain('timeout n1');
      expect(fault === null).toBe(!raftScene.variants.find((each) => each.id === id)!.title.startsWith('broken'));
    }
  });

  test('pre-vote requests do not increase any node’s term', () => {
    const { stage } = play(['timeout n1', 'deliver n1>n2 PreVote, term 2'], { variant: 'pre-vote' });
    expect([...statesOf(stage).values()].map(({ term }) => term)).toEqual([1, 1, 1]);
  });

  test('a command is committed, applied by a majority, and read', () => {
    const { run, history, goals } = played(committed);
    expect(run.narrationAt(history)).toContain('or n1 everything up to 3 is committed');
    expect(goals).toEqual(['elect']);
    const read = played(applied);
    expect(read.goals).toEqual(['elect', 'commit']);
    expect(read.stage.world.violation()).toBeNull();
    expect(read.stage.world.history().filter(({ type }) => type !== 'invoke')).toMatchObject([
      { type: 'ok', f: 'propose', value: 'a' },
      { type: 'ok', f: 'read', value: 'a' },
    ]);
  });

  test('three candidates split the vote, in ten events or not at all', () => {
    expect(played(split).goals).toEqual(['split']);
    const idle = ['cut n1>n2', 'heal n1>n2', 'cut n1>n2', 'heal n1>n2', 'cut n1>n2'];
    expect(play([...idle, ...split.commands]).goals).toEqual([]);
  });

  test('goals are still reachable after all nodes were down', () => {
    const all = ['n1', 'n2', 'n3'];
    const commands = [...all.map((id) => `crash ${id} 0`), ...all.map((id) => `restart ${id}`)];
    expect(play([...commands, 'timeout n1', 'quiet']).goals).toEqual(['elect']);
  });

  test('five nodes can split it in ten, too', () => {
    const all = ['n1', 'n2', 'n3', 'n4', 'n5'];
    const commands = [...all.map((id) => `timeout ${id}`), ...all.map((id) => `flushed ${id}`)];
    expect(play(commands, { variant: 'five' }).goals).toEqual(['split']);
  });

  test('a log that diverged behind a partition is healed by the next leader', () => {
    const { goals, run, history } = played(healed);
    expect(goals).toEqual(['elect', 'heal']);
    expect(run.narrationAt(history)).toContain('n1 truncates its entries from 2 on');
  });

  test('every goal has a solution that reaches it, which the page lays out as it is played here', {
    tags: 'extended',
  }, () => {
    for (const { id, solution } of demo.goals) {
      const { options, actions } = solution!();
      const { goals, stage } = play(actions, demo.readOptions(options));
      expect(goals, id).toContain(id);
      expect(stage.world.violation() === null, id).toBe(id !== 'break' && id !== 'lose');
    }
  });

  test('a snapshot is taken by hand, the log before it goes, and who comes late gets the snapshot', () => {
    const { run, history, stage } = played(snapshotInstalled);
    expect(stage.world.violation()).toBeNull();
    expect(statesOf(stage).get('n1')!.log.firstIndex).toBe(4);
    expect(history.steps.map((_, step) => run.narrationAt(history, step)).join()).toContain(
      'n1 has a snapshot up to entry 3',
    );
  });

  test('the variant that forgets its vote elects two in a term; the right one does not', () => {
    const broken = played(votedTwice);
    expect(broken.stage.world.violation()).toMatchObject({ invariant: 'Election Safety' });
    expect(broken.goals).toContain('break');
    expect(() => play([...askedTwice, 'deliver n2>n3 vote, term 2'])).toThrow('no vote, term 2');
    // The test that the page generates gives the same result with the simulator alone.
    const { system, opening } = broken.stage.variant;
    const { violation } = replay(system, {
      options: { fused: false, clocks: {} },
      actions: [...opening!, ...broken.actions].map((id) => [0, id]),
    });
    expect(violation?.invariant).toBe('Election Safety');
  });

  test('the generated test also reproduces a partition', () => {
    const { run, history, stage } = played(healed);
    const actions = line(history).flatMap((step) => {
      const { action, parent } = history.steps[step]!;
      return worldActions(run.stateAt(history, parent).world, readAct(action)).map(({ id }) => id);
    });
    const { system, opening } = stage.variant;
    const { violation, world } = replay(system, {
      options: { fused: false, clocks: {} },
      actions: [...opening!, ...actions].map((id) => [0, id]),
    });
    expect(violation).toBeNull();
    const coresOf = (nodes: typeof world.nodes) =>
      [...nodes.values()].map(({ executor }) => executor!.core.fingerprint(0));
    expect(coresOf(world.nodes)).toEqual(coresOf(stage.world.nodes as typeof world.nodes));
  });

  test('the variant that speaks early loses a vote in a crash', () => {
    expect(played(sentTooEarly).stage.world.violation()).toMatchObject({ invariant: 'Election Safety' });
  });

  test('Figure 8: the variant that counts old terms loses what it committed; the right one commits nothing there', () => {
    expect(played(oldTermsLost).stage.world.violation()).toMatchObject({ invariant: 'Leader Completeness' });
    expect(play([...figure8Start, ...figure8Ends]).stage.world.violation()).toBeNull();
    expect(statesOf(play(figure8Start).stage).get('n1')!.commitIndex).toBe(0);
  });

  test('a disk that is lost breaks even the right one', () => {
    expect(played(diskLost).stage.world.violation()).toMatchObject({ invariant: 'Election Safety' });
  });

  test('a person who chooses at random breaks no right variant, whatever is lost, repeated or crashed', {
    tags: 'extended',
  }, () => {
    let leaders = 0;
    for (const variant of ['three', 'five', 'pre-vote', 'releases'])
      for (let seed = 1; seed <= 8; seed++) {
        const random = seededRandom(seed);
        let stage = demo.start({ variant });
        for (let i = 0; i < 150; i++) {
          const all = choices(raftScene, stage).filter(({ type }) => type !== 'wipe');
          const calm = all.filter(({ type }) => ['deliver', 'flushed', 'applied', 'restart'].includes(type));
          stage = demo.step(stage, pick(random, calm.length > 0 && i % 8 > 0 ? calm : all).id);
          expect(stage.world.violation(), `${variant}, seed ${seed}, event ${i + 1}`).toBeNull();
        }
        leaders += [...statesOf(stage).values()].some(({ commitIndex }) => commitIndex > 0) ? 1 : 0;
      }
    expect(leaders).toBeGreaterThan(5);
  });

  test('nor does one who changes members, hands over and damages a disk at a time', { tags: 'extended' }, () => {
    const seen = { joint: 0, repaired: 0 };
    for (let seed = 1; seed <= 5; seed++) {
      const random = seededRandom(seed);
      let stage = demo.start({ variant: 'three' });
      for (let i = 0; i < 250; i++) {
        const before = statesOf(stage);
        const id = pick(random, commands(stage, i));
        stage = demo.step(stage, id);
        expect(stage.world.violation(), `seed ${seed}, event ${i + 1}, ${id}`).toBeNull();
        if (decisionsOf(stage).some(({ halves }) => halves.length > 1)) seen.joint++;
        for (const [node, { recovery }] of statesOf(stage))
          if (recovery === null && (before.get(node)?.recovery ?? null) !== null) seen.repaired++;
      }
    }
    expect(seen.joint).toBeGreaterThan(10);
    expect(seen.repaired).toBeGreaterThan(0);
  });

  /**
   * Mostly automatic events; occasionally a crash, which corrupts the disk if all others are intact; otherwise a
   * request.
   */
  function commands(stage: ReturnType<typeof demo.start>, i: number): readonly string[] {
    const can = choices(raftScene, stage).map(({ id }) => id);
    const ofType = (type: string): string[] => can.filter((id) => id.startsWith(`${type} `));
    if (i % 60 === 50) return ofType('crash');
    const isWhole = [...statesOf(stage).values()].every(({ recovery }) => recovery === null);
    const rots = ofType('rot'); // None on a disk with nothing on it.
    if (i % 60 === 51 && isWhole && rots.length > 0) return rots;
    if (i % 60 === 52) return ofType('restart');
    const next = nextAutomaticEvent(stage);
    if (next !== null) return [next];
    const leader = leaderOf(stage);
    if (leader === null) return ofType('timeout');
    const pool = [...stage.world.nodes.keys()];
    // The last two replace: that takes both majorities.
    const targets = offersOf(leader.configuration, pool)
      .slice(-2)
      .map(({ target }) => ask(leader.id, target));
    return [...targets, ask(leader.id, { transfer: 'n2' }), ...ofType('timeout')];
  }

  test('a link gives the same run again', () => {
    const { history, run } = played(election);
    const link = encodeRun({ demo: demo.name, version: demo.version, options: demo.defaults, history });
    expect(digestOf(demo, decodeRun(link, demo))).toBe(demo.digest(run.stateAt(history)));
  });
});

describe('membership', () => {
  test('spare nodes are hidden until a membership change adds them', () => {
    const { run, history } = played(moved);
    const shown = (step: number) => shownNodes(raftScene, run.stateAt(history, step)).map(({ id }) => id);
    const asked = history.steps.findIndex(({ action }) => action.includes('voters'));
    expect(shown(asked - 1)).toEqual(['n1', 'n2', 'n3']);
    expect(shown(asked)).toEqual(['n1', 'n2', 'n3', 'n4', 'n5', 'n6']);
    expect(choices(raftScene, run.stateAt(history, 0)).some(({ id }) => id.includes('n4'))).toBe(false);
  });

  test('three new ones learn, decide together with the old, and then alone; a client is served on the way', () => {
    const { run, history, stage, goals } = played(moved);
    expect(goals).toEqual(['elect', 'commit', 'move']);
    const rows = history.steps.map((_, step) => {
      const [decision] = decisionsOf(run.stateAt(history, step));
      const halves = decision?.halves.map(({ voters }) => voters.map(({ id }) => id).join(' ')) ?? [];
      return [...halves, ...(decision === undefined || decision.learners.length === 0 ? [] : ['learners'])].join(' | ');
    });
    expect(rows.filter((row, i) => row !== '' && row !== rows[i - 1])).toEqual([
      'n1 n2 n3',
      'n1 n2 n3 | learners',
      'n4 n5 n6 | n1 n2 n3',
      'n4 n5 n6',
    ]);
    expect(leaderOf(stage)?.id).toBe('n4');
  });

  test('with both halves asked one majority is not enough', () => {
    const { run, history } = played(moved);
    const joint = history.steps
      .map((_, step) => run.stateAt(history, step))
      .filter((stage) => decisionsOf(stage)[0]?.halves.length === 2);
    const enough = joint.map((stage) =>
      decisionsOf(stage)[0]!.halves.map(({ agreeing, needed }) => agreeing >= needed),
    );
    expect(enough).toContainEqual([false, true]);
    expect(enough).not.toContainEqual([true, true]); // With that it is committed, and left.
  });

  test('to add, to remove, to replace and to hand over is offered, and leads there', () => {
    const begun = ['timeout n1', 'quiet'];
    const { configuration } = leaderOf(play(begun).stage)!;
    const offers = offersOf(configuration, ['n1', 'n2', 'n3', 'n4', 'n5', 'n6']);
    const ends = offers.map(({ title, target }) => {
      const { stage } = play([...begun, ask('n1', target), 'quiet']);
      return [
        title,
        leaderOf(stage)!
          .configuration.voters.map(({ id }) => id)
          .join(' '),
      ];
    });
    expect(ends).toEqual([
      ['Add n4', 'n1 n2 n3 n4'],
      ['Remove n3', 'n1 n2'],
      ['Replace n3 by n4', 'n1 n2 n4'],
      ['Replace all by n4, n5 and n6', 'n4 n5 n6'],
    ]);
    expect(leaderOf(play([...begun, ask('n1', { transfer: 'n2' }), 'quiet']).stage)?.id).toBe('n2');
  });
});

describe('a damaged disk', () => {
  test('its node reports the corruption, does not vote, and is repaired by a leader', () => {
    const { run, history, goals, stage } = played(repaired);
    expect(goals).toContain('repair');
    const narrated = history.steps.map((_, step) => run.narrationAt(history, step)).join('\n');
    expect(narrated).toContain('n2 is recovering, because its disk lost the entries after 1.');
    expect(narrated).toContain('“no vote, term 3” goes to n3');
    expect(narrated).toContain('n2 is repaired, and can vote again');
    expect([...statesOf(stage).values()].map(({ commitIndex }) => commitIndex)).toEqual([5, 5, 5]);
  });

  test('a disk may rot record by record: its node is still shown, and can be started', () => {
    const served = ['timeout n1', 'quiet', ask('n1', { propose: 'a' }), 'quiet'];
    const freed = [ask('n1', 'snapshot'), 'applied n1', ask('n1', { propose: 'b' }), 'quiet', 'timeout n2', 'quiet'];
    for (const [variant, commands] of [
      ['releases', served],
      ['three', [...served, ...freed]],
    ] as const) {
      let { stage } = play([...commands, 'crash n1 0'], { variant });
      const rot = () => choices(raftScene, stage).find(({ type }) => type === 'rot');
      for (let next = rot(); next !== undefined; next = rot()) {
        stage = demo.step(stage, next.id);
        expect(demo.digest(stage)).toMatch(/^[0-9a-f]+$/);
      }
      expect(statesOf(demo.step(stage, 'restart n1')).get('n1')!.recovery).not.toBeNull();
    }
  });

  test('a crash during a flush may leave a partial write, which is narrated', () => {
    const { stage } = played({
      variant: 'three',
      commands: repaired.commands.slice(0, repaired.commands.indexOf('flushed n2')),
    });
    const crashes = choices(raftScene, stage).filter((each) => each.type === 'crash' && each.node === 'n2');
    expect(crashes.map(({ id }) => demo.narrate(stage, id, demo.step(stage, id)))).toEqual([
      'n2 crashes and loses its unflushed writes.',
      'n2 crashes after 1 of its 4 pending records reached the disk.',
      'n2 crashes after 2 of its 4 pending records reached the disk.',
      'n2 crashes after 3 of its 4 pending records reached the disk.',
      'n2 crashes just after its pending flush reached the disk.',
    ]);
  });

  test('a record never known to be durable counts as a torn tail, not as corruption', () => {
    const rots = choices(raftScene, play(['crash n1 0']).stage).filter(({ type }) => type === 'rot');
    expect(rots).toEqual([]);
  });
});

describe('two releases side by side', () => {
  const releases = (stage: ReturnType<typeof demo.start>) => releasesOf(stage)!.nodes.map(({ release }) => release);
  const versions = (stage: ReturnType<typeof demo.start>) =>
    [...statesOf(stage).values()].map(({ version }) => `${version.spoken}/${version.readable}`).join(' ');

  test('one node after the other is upgraded; a client is served, and then the version rises in two steps', () => {
    const { run, history, stage, goals } = played(upgraded);
    expect(goals).toEqual(['elect', 'commit', 'upgrade']);
    const seen = history.steps.map((_, step) => versions(run.stateAt(history, step)));
    expect(seen.filter((each, i) => /^(\d\/\d) \1 \1$/.test(each) && each !== seen[i - 1])).toEqual(
      expect.arrayContaining(['1/1 1/1 1/1', '1/2 1/2 1/2', '2/2 2/2 2/2']),
    );
    expect(releases(stage)).toEqual(['next release', 'next release', 'next release']);
    expect(stage.world.violation()).toBeNull();
    const narrated = history.steps.map((_, step) => run.narrationAt(history, step)).join('\n');
    expect(narrated).toContain('n3 restarts as the next release');
    expect(narrated).toContain('· v2” goes to');
  });

  test('a disk that requires version 2 can’t start with this release until the version is rolled back', () => {
    const restarts = (commands: readonly string[]) =>
      choices(raftScene, play(commands, { variant: 'releases' }).stage)
        .filter(({ type }) => type === 'restart')
        .map(({ id }) => id);
    expect(restarts(['crash n3 0'])).toEqual(['restart n3', 'restart n3 next']);
    expect(restarts([...upgraded.commands, 'crash n3 0'])).toEqual(['restart n3 next', 'restart n3 next-in-1']);
    const { stage } = played(rolledBack);
    expect(releases(stage)).toEqual(['next release', 'next release', 'this release']);
    expect(versions(stage)).toBe('1/1 1/1 1/1');
    expect(stage.world.violation()).toBeNull();
  });
});

test('a failed attempt to lose a committed entry with the real core is explained', () => {
  const { tries, goals } = played(committedSurvives);
  expect(goals).not.toContain('lose');
  expect(tries).toEqual([['lose', expect.stringContaining('n3 was elected after an entry had been committed')]]);
  expect(played(election).tries).toEqual([]);
  expect(played(oldTermsLost).tries).toEqual([]);
});

test('guides link to goals that there are', () => {
  const folder = new URL('../guide/', import.meta.url);
  const text = readdirSync(folder)
    .map((name) => readFileSync(new URL(name, folder), 'utf8'))
    .join();
  const linked = [...text.matchAll(/raft\/index\.md#goal-([\w-]+)/g)].map(([, id]) => id);
  expect(linked.length).toBeGreaterThan(2);
  for (const id of linked) expect(raftScene.goals.find((goal) => goal.id === id)?.solution, id).toBeDefined();
});
