import * as hash from '@dsys/hash';
import * as hashring from '@dsys/hashring';
import { diff, Ring } from '@dsys/hashring';
import { describe, expect, test } from 'vitest';
import { codeFor } from '../demos/hashring/code.ts';
import { contenders, lastChange } from '../demos/hashring/compare.ts';
import { digest } from '../demos/hashring/demo.ts';
import { arcsOf, movedArcs } from '../demos/hashring/picture.ts';
import { due, maxOverExpected } from '../demos/hashring/report.ts';
import { nearestRingOf, ringOf } from '../demos/hashring/rings.ts';
import { type Action, DEFAULTS, refusal, start } from '../demos/hashring/state.ts';
import { STRATEGIES, type StrategyName } from '../demos/hashring/strategies.ts';
import { measure, play } from './ring-demo.ts';

const remove = (id: string): Action => ({ type: 'remove', id });
const add = (id: string, weight = 1): Action => ({ type: 'add', id, weight });
const points = (pointsPerNode: number): Action => ({ type: 'points', pointsPerNode });
const strategy = (name: StrategyName): Action => ({ type: 'strategy', strategy: name });

describe('measurements', () => {
  test('match the package: every moved key has a different owner in the new ring', () => {
    const { history, replay, state } = play([remove('cache-3')]);
    const before = Ring.of(DEFAULTS.nodes, { pointsPerNode: 32 });
    const after = before.without('cache-3');
    const moved = measure.keySet.keys.filter((key) => before.owner(key) !== after.owner(key)).length;
    expect(measure.movement(replay.stateAt(history, -1), state, 'keys').moved).toBe(moved);
  });

  test('adds up: loads are all keys, flows are all moves', () => {
    for (const { name } of STRATEGIES) {
      const { history, replay, state } = play([add('cache-6')], { strategy: name });
      const loads = measure.loads(state, 'keys');
      expect(loads.reduce((sum, { count }) => sum + count, 0)).toBe(measure.keySet.keys.length);
      const { flows, moved } = measure.movement(replay.stateAt(history, -1), state, 'keys');
      expect(flows.reduce((sum, { count }) => sum + count, 0)).toBe(moved);
    }
  });

  test('counts requests as often as the log has them', () => {
    const { state } = play([]);
    expect(measure.loads(state, 'lines').reduce((sum, { count }) => sum + count, 0)).toBe(4000);
  });

  test.each<[StrategyName, boolean]>([
    ['ring', false],
    ['rendezvous', false],
    ['jump', false],
    ['jumpBack', false],
    ['modulo', true],
  ])('%s moves keys between unchanged nodes: %s', (name, needless) => {
    const { history, replay, state } = play([add('cache-6')], { strategy: name });
    expect(measure.movement(replay.stateAt(history, -1), state, 'keys').needless > 0).toBe(needless);
  });

  test.each<Action>([remove('cache-3'), add('cache-6'), { type: 'reweight', id: 'cache-1', weight: 3 }])(
    'on a ring, every key that moves after $type had to move',
    (action) => {
      const { share, required } = measure.movement(start(DEFAULTS), play([action]).state, 'keys');
      expect(required).toBe(share);
    },
  );

  test('with hash % n, only the keys of the removed node had to move', () => {
    const { history, replay, state } = play([remove('cache-3')], { strategy: 'modulo' });
    const before = replay.stateAt(history, -1);
    expect(measure.movement(before, state, 'keys').required).toBe(measure.loads(before, 'keys')[2]!.share);
  });

  test('the movement of a balanced placement depends only on the weights', () => {
    const from = start(DEFAULTS);
    expect(due(from, play([remove('cache-1')]).state)).toBeCloseTo(1 / 5);
    expect(due(from, play([add('cache-6')]).state)).toBeCloseTo(1 / 6);
    expect(due(from, play([add('cache-6', 2)]).state)).toBeCloseTo(2 / 7);
    expect(due(from, play([{ type: 'reweight', id: 'cache-1', weight: 3 }]).state)).toBeCloseTo(3 / 7 - 1 / 5);
    expect(due(from, play([points(512)]).state)).toBe(0);
  });

  test('more points make the fullest node less full, on average of what one can choose', () => {
    const fullness = [1, 16, 512].map((n) =>
      maxOverExpected(measure.loads(start({ ...DEFAULTS, pointsPerNode: n }), 'keys')),
    );
    expect(fullness).toEqual([...fullness].sort((a, b) => b - a));
  });
});

