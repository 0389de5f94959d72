/** How one node reacts to membership requests and to its peers' reports of their rings, in format version 1. */
import { describe, expect, test } from 'vitest';
import { planOf, preferenceListOf, ringAfter } from '../../src/configuration/cluster.ts';
import { BOTH, KNOWN, MOVED, MOVING, NEW, REST } from '../../src/rebalancing/ring-transition.ts';
import { firstRelease, PreEpochHarness } from '../harness.ts';
import {
  advanceTo,
  durable,
  exchange,
  firstRing,
  inject,
  keyWhere,
  membersOf,
  positionAt,
  report,
  ringsOf,
  ringWith,
  sentIn,
  store,
  ticket,
  timeoutAt,
  versions,
} from './fixtures.ts';

const now = firstRing(new PreEpochHarness());
const WITH_N4 = ringWith(now, 'n1 n2 n3 n4');
const WITH_N5 = ringWith(now, 'n1 n2 n3 n5');
const WITH_BOTH = ringWith(now, 'n1 n2 n3 n4 n5');
const WITHOUT_N3 = ringWith(now, 'n1 n2');
const THIRD = ringWith(WITH_N4, 'n1 n2 n3 n4 n5');

/** Returns a cluster in which one node is at a step of a change. n4 waits to join. */
function at(step, id = 'n1', next = WITH_N4) {
  const harness = new PreEpochHarness();
  harness.replace('n4');
  if (step !== REST) advanceTo(harness, id, next, step);
  harness.drop();
  return harness;
}

/** Returns a cluster in which n1 has a new disk, and has adopted these rings from n2. */
function replaced(rings) {
  const harness = new PreEpochHarness();
  harness.replace('n1', { incarnation: 2 });
  report(harness, 'n2', 'n1', rings);
  return harness;
}

/** Requests a change on n1. Returns the outcome, or `pending`. */
function change(harness, ids, options) {
  const answer = harness.change('n1', ids.split(' '), options);
  harness.flush('n1');
  return answer()?.outcome ?? 'pending';
}

const eventsOf = (harness, id, type) => harness.events(id).filter((event) => event.type === type);

