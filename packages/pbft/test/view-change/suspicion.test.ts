/** A replica leaves its view only when f + 1 replicas request it. */
import { expect, test } from 'vitest';
import { type PbftMessage, pbft, UNSIGNED } from '../../src/index.ts';
import { Harness } from '../harness.ts';
import { clusterOf } from '../samples.ts';
import { hearSuspicion, isolating, type Loss, leaveView, runFor, viewsOf } from './timeouts.ts';

/** Returns a cluster in which n3 has accepted a proposal and was then cut off for four seconds. */
function afterLoneTimeout(): Harness {
  const harness = new Harness();
  harness.ask('n1', 'a');
  harness.flush('n1');
  harness.deliver({ type: 'prePrepare' });
  runFor(harness, 4_000, isolating('n3'));
  return harness;
}

test('a backup that times out alone suspects the primary, stays in the view and keeps voting', () => {
  const harness = afterLoneTimeout();
  expect(harness.events('n3')).toEqual([{ type: 'suspicion', view: 0 }]);
  runFor(harness, 1_000);
  harness.ask('n1', 'b', { timestamp: 2 });
  runFor(harness, 0, isolating('n4')); // The quorum needs n3.
  expect([viewsOf(harness), harness.applied('n1')]).toEqual(['0 0 0 0', ['a', 'b']]);
});

test('a replica that leaves because of a suspicion that only it received makes the others follow', () => {
  const harness = afterLoneTimeout();
  hearSuspicion(harness, 'n4', 'n3');
  expect(viewsOf(harness)).toBe('0 0 1? 0');
  runFor(harness, 300, isolating('n4'));
  expect(viewsOf(harness, ['n1', 'n2', 'n3'])).toBe('1 1 1');
});

test('a replica that leaves because of a VIEW-CHANGE that only it received makes the others follow', () => {
  const harness = afterLoneTimeout();
  const viewChange = { view: 1, replica: 3, stable: null, prepared: [], signature: UNSIGNED };
  harness.inject({ from: 'n4', to: 'n3', message: { type: 'viewChange', viewChange } });
  runFor(harness, 300, isolating('n4'));
  expect(viewsOf(harness, ['n1', 'n2', 'n3'])).toBe('1 1 1');
});

test('a backup that misses the NEW-VIEW for longer than the timeout does not run ahead, and joins under load', () => {
  const harness = new Harness();
  leaveView(harness, harness.cluster.ids);
  runFor(harness, 3_000, ({ to, message }) => to === 'n4' && message.type === 'newView');
  expect(viewsOf(harness)).toBe('1 1 1 1?');
  for (let timestamp = 1; timestamp <= 4; timestamp++) {
    harness.ask('n2', 'load', { timestamp });
    runFor(harness, 100);
  }
  expect(viewsOf(harness)).toBe('1 1 1 1');
});

test('a new primary that stays silent is suspected too, even if the first suspicions are lost', () => {
  const harness = new Harness();
  leaveView(harness, ['n1', 'n3', 'n4']);
  runFor(harness, 2_500, (envelope) => isolating('n2')(envelope) || envelope.message.type === 'suspect');
  runFor(harness, 300, isolating('n2'));
  expect(viewsOf(harness, ['n1', 'n3', 'n4'])).toBe('2 2 2');
});

const suspicion = (replica: number, view = 1) => ({ view, replica, signature: UNSIGNED });

test.each([
  ['the same replica twice', 'n4', [suspicion(3), suspicion(3, 2)]],
  ['another replica’s suspicion without its signature', 'n4', [suspicion(3), suspicion(2)]],
  ['a suspicion of an earlier view', 'n3', [suspicion(2, 0)]],
])('%s does not count toward f + 1', (_, from, suspicions) => {
  const harness = new Harness();
  leaveView(harness, harness.cluster.ids);
  harness.settle();
  hearSuspicion(harness, 'n4', 'n1', 1);
  harness.inject({ from, to: 'n1', message: { type: 'suspect', suspicions } });
  expect(viewsOf(harness, ['n1'])).toBe('1');
});

test('a delayed suspicion does not replace one of a later view', () => {
  const harness = new Harness();
  for (const view of [5, 0]) hearSuspicion(harness, 'n4', 'n1', view);
  hearSuspicion(harness, 'n3', 'n1', 2);
  expect(viewsOf(harness, ['n1'])).toBe('3?');
});

const { encodeMessage } = pbft(clusterOf(4));
const isVersion2 = (message: PbftMessage): boolean => encodeMessage(message)[0] === 2;

test('the normal case uses only format version 1', () => {
  const harness = new Harness({ checkpointSlots: 2 });
  harness.order(1, 4);
  runFor(harness, 3_500);
  expect(harness.sent.filter(({ message }) => isVersion2(message))).toEqual([]);
});

test('if the peers read only version 1 and one has left the view, a stalled slot still causes a view change', () => {
  const harness = new Harness();
  leaveView(harness, ['n4']);
  harness.ask('n2', 'a');
  const isLost: Loss = (envelope) => isolating('n3')(envelope) || isVersion2(envelope.message);
  runFor(harness, 3_000, isLost);
  expect([viewsOf(harness, ['n1', 'n2', 'n4']), harness.applied('n2')]).toEqual(['1 1 1', ['a']]);
});