describe('narration', () => {
  test('a node that leaves: its keys, its share, and who bore it', () => {
    expect(play([remove('cache-3')]).sentence).toMatch(
      /^cache-3 left: 518 keys of 2,385 moved \(21\.7 %\); its fair share was 1\/5, 20\.0 %\. Its load spread over 4 nodes; cache-\d took the most, \d+\.\d % of it\.$/,
    );
  });

  test('with one point per node one neighbour inherits all (the claim of extra points)', () => {
    expect(play([points(1), remove('cache-1')]).sentence).toMatch(/All of its load fell on one node: cache-\d\.$/);
  });

  test('modulo: most keys move between unchanged nodes', () => {
    expect(play([strategy('modulo'), remove('cache-3')]).sentence).toMatch(
      /keys of these were moved needlessly, between nodes that did not change\.$/,
    );
  });

  test('a joining node receives keys, and no keys move between other nodes', () => {
    expect(play([add('cache-6', 2)]).sentence).toMatch(
      /^cache-6 joined with weight 2: .* Nothing moved between the others\.$/,
    );
  });

  test('every step has a sentence and a short name', () => {
    const actions = [
      add('x'),
      { type: 'reweight', id: 'x', weight: 2 } as const,
      points(64),
      remove('x'),
      strategy('maglev'),
    ];
    const { history, replay } = play(actions);
    for (let i = -1; i < actions.length; i++) expect(replay.narrationAt(history, i)).toMatch(/^.{20,}[.]$/);
  });
});

describe('an invalid action is rejected with a reason', () => {
  test.each<[string, Action[], Action, string | undefined]>([
    ['two nodes of one name', [], add('cache-1'), 'There is a node called cache-1 already.'],
    ['a node that is not there', [], remove('nobody'), 'There is no node called nobody.'],
    [
      'the last node',
      ['1', '2', '3', '4'].map((n) => remove(`cache-${n}`)),
      remove('cache-5'),
      'The last node cannot be removed, because the keys need an owner.',
    ],
    [
      'any but the last of jump',
      [strategy('jump')],
      remove('cache-1'),
      'Jump numbers its nodes, so only the last one, cache-5, can be removed.',
    ],
    ['the last of jump', [strategy('jump')], remove('cache-5'), undefined],
    [
      'a weight for jump',
      [strategy('jump')],
      { type: 'reweight', id: 'cache-1', weight: 2 },
      'Jump does not support weights.',
    ],
    [
      'jump over weighted nodes',
      [add('x', 2)],
      strategy('jump'),
      'Jump does not support weights: set them all to 1 first.',
    ],
    ['points of maglev', [strategy('maglev')], points(1), 'Only a ring has virtual nodes; this is Maglev.'],
    [
      'a seventeenth node',
      Array.from({ length: 11 }, (_, i) => add(`x${i}`)),
      add('y'),
      'This demo holds at most 16 nodes.',
    ],
  ])('%s', (_, before, action, reason) => {
    const { state } = play(before);
    expect(refusal(state, action)).toBe(reason);
    if (reason !== undefined) expect(() => play([...before, action])).toThrow(reason);
  });
});

describe('goals', () => {
  test('none is reached by standing still', () => {
    expect(play([]).reached).toEqual([]);
  });

  test.each<[string, Action[]]>([
    ['minimal-removal', [strategy('rendezvous'), remove('cache-2')]],
    ['sole-heir', [points(1), remove('cache-1')]],
    ['avalanche', [strategy('modulo'), add('cache-6')]],
    ['strong-node', [strategy('maglev'), add('cache-6', 2)]],
    ['even', [strategy('maglev')]],
  ])('%s can be reached', (goal, actions) => {
    expect(play(actions).reached).toContain(goal);
  });

  test.each<[string, Action[]]>([
    ['minimal-removal', [strategy('modulo'), remove('cache-2')]],
    ['sole-heir', [remove('cache-1')]],
    ['avalanche', [add('cache-6')]],
    ['strong-node', [points(1), add('x', 2)]],
    ['even', [points(1)]],
  ])('%s is not reached by just anything', (goal, actions) => {
    expect(play(actions).reached).not.toContain(goal);
  });
});