describe('a membership request', () => {
  test('is unavailable on a node that has not joined, or whose joining or leaving is not durable yet', () => {
    const harness = at(REST);
    const ring = (more) => ({ type: 'ring', now: planOf(now), next: planOf(WITH_N4), choice: 0, asks: false, ...more });
    inject(harness, 'n2', 'n4', ring({ lost: [] }));
    inject(harness, 'n2', 'n1', ring({ lost: ['n1'] }));
    for (const id of ['n1', 'n4']) expect(harness.change(id, ['n1', 'n2'])()).toEqual({ outcome: 'unavailable' });
  });

  test('for the current members succeeds at once, unless the first ring gets addresses', () => {
    expect(change(at(REST), 'n1 n2 n3')).toBe('changed');
    const nodes = [{ id: 'n1', url: 'http://n1' }];
    const harness = new PreEpochHarness({ nodes });
    for (let repeat = 0; repeat < 2; repeat++) {
      const answer = harness.ask('n1', { type: 'changeNodes', nodes, lost: [], instead: false });
      harness.settle();
      expect([answer(), ringsOf(harness, 'n1')]).toEqual([{ outcome: 'changed' }, 'member v2 rest']);
    }
  });

  test.each([
    [1, 'n1 n2', ['n2'], 'other-change'],
    [2, 'n1 n2', ['n2'], 'pending'],
    [1, 'n1 n2 n3 n4', ['n2'], 'pending'],
    [1, 'n1 n2', ['n2', 'n3'], 'changed'],
  ])(
    'with n = %i, to %s with %s lost, is %s: no node may leave with the last copy of a key',
    (n, ids, lost, outcome) => {
      expect(change(new PreEpochHarness({ n }), ids, { lost })).toBe(outcome);
    },
  );

  test('ignores lost nodes that are not members', () => {
    const harness = at(REST);
    change(harness, 'n1 n2', { lost: ['n3', 'n9'] });
    expect(harness.state('n1').rings.lost).toEqual(['n3']);
  });

  test.each([
    [KNOWN, 'n1 n2 n3 n4', {}, 'pending', 'n4', 0],
    [KNOWN, 'n1 n2 n3 n4', { instead: true }, 'pending', 'n4', 1],
    [KNOWN, 'n1 n2 n3 n5', {}, 'other-change', 'n4', 0],
    [KNOWN, 'n1 n2 n3 n5', { instead: true }, 'pending', 'n5', 1],
    [BOTH, 'n1 n2 n3 n5', { instead: true }, 'other-change', 'n4', 0],
    [BOTH, 'n1 n2 n3 n5', { lost: ['n4'] }, 'pending', 'n4', 0],
    [NEW, 'n1 n2 n3 n5', {}, 'pending', 'n4', 0],
  ])('at step %i of adding n4, to %s with %j, is %s, and %s joins by choice %i', (step, ids, options, ...expected) => {
    const harness = at(step);
    const outcome = change(harness, ids, options);
    const { next, choice } = harness.state('n1').rings;
    expect([outcome, next.ids.at(-1), choice]).toEqual(expected);
  });

  test('is not queued if it needs a node that is leaving, or if no remaining member is lost', () => {
    expect(change(at(NEW, 'n1', WITHOUT_N3), 'n1 n2 n3')).toBe('other-change');
    expect(change(at(BOTH, 'n1', WITHOUT_N3), 'n1', { lost: ['n3'] })).toBe('other-change');
    const harness = new PreEpochHarness({ n: 1 });
    advanceTo(harness, 'n1', WITHOUT_N3, BOTH);
    expect(change(harness, 'n1', { lost: ['n2'] })).toBe('other-change');
  });

  test('that is queued starts when the current change ends', () => {
    const harness = at(NEW);
    const answer = harness.change('n1', THIRD.ids);
    report(harness, 'n2', 'n1', { now: WITH_N4 });
    expect([answer(), ringsOf(harness, 'n1')]).toEqual([null, 'member v2 known → n1 n2 n3 n4 n5']);
  });

  test('reports at the end whether its ring or another one was chosen', () => {
    const harness = at(REST);
    const answers = [harness.change('n1', WITH_N5.ids), harness.change('n1', ['n1', 'n2'], { instead: true })];
    harness.settle();
    expect(answers.map((answer) => answer().outcome)).toEqual(['other-change', 'changed']);
    expect(['n1', 'n3'].map((id) => ringsOf(harness, id))).toEqual(['member v2 rest', 'left v2 rest']);
    expect(harness.state('n1').highestChoice).toBe(0);
  });
});

