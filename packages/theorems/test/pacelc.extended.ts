import { expect, test } from 'vitest';
import { multiPaxosStore, quorumStore, raftStore } from '../../../examples/testing/classify/stores.ts';
import { systemOf } from '../../../examples/testing/two-phase-commit/plain.ts';
import { classify, runStoreScenario } from '../src/index.ts';
import { hasty, lagging, losing, storeOf } from './edge-case-stores.ts';

const linearizable = { rule: 'linearizable' };

test.each([
  // Both sides accept writes, and no request waits for another node.
  ['quorum, R = W = 1', () => quorumStore({ r: 1, w: 1 }), 'AP', 'PA/EL', 0, 1],
  // The isolated node cannot write, and its reads are stale.
  ['quorum, R = 1, W = 2', () => quorumStore({ r: 1, w: 2 }), 'P', 'P–/EL', 0, 51],
  // R + W > N without write-back: the second of two reads during a write may return the older value.
  ['quorum, R = W = 2', () => quorumStore({ r: 2, w: 2 }), 'P', 'P–/EL', 50, 51],
  ['quorum, linearizable', () => quorumStore(linearizable), 'CP', 'PC/EC', 50, 101],
])('%s', (_name, store, cap, pacelc, readMs, writeMs) => {
  const found = classify(store());
  expect([found.cap, found.pacelc]).toEqual([cap, pacelc]);
  expect([found.readMs, found.writeMs].map(Math.round)).toEqual([readMs, writeMs]);
  expect(found.connected.requests.length).toBeGreaterThan(100);
});

test.each([
  ['Raft', raftStore, 83, 84],
  ['Multi-Paxos', multiPaxosStore, 83, 84],
])('%s is unavailable on the minority side and available on the majority side', (_name, store, ...times) => {
  const { cap, pacelc, side, partitioned, readMs, writeMs } = classify(store());
  expect([readMs, writeMs].map(Math.round)).toEqual(times);
  expect([cap, pacelc, side]).toEqual(['CP', 'PC/EC', ['n3']]);
  const served = partitioned.requests.map(({ node, outcome }) => (outcome === 'answered') === (node !== 'n3'));
  expect(served).not.toContain(false);
});

test('an isolated reader gets a stale value with R = 1, and no value with R = 2', () => {
  const steps = [{ write: 'n1' }, { waitMs: 100 }, { cut: ['n3'] }, { write: 'n1' }, { read: 'n3' }];
  const hasty = runStoreScenario(quorumStore({ r: 1, w: 1 }), steps);
  expect(hasty.requests.at(-1)).toMatchObject({ node: 'n3', f: 'read', value: 1, outcome: 'answered' });
  expect(hasty.contradiction?.map(({ f, value }) => `${f} ${value}`)).toEqual(['write 1', 'write 2', 'read 1']);

  const careful = runStoreScenario(quorumStore({ r: 2, w: 2 }), steps);
  expect(careful.requests.at(-1)).toMatchObject({ value: null, outcome: 'refused', tookMs: 5_000 });
  expect(careful.contradiction).toBeNull();

  const healed = runStoreScenario(quorumStore({ r: 1, w: 1 }), [
    ...steps,
    { cut: [] },
    { waitMs: 20_000 },
    { read: 'n3' },
  ]);
  expect(healed.requests.at(-1)).toMatchObject({ value: 2, outcome: 'answered' });
});

test('a scenario is deterministic, and another seed changes the latencies', () => {
  const requestsOf = (seed) => classify(quorumStore({ r: 2, w: 2 }), { seed }).connected.requests;
  expect(requestsOf(1)).toEqual(requestsOf(1));
  expect(requestsOf(1)).not.toEqual(requestsOf(2));
});

test('nodes that share a variable are not classified', () => {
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

test('a store that does not respond without a partition is not classified', () => {
  for (const effect of [null, 'refuse', 'unsure']) {
    const on = (state, { type, ref }) => [state, type === 'ask' && effect !== null ? [{ [effect]: ref }] : []];
    expect(() => classify(storeOf(on)), effect).toThrow(code('unanswered'));
  }
});

test('a store that is merely slow is not classified as unavailable', () => {
  expect(() => classify(raftStore(), { delayMs: 500 })).toThrow(code('unanswered'));
  // The timeout is long enough only until messages are delayed.
  const impatient = () => classify(quorumStore(linearizable), { clientTimeoutMs: 110, requests: 150 });
  expect(impatient).toThrow(/of 151 requests have no response\. .* raise clientTimeoutMs/);
});

test('lost writes and non-numeric results are errors, not stale reads', () => {
  expect(classify(hasty()).pacelc).toBe('PA/EL');
  expect(() => classify(hasty(() => null))).toThrow(code('write-not-seen'));
  const read = (give) => () => runStoreScenario(hasty(give), [{ write: 'n1' }, { read: 'n1' }]);
  expect(read(String)).toThrow('the value of a read must be a previously written number, or null, got "1"');
  expect(read(() => 0)).toThrow('the value of a read must be a previously written number (1..1) or null, got 0');
});

test('stale reads without a partition rule out CP, and do not appear in the partitioned history', () => {
  const { cap, pacelc, partitioned, connected } = classify(lagging);
  expect([cap, pacelc, partitioned.contradiction]).toEqual(['P', 'P–/EL', null]);
  expect(connected.contradiction).not.toBeNull();
  const hurried = classify(hasty()).partitioned;
  for (const request of hurried.contradiction) expect(hurried.requests).toContain(request);
});

test('a write that is acknowledged during a partition and lost afterwards violates C', () => {
  const { cap, partitioned } = classify(losing);
  expect(cap).toBe('P');
  expect(partitioned.requests.filter(({ f, outcome }) => f === 'read' && outcome === 'answered')).toEqual([]);
  expect(partitioned.contradiction.at(-1)).toMatchObject({ f: 'read', node: 'n1' });
});

test('clients run only at nodes that accept requests', () => {
  const store = quorumStore({ r: 1, w: 1 });
  const { workload } = store.system;
  const witness = {
    ...store,
    system: { ...store.system, workload: { ...workload, acceptsClients: (id) => id !== 'n3' } },
  };
  expect(() => classify(witness)).toThrow('each side has a node that accepts clients');
  const { cap, partitioned } = classify(witness, { side: ['n2', 'n3'] });
  expect([cap, new Set(partitioned.requests.map(({ node }) => node))]).toEqual(['AP', new Set(['n1', 'n2'])]);
});

test('invalid options are rejected by name', () => {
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
  expect(() => runStoreScenario(store, [{ waitMs: Number.POSITIVE_INFINITY }])).toThrow(option('steps[0].waitMs'));
  expect(() => runStoreScenario(store, [{ reed: 'n1' }])).toThrow(option('reed'));
  expect(() => runStoreScenario(store, [{ write: 'n9' }])).toThrow(option('steps[0]'));
  expect(() => runStoreScenario(store, [{ cut: 'n1' }])).toThrow(option('steps[0].cut'));
  expect(() => classify(store, { maxSteps: 50 })).toThrow(expect.objectContaining({ code: 'too-many-steps' }));
});
