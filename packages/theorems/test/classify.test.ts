import { expect, test } from 'vitest';
import { multiPaxosStore, quorumStore, raftStore } from '../../../examples/classify/stores.js';
import { systemOf } from '../../../examples/two-phase-commit/plain.js';
import { classify, tryStore } from '../src/index.js';
import { hasty, lagging, losing, storeOf } from './odd-stores.js';

const linearizable = { rule: 'linearizable' };

test.each([
  // Both sides take writes, and nobody waits for another node.
  ['quorum, R = W = 1', () => quorumStore({ r: 1, w: 1 }), 'AP', 'PA/EL', 0, 1],
  // The node that is alone can't write, and reads what was before.
  ['quorum, R = 1, W = 2', () => quorumStore({ r: 1, w: 2 }), 'P', 'P–/EL', 0, 51],
  // R + W > N without writing back: of two reads during a write the second may give the older value.
  ['quorum, R = W = 2', () => quorumStore({ r: 2, w: 2 }), 'CP', 'PC/EL', 50, 51],
  ['quorum, linearizable', () => quorumStore(linearizable), 'CP', 'PC/EC', 50, 101],
])('%s', (_name, store, cap, pacelc, readMs, writeMs) => {
  const found = classify(store());
  expect([found.cap, found.pacelc]).toEqual([cap, pacelc]);
  expect([found.readMs, found.writeMs].map(Math.round)).toEqual([readMs, writeMs]);
  expect(found.whole.requests.length).toBeGreaterThan(100);
});

test.each([
  ['Raft', raftStore, 111, 84],
  ['Multi-Paxos', multiPaxosStore, 115, 84],
])('%s gives up the smaller side, and serves the larger one', (_name, store, ...times) => {
  const { cap, pacelc, side, parted, readMs, writeMs } = classify(store());
  expect([readMs, writeMs].map(Math.round)).toEqual(times);
  expect([cap, pacelc, side]).toEqual(['CP', 'PC/EC', ['n3']]);
  const served = parted.requests.map(({ node, outcome }) => (outcome === 'answered') === (node !== 'n3'));
  expect(served).not.toContain(false);
});

test('one store, one cut: the reader that is alone gives the old value with R = 1, and no value with R = 2', () => {
  const steps = [{ write: 'n1' }, { waitMs: 100 }, { cut: ['n3'] }, { write: 'n1' }, { read: 'n3' }];
  const hasty = tryStore(quorumStore({ r: 1, w: 1 }), steps);
  expect(hasty.requests.at(-1)).toMatchObject({ node: 'n3', f: 'read', value: 1, outcome: 'answered' });
  expect(hasty.contradiction?.map(({ f, value }) => `${f} ${value}`)).toEqual(['write 1', 'write 2', 'read 1']);

  const careful = tryStore(quorumStore({ r: 2, w: 2 }), steps);
  expect(careful.requests.at(-1)).toMatchObject({ value: null, outcome: 'refused', tookMs: 5_000 });
  expect(careful.contradiction).toBeNull();

  const healed = tryStore(quorumStore({ r: 1, w: 1 }), [...steps, { cut: [] }, { waitMs: 20_000 }, { read: 'n3' }]);
  expect(healed.requests.at(-1)).toMatchObject({ value: 2, outcome: 'answered' });
});

test('an experiment gives the same each time, and another seed other latencies', () => {
  const requestsOf = (seed) => classify(quorumStore({ r: 2, w: 2 }), { seed }).whole.requests;
  expect(requestsOf(1)).toEqual(requestsOf(1));
  expect(requestsOf(1)).not.toEqual(requestsOf(2));
});

test('nodes that share a variable are no distributed store, and get no letters', () => {
  let shared = null;
  const plain = {
    ...{ name: 'shared', nodes: ['n1', 'n2'], begin: () => ({}), deadline: () => null },
    on(state, { ref, op }) {
      if (op.f === 'write') shared = op.value;
      return [state, [{ answer: ref, with: shared }]];
    },
  };
  const workload = { next: () => null, describe: (op) => op };
  const store = {
    system: systemOf(plain, workload, []),
    write: (value) => ({ f: 'write', value }),
    read: () => ({ f: 'read' }),
  };
  expect(() => classify(store)).toThrow(expect.objectContaining({ code: 'not-by-messages' }));
});