describe('a node that waits to join', () => {
  const JOINED = 'member v1 known → n1 n2 n3 n4';

  test.each([
    ['joins a ring that a member reports', 'n1', { next: WITH_N4 }, JOINED],
    [
      'repeats the transfers of a ring that has finished them',
      'n1',
      { next: WITH_N4, step: MOVED },
      'member v1 moving → n1 n2 n3 n4',
    ],
    ['ignores a ring without itself', 'n1', { next: WITH_N5 }, 'new v1 rest'],
    ['ignores a ring in which it is lost', 'n1', { next: WITH_N4, lost: ['n4'] }, 'new v1 rest'],
    ['ignores another joining node while the ring can be replaced', 'n5', { next: WITH_BOTH }, 'new v1 rest'],
    [
      'believes another joining node once the ring is in use',
      'n5',
      { next: WITH_BOTH, step: BOTH },
      'member v1 both → n1 n2 n3 n4 n5',
    ],
    ['learns whom to ask from a node that has left', 'n3', { now: ringWith(now, 'n1 n4') }, 'new v2 rest'],
  ])('%s', (_what, from, rings, expected) => {
    const harness = at(REST);
    report(harness, from, 'n4', { now, ...rings });
    expect(ringsOf(harness, 'n4')).toBe(expected);
  });

  test.each([
    ['ignores a ring that a later choice replaced', { next: WITH_N5, choice: 1 }, {}, 'new v1 rest'],
    ['joins a ring with the latest choice', { next: WITH_N5, choice: 1 }, { choice: 1 }, JOINED],
    [
      'joins a ring that is in use, whatever its choice',
      { next: WITH_N5, choice: 1 },
      { step: BOTH },
      'member v1 both → n1 n2 n3 n4',
    ],
    ['disregards choices about another ring', { now: WITH_N5, next: ringWith(WITH_N5, 'n1'), choice: 1 }, {}, JOINED],
    [
      'joins a later ring despite an earlier choice',
      { next: WITH_N5, choice: 1 },
      { now: WITH_N4, next: THIRD },
      'member v2 known → n1 n2 n3 n4 n5',
    ],
  ])('%s', (_what, first, second, expected) => {
    const harness = at(REST);
    report(harness, 'n1', 'n4', { now, ...first });
    report(harness, 'n2', 'n4', { now, next: WITH_N4, ...second });
    expect(ringsOf(harness, 'n4')).toBe(expected);
  });

  test('does not return to an older ring than it knows', () => {
    const harness = at(REST);
    report(harness, 'n3', 'n4', { now: ringWith(WITH_N4, 'n1 n2') });
    report(harness, 'n1', 'n4', { now: WITH_N4 });
    report(harness, 'n9', 'n4', { now: THIRD });
    expect([ringsOf(harness, 'n4'), harness.state('n4').rings.now.ids]).toEqual(['new v3 rest', ['n1', 'n2']]);
  });

  test('waits again when another ring is chosen', () => {
    const harness = at(KNOWN, 'n4');
    report(harness, 'n1', 'n4', { now, next: WITH_N5, choice: 1 });
    expect(ringsOf(harness, 'n4')).toBe('new v1 rest');
  });

  test('waits again when the cluster has finished another change', () => {
    const harness = at(KNOWN, 'n4');
    report(harness, 'n1', 'n4', { now: WITH_N5 });
    expect(ringsOf(harness, 'n4')).toBe('new v2 rest');
    harness.restart('n4');
    expect(ringsOf(harness, 'n4')).toBe('new v1 rest');
  });

  test('asks the members once per request timeout', () => {
    const harness = at(REST);
    harness.wake('n4');
    expect(harness.mail.map(({ to, message }) => `${to} ${message.asks}`)).toEqual(['n1 true', 'n2 true', 'n3 true']);
    expect([harness.deadline('n4'), timeoutAt(harness, 'n4', 1999)]).toEqual([2000, []]);
  });

  test.each(['n1 n2 n3 n4', 'n4'])('keeps waiting if it is restarted with the members %s', (ids) => {
    const harness = at(REST);
    harness.upgrade('n4', firstRelease({ ...harness.of, nodes: membersOf(ids) }));
    expect([ringsOf(harness, 'n4'), harness.state('n4').rings.now.ids]).toEqual(['new v1 rest', ['n1', 'n2', 'n3']]);
  });
});

