/** A notification of a write or a snapshot operation that is no longer pending has no effect. */
import { expect, test } from 'vitest';
import { Harness as CasHarness } from './cas/harness.ts';
import { Harness } from './harness.ts';
import { led } from './multi/scripted.ts';

const PERSISTED = { type: 'persisted', id: 1, position: 1 } as const;

test('a single-decree node ignores a repeated flush', () => {
  const harness = new Harness();
  harness.propose('n1', 'x');
  harness.deliver();
  harness.flush('n2');
  expect(harness.core('n2').clone().step(PERSISTED, 0)).toEqual([]);
});

test('a CASPaxos node ignores a repeated flush', () => {
  const harness = new CasHarness();
  harness.done('n1', 'set', '1');
  const core = harness.core('n2').clone();
  expect([core.step(PERSISTED, 0), core.state.position]).toEqual([[], harness.state('n2').position]);
});

test.each([
  PERSISTED,
  { type: 'snapshotted', name: 'other', index: 1, info: null },
  { type: 'snapshotRead', name: 'other', offset: 0, bytes: Uint8Array.of(1), isLast: true },
  { type: 'snapshotWritten', name: 'other', offset: 1, info: null },
] as const)('a Multi-Paxos node sends and reports nothing for a stale $type', (input) => {
  const harness = led();
  for (const id of ['n1', 'n2']) {
    const outputs = harness.core(id).clone().step(input, harness.now);
    expect(outputs.filter(({ type }) => type !== 'removeSnapshot')).toEqual([]);
  }
});