const code = (name) => expect.objectContaining({ code: name });

test('a store that gives no answers on a good day gets no letters, however it fails', () => {
  for (const effect of [null, 'refuse', 'unsure']) {
    const on = (state, { type, ref }) => [state, type === 'ask' && effect !== null ? [{ [effect]: ref }] : []];
    expect(() => classify(storeOf(on)), effect).toThrow(code('unanswered'));
  }
});

test('a store that is only slow gets no letters: clients would take it for one that gives up availability', () => {
  expect(() => classify(raftStore(), { delayMs: 500 })).toThrow(code('unanswered'));
  // Requests are in time until messages are late.
  const impatient = () => classify(quorumStore(linearizable), { patienceMs: 110, requests: 150 });
  expect(impatient).toThrow(/of 151 requests have no answer: raise patienceMs/);
});

test('a store that keeps nothing, and answers that are no numbers, are no old values', () => {
  expect(classify(hasty()).pacelc).toBe('PA/EL');
  expect(() => classify(hasty(() => null))).toThrow(code('write-not-seen'));
  const read = (give) => () => tryStore(hasty(give), [{ write: 'n1' }, { read: 'n1' }]);
  expect(read(String)).toThrow('the value of a read must be the number that was written, or null, got "1"');
  expect(read(() => 0)).toThrow('the value of a read must be a number that was written, 1..1, or null, got 0');
});

test('old values before the partition say nothing about it', () => {
  const { pacelc, parted } = classify(lagging);
  expect([pacelc, parted.contradiction]).toEqual(['PC/EL', null]);
  const hurried = classify(hasty()).parted;
  for (const request of hurried.contradiction) expect(hurried.requests).toContain(request);
});

test('a write that is confirmed in a partition and lost after it counts against C', () => {
  const { cap, parted } = classify(losing);
  expect(cap).toBe('P');
  expect(parted.requests.filter(({ f, outcome }) => f === 'read' && outcome === 'answered')).toEqual([]);
  expect(parted.contradiction.at(-1)).toMatchObject({ f: 'read', node: 'n1' });
});

test('clients stand beside nodes that take requests', () => {
  const store = quorumStore({ r: 1, w: 1 });
  const { workload } = store.system;
  const witness = {
    ...store,
    system: { ...store.system, workload: { ...workload, acceptsClients: (id) => id !== 'n3' } },
  };
  expect(() => classify(witness)).toThrow('clients may ask a node on either side');
  const { cap, parted } = classify(witness, { side: ['n2', 'n3'] });
  expect([cap, new Set(parted.requests.map(({ node }) => node))]).toEqual(['AP', new Set(['n1', 'n2'])]);
});

test('what can’t be measured is refused by name', () => {
  const store = quorumStore();
  const option = (name) => expect.objectContaining({ code: 'bad-option', option: name });
  expect(() => classify(store, { side: [] })).toThrow(option('side'));
  expect(() => classify(store, { side: ['n1', 'n2', 'n3'] })).toThrow(option('side'));
  expect(() => classify(store, { requests: 0 })).toThrow(option('requests'));
  expect(() => classify(store, { delayMs: 0.5 })).toThrow(option('delayMs'));
  expect(() => classify({ ...store, read: null })).toThrow(option('store.read'));
  const { protocol, workload } = store.system;
  expect(() => classify({ ...store, system: { protocol, workload } })).toThrow(option('store.system.nodes'));
  for (const seed of [-1, 0.5, 'one']) expect(() => classify(store, { seed, requests: 1 })).toThrow(option('seed'));
  expect(() => tryStore(store, [{ waitMs: Number.POSITIVE_INFINITY }])).toThrow(option('steps[0].waitMs'));
  expect(() => tryStore(store, [{ reed: 'n1' }])).toThrow(option('steps[0]'));
  expect(() => tryStore(store, [{ write: 'n9' }])).toThrow(option('steps[0]'));
  expect(() => tryStore(store, [{ cut: 'n1' }])).toThrow(option('steps[0].cut'));
  expect(() => classify(store, { maxSteps: 50 })).toThrow(expect.objectContaining({ code: 'too-many-steps' }));
});