describe('the picture', () => {
  test('covers the circle once', () => {
    const arcs = arcsOf(ringOf(start(DEFAULTS)));
    expect(arcs[0]!.start).toBe(0);
    expect(arcs.at(-1)!.end).toBe(1);
    for (let i = 1; i < arcs.length; i++) expect(arcs[i]!.start).toBe(arcs[i - 1]!.end);
  });

  test('marks as moved exactly what the plan moves', () => {
    for (const action of [remove('cache-2'), add('cache-6', 3)]) {
      const before = ringOf(start(DEFAULTS));
      const after = ringOf(play([action]).state);
      const moved = movedArcs(arcsOf(before), arcsOf(after));
      expect(moved.reduce((sum, { start: from, end }) => sum + end - from, 0)).toBeCloseTo(
        diff(before, after).moved,
        12,
      );
      expect(moved.every(({ from, slot }) => from !== slot)).toBe(true);
    }
  });

  test('the nearest point is another node for some keys: the “closest node” of textbooks is not this rule', {
    tags: 'extended',
  }, () => {
    const state = start(DEFAULTS);
    const differ = measure.keySet.keys.filter(
      (key) => nearestRingOf(state).owner(key).id !== ringOf(state).owner(key).id,
    );
    expect(differ.length).toBeGreaterThan(measure.keySet.keys.length / 4);
  });
});

describe('the same change, three ways', () => {
  test('shows the newest change of nodes, also after points were changed', () => {
    const { history, replay } = play([remove('cache-3'), points(64)]);
    const change = lastChange(history, (step) => replay.stateAt(history, step))!;
    expect(change.what).toBe('cache-3 left');
    expect(contenders(change, measure).map(({ name }) => name)).toEqual(['yours', 'one-point', 'modulo']);
  });

  test('never shows the same rule twice', () => {
    for (const [actions, others] of [
      [
        [points(1), remove('cache-3')],
        ['modulo', 'many-points'],
      ],
      [
        [strategy('modulo'), remove('cache-3')],
        ['one-point', 'many-points'],
      ],
    ] as const) {
      const { history, replay } = play(actions);
      const change = lastChange(history, (step) => replay.stateAt(history, step))!;
      expect(contenders(change, measure).map(({ name }) => name)).toEqual(['yours', ...others]);
    }
  });
});

describe('the code to copy', () => {
  /** Runs a demo program and returns its output lines. */
  function run(code: string): unknown[][] {
    const printed: unknown[][] = [];
    const body = code.replace(/^import (\{[^}]+\}) from '([^']+)';$/gm, "const $1 = modules['$2'];");
    new Function('modules', 'console', body)(
      { '@dsys/hashring': hashring, '@dsys/hash': hash },
      { log: (...args: unknown[]) => printed.push(args) },
    );
    return printed;
  }
  const codeOf = (actions: Action[]): { code: string; state: ReturnType<typeof play>['state'] } => {
    const { history, replay, state } = play(actions);
    const { action, parent } = history.steps[history.at]!;
    return { code: codeFor(replay.stateAt(history, parent), action, state, "it's /a"), state };
  };

  test.each<[string, Action[]]>([
    ['a node that left', [remove('cache-3')]],
    ['a node that joined with a weight', [add('cache-6', 3)]],
    ['a weight that changed, on weighted nodes', [add('x', 2), { type: 'reweight', id: 'cache-1', weight: 4 }]],
    ['other points', [points(512)]],
    ['a name with a quote', [add("o'neil")]],
  ])('of %s prints the fingerprint that the page shows, and the plan', (_, actions) => {
    const { code, state } = codeOf(actions);
    const [[, fingerprint], ...ranges] = run(code) as [[number, string], ...unknown[][]];
    expect(fingerprint).toBe(digest(state));
    expect(ranges.length).toBeGreaterThan(0);
  });

  test.each(STRATEGIES.map(({ name }) => [name]))('of %s runs, and asks for the key', (name) => {
    const { code } = codeOf([strategy(name), ...(name === 'ring' ? [] : [add('cache-6')])]);
    expect(run(code).length).toBeGreaterThan(0);
    expect(code.split('\n').length).toBeLessThanOrEqual(14);
  });

  test('before anything was done it builds the ring', () => {
    const state = start(DEFAULTS);
    const printed = run(codeFor(state, undefined, state, '/a'));
    expect(printed[1]![1]).toBe(digest(state));
  });
});