describe('a member', () => {
  test('advances when all peers have reached its step, or one has passed it, but does not wait for lost peers', () => {
    const stepAfter = (...reports) => {
      const harness = at(KNOWN);
      for (const [from, more] of reports) report(harness, from, 'n1', { now, next: WITH_N4, ...more });
      return harness.state('n1').rings.step;
    };
    expect(stepAfter(['n2'], ['n3'])).toBe(KNOWN);
    expect(stepAfter(['n2'], ['n3'], ['n4'])).toBe(BOTH);
    expect(stepAfter(['n2', { step: BOTH }])).toBe(BOTH);
    expect(stepAfter(['n2'], ['n3', { lost: ['n4'] }])).toBe(BOTH);
    expect(stepAfter(['n2'], ['n3'], ['n4', { choice: 1 }])).toBe(KNOWN);
    expect(stepAfter(['n2', { choice: 1 }], ['n3', { choice: 1 }], ['n4'])).toBe(KNOWN);
    expect(stepAfter(['n2', { choice: 1 }], ['n3', { step: BOTH }])).toBe(BOTH);
    expect(stepAfter(['n2', { step: NEW }])).toBe(NEW);
  });

  test('keeps the steps that its peers have reported when a choice arrives after the ring is in use', () => {
    const harness = at(BOTH);
    for (const from of ['n2', 'n3']) report(harness, from, 'n1', { now, next: WITH_N4, step: BOTH });
    report(harness, 'n4', 'n1', { now, next: WITH_N4, step: BOTH, choice: 1 });
    expect(harness.state('n1').rings).toMatchObject({ step: MOVING, choice: 1 });
  });

  test('uses a step only once it is durable, and rejects messages that are two steps behind a pending step', () => {
    const harness = at(KNOWN);
    const ring = { type: 'ring', now: planOf(now), next: planOf(WITH_N4), choice: 0, lost: [], asks: false };
    inject(harness, 'n2', 'n1', store('k', versions('a')));
    inject(harness, 'n2', 'n1', { ...ring, at: positionAt(now, WITH_N4, MOVING) });
    harness.node('n1').flush(1);
    expect([harness.state('n1').rings.step, harness.node('n1').writing.length]).toEqual([KNOWN, 1]);
    expect(inject(harness, 'n2', 'n1', { type: 'read', ticket: ticket(1), key: 'k' })).toMatchObject([
      { type: 'ring' },
    ]);
  });

  test.each([
    ['a member one step behind', 'n2', WITH_N4, KNOWN, 'found'],
    ['a member one step ahead', 'n2', WITH_N4, MOVING, 'found'],
    ['a member two steps ahead', 'n2', WITH_N4, MOVED, 'ring'],
    ['a member with another next ring', 'n2', WITH_N5, BOTH, 'ring'],
    ['a node outside both rings', 'n5', WITH_N4, BOTH, 'ring'],
    ['a lost node', 'n3', WITH_N4, BOTH, 'ring'],
  ])('responds to a read from %s', (_who, from, next, step, type) => {
    const harness = at(BOTH);
    report(harness, 'n2', 'n1', { now, next: WITH_N4, lost: ['n3'] });
    const read = { type: 'read', ticket: ticket(1), key: 'k', at: positionAt(now, next, step) };
    expect(inject(harness, from, 'n1', read)).toMatchObject([{ type }]);
  });

  test('reports its rings to a peer that asks or is behind, and writes nothing for a report that it knows', () => {
    const harness = at(BOTH);
    const { length } = harness.node('n1').records;
    const responses = (more) => report(harness, 'n2', 'n1', { now, next: WITH_N4, step: BOTH, ...more }).length;
    expect([responses({}), responses({ asks: true }), responses({ step: KNOWN })]).toEqual([0, 1, 1]);
    expect(harness.node('n1').records).toHaveLength(length);
  });

  test('asks its peers eight times per request timeout during a change, and never otherwise', () => {
    const harness = at(KNOWN);
    expect([harness.deadline('n1'), timeoutAt(harness, 'n1', 249)]).toEqual([250, []]);
    expect(sentIn(timeoutAt(harness, 'n1', 250)).map(({ to }) => to)).toEqual(['n2', 'n3', 'n4']);
    expect([harness.deadline('n2'), timeoutAt(harness, 'n2', 250)]).toEqual([5000, []]);
  });

  test.each([
    [KNOWN, {}, 'n4', 0],
    [KNOWN, { choice: 1 }, 'n5', 1],
    [KNOWN, { step: BOTH }, 'n5', 1],
    [BOTH, { choice: 1 }, 'n4', 0],
  ])(
    'at step %i of adding n4, after a report of adding n5 with %j, adds %s by choice %i',
    (step, more, ...expected) => {
      const harness = at(step);
      for (let repeat = 0; repeat < 2; repeat++) report(harness, 'n2', 'n1', { now, next: WITH_N5, ...more });
      const { next, choice } = harness.state('n1').rings;
      expect([next.ids.at(-1), choice]).toEqual(expected);
      expect(eventsOf(harness, 'n1', 'conflict')).toHaveLength(expected[0] === 'n4' ? 1 : 0);
    },
  );

  test('forgets a conflict and its peers’ steps when another ring is chosen', () => {
    const harness = at(KNOWN);
    for (const from of ['n2', 'n3']) report(harness, from, 'n1', { now, next: WITH_N4 });
    report(harness, 'n3', 'n1', { now, next: WITH_N5 });
    report(harness, 'n2', 'n1', { now, next: WITH_N4, lost: ['n9'] });
    expect(harness.state('n1').conflictingRings.size).toBe(1);
    change(harness, 'n1 n2', { instead: true });
    expect([harness.state('n1').conflictingRings.size, ringsOf(harness, 'n1')]).toEqual([0, 'member v1 known → n1 n2']);
  });

  test('counts no step that a peer reported for a ring that has been replaced', () => {
    const harness = at(KNOWN);
    for (const from of ['n2', 'n3']) report(harness, from, 'n1', { now, next: WITH_N4 });
    harness.events('n1').length = 0;
    change(harness, 'n1 n2', { instead: true });
    expect(eventsOf(harness, 'n1', 'ring')).toEqual([{ type: 'ring', version: 2, step: 'known' }]);
    report(harness, 'n2', 'n1', { now, next: WITHOUT_N3, choice: 1, lost: ['n9'] });
    expect(eventsOf(harness, 'n1', 'ring')).toHaveLength(1);
  });

  test('forgets a conflict when its own ring is chosen', () => {
    const harness = at(KNOWN);
    report(harness, 'n3', 'n1', { now, next: WITH_N5 });
    change(harness, 'n1 n2 n3 n4', { instead: true });
    expect(harness.state('n1').conflictingRings.size).toBe(0);
  });

  test('reports a conflict with another ring of its own version, but not with its own or an older ring', () => {
    const harness = at(NEW);
    report(harness, 'n2', 'n1', { now: WITH_N4 });
    for (const rings of [{ now: WITH_N4 }, { now }, { now, next: WITH_N5 }]) report(harness, 'n3', 'n1', rings);
    expect([eventsOf(harness, 'n1', 'conflict'), ringsOf(harness, 'n1')]).toEqual([[], 'member v2 rest']);
    report(harness, 'n3', 'n1', { now: WITH_N5 });
    expect(eventsOf(harness, 'n1', 'conflict')).toHaveLength(1);
  });

  test('does not adopt a choice that belongs to the next change', () => {
    const harness = at(MOVED);
    const ring = { type: 'ring', now: planOf(WITH_N4), next: planOf(THIRD), choice: 3, lost: ['n3'], asks: false };
    inject(harness, 'n2', 'n1', { ...ring, at: positionAt(WITH_N4, THIRD, KNOWN) });
    expect(harness.state('n1').latestRings).toMatchObject({ choice: 0, lost: ['n3'] });
  });

  test.each([
    ['a joining node at known', 'n4', WITH_N4, KNOWN],
    ['a leaving node at new', 'n3', WITHOUT_N3, NEW],
  ])('%s takes the next step only after a remaining member', (_who, id, next, step) => {
    const harness = at(step, id, next);
    for (const from of ['n1', 'n2', 'n3'].filter((each) => each !== id)) report(harness, from, id, { now, next, step });
    expect(harness.state(id).rings.step).toBe(step);
    report(harness, 'n1', id, step === NEW ? { now: next } : { now, next, step: BOTH });
    expect(harness.state(id).rings.step).toBe(step === NEW ? REST : BOTH);
  });

  test('a leaving node finishes alone if all remaining members are lost', () => {
    const harness = at(NEW, 'n3', WITHOUT_N3);
    report(harness, 'n1', 'n3', { now, next: WITHOUT_N3, step: NEW, lost: ['n1', 'n2'] });
    expect(ringsOf(harness, 'n3')).toBe('left v2 rest');
  });

  test('a node that follows a change in neither of whose rings it is waits to join afterward', () => {
    const harness = at(KNOWN, 'n4');
    harness.change('n4', WITH_N5.ids, { instead: true });
    harness.flush('n4');
    report(harness, 'n1', 'n4', { now: WITH_N5 });
    expect(ringsOf(harness, 'n4')).toBe('new v2 rest');
  });
});

describe('leaving', () => {
  test.each([
    ['a member declares it lost', 'n2', { now, next: WITH_N4, lost: ['n1'] }, 'left v1 rest'],
    ['a member has a newer ring', 'n2', { now: WITH_N5 }, 'left v1 rest'],
    ['a stranger has a newer ring', 'n5', { now: WITH_N5 }, 'member v1 rest'],
  ])('if %s', (_what, from, rings, expected) => {
    const harness = at(REST);
    report(harness, from, 'n1', rings);
    expect(ringsOf(harness, 'n1')).toBe(expected);
  });

  test('a node ignores a lost declaration from an older ring', () => {
    const harness = at(NEW);
    report(harness, 'n2', 'n1', { now: WITH_N4 });
    report(harness, 'n2', 'n1', { now, lost: ['n1'] });
    expect(ringsOf(harness, 'n1')).toBe('member v2 rest');
  });

  test('a node that leaves fails its pending requests, emits one event, and never returns', () => {
    const harness = at(NEW);
    const answers = [
      harness.change('n1', WITH_N4.ids),
      harness.change('n1', THIRD.ids),
      harness.get('n1', 'k', { r: 3 }),
    ];
    harness.events('n1').length = 0;
    report(harness, 'n2', 'n1', { now, next: WITH_N4, lost: ['n1'] });
    expect(answers.map((answer) => answer().outcome)).toEqual(['unknown', 'unavailable', 'unavailable']);
    for (const rings of [{ now, lost: ['n1'] }, { now, next: WITH_N5 }, { now: THIRD }])
      report(harness, 'n2', 'n1', rings);
    expect([ringsOf(harness, 'n1'), harness.events('n1')]).toEqual(['left v1 rest', [{ type: 'left' }]]);
    expect(sentIn(timeoutAt(harness, 'n1', 60_000))).toEqual([]);
    expect(inject(harness, 'n2', 'n1', { type: 'read', ticket: ticket(1), key: 'k' })).toMatchObject([
      { type: 'ring' },
    ]);
  });

  test('a removed node does not wait to join when it learns of a later change', () => {
    const harness = at(NEW, 'n3', WITHOUT_N3);
    report(harness, 'n1', 'n3', { now: WITHOUT_N3 });
    report(harness, 'n1', 'n3', { now: WITHOUT_N3, next: ringWith(WITHOUT_N3, 'n1') });
    expect(ringsOf(harness, 'n3')).toBe('left v2 rest');
  });

  test.each([
    [MOVED, 'left v1 rest'],
    [NEW, 'left v2 rest'],
  ])('a leaving node that is declared lost at step %i ends as %s', (step, expected) => {
    const harness = at(step, 'n3', WITHOUT_N3);
    report(harness, 'n1', 'n3', { now, next: WITHOUT_N3, step, lost: ['n3'] });
    expect(ringsOf(harness, 'n3')).toBe(expected);
  });
});

describe('a node that has lost its disk', () => {
  test('leaves if the cluster has removed it', () => {
    expect(ringsOf(replaced({ now: ringWith(now, 'n2 n3') }), 'n1')).toBe('left v1 rest');
  });

  test('adopts a newer ring from one of its members, but not from a node outside it', () => {
    const harness = replaced({ now });
    report(harness, 'n9', 'n1', { now: THIRD });
    expect(ringsOf(harness, 'n1')).toBe('member v1 rest');
    report(harness, 'n5', 'n1', { now: THIRD });
    expect(ringsOf(harness, 'n1')).toBe('member v3 rest');
  });

  test('skips to the step of peers that are more than one step ahead, and keeps the lost nodes that it knows', () => {
    const harness = replaced({ now, next: WITH_N4, lost: ['n3'] });
    harness.events('n1').length = 0;
    report(harness, 'n2', 'n1', { now, next: WITH_N4, step: NEW });
    expect(eventsOf(harness, 'n1', 'ring').map(({ step }) => step)).toEqual(['new']);
    expect(harness.state('n1').rings.lost).toEqual(['n3']);
  });

  test('keeps the records that it took under an obsolete ring as hints for their replicas', () => {
    const harness = replaced({ now });
    const key = keyWhere((each) => !preferenceListOf(THIRD, each).includes('n1'));
    exchange(harness, 'n2', 'n1', store(key, versions('a')));
    report(harness, 'n2', 'n1', { now: THIRD });
    expect([durable(harness, 'n1', key), durable(harness, 'n1', key, preferenceListOf(THIRD, key)[0])]).toEqual([
      null,
      versions('a'),
    ]);
  });

  test('stays outside the cluster until a peer responds', () => {
    const harness = new PreEpochHarness();
    harness.replace('n1', { incarnation: 2 });
    harness.wake('n1');
    harness.flush('n1');
    expect(ringsOf(harness, 'n1')).toBe('new v1 rest');
  });

  test('resumes by itself if it is the only member', () => {
    const harness = new PreEpochHarness({ nodes: membersOf('n1') });
    harness.replace('n1', { incarnation: 2 });
    harness.pass(0);
    expect(ringsOf(harness, 'n1')).toBe('member v1 rest');
  });

  test.each([
    [MOVED, 'n1', WITH_N4, 'new v1 rest'],
    [NEW, 'n1', WITH_N4, 'new v2 rest'],
    [NEW, 'n3', WITHOUT_N3, 'new v1 rest'],
  ])('after corruption at step %i, %s asks the newest ring that it is known to be in', (step, id, next, expected) => {
    const harness = at(step, id, next);
    harness.corrupt(id, harness.node(id).records.length);
    expect(ringsOf(harness, id)).toBe(expected);
    harness.flush(id);
    harness.restart(id);
    expect(ringsOf(harness, id)).toBe(expected);
  });
});

describe('restarts and addresses', () => {
  const addressed = (ids, port) => membersOf(ids).map(({ id }) => ({ id, address: `${id}:${port}` }));
  const peersOf = (harness) =>
    harness
      .node('n1')
      .peers.map(({ address }) => address)
      .join(' ');

  test.each([KNOWN, BOTH, MOVED, NEW])('a node resumes at step %i', (step) => {
    const harness = at(step);
    const before = ringsOf(harness, 'n1');
    harness.restart('n1');
    expect([ringsOf(harness, 'n1'), harness.state('n1').placement.version]).toEqual([before, step === NEW ? 2 : 1]);
    expect([harness.state('n1').rebalance, harness.node('n1').outputs.some(({ type }) => type === 'peers')]).toEqual([
      null,
      false,
    ]);
  });

  test.each([
    ['another replication factor', { n: 2 }, 'other-ring'],
    ['other initial members', { nodes: membersOf('n1 n2') }, 'other-ring'],
    ['another cluster name', { cluster: 'other' }, 'wrong-disk'],
  ])('a restart with %s is rejected', (_what, of, code) => {
    const harness = new PreEpochHarness();
    expect(() => harness.upgrade('n1', firstRelease({ ...harness.of, ...of }))).toThrow(
      expect.objectContaining({ code }),
    );
  });

  test('the first ring takes its addresses from the options, and later rings from the disk', () => {
    const harness = new PreEpochHarness({ nodes: addressed('n1 n2 n3', 1) });
    const restartWith = (port) =>
      harness.upgrade('n1', firstRelease({ ...harness.of, nodes: addressed('n1 n2 n3', port) }));
    restartWith(2);
    expect([harness.state('n1').rings.now.members[0].address, peersOf(harness)]).toEqual(['n1:2', '']);
    const next = ringAfter(now, addressed('n1 n2', 3));
    advanceTo(harness, 'n1', next, NEW);
    report(harness, 'n2', 'n1', { now: next });
    restartWith(4);
    expect(peersOf(harness)).toBe('n1:3 n2:3');
  });

  test('the transport knows the members of both rings until ten request timeouts after the change', () => {
    const harness = new PreEpochHarness({ nodes: addressed('n1 n2 n3', 1) }, { antiEntropyIntervalMs: 60_000 });
    const next = ringAfter(now, [{ id: 'n1' }, { id: 'n2', address: 'n2:2' }, { id: 'n4' }]);
    advanceTo(harness, 'n1', next, KNOWN);
    expect(peersOf(harness)).toBe('n1:1 n2:2 n3:1 ');
    harness.node('n1').peers = [];
    harness.restart('n1');
    advanceTo(harness, 'n1', next, NEW);
    report(harness, 'n2', 'n1', { now: next });
    expect([peersOf(harness), timeoutAt(harness, 'n1', 19_999)]).toEqual(['n1:1 n2:2 n3:1 ', []]);
    harness.wake('n1');
    expect([harness.now, harness.node('n1').peers.map(({ id }) => id)]).toEqual([20_000, ['n1', 'n2', 'n4']]);
  });
});
