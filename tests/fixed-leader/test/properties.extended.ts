import { codecLaws } from '@dsys/codec/testing';
import { protocolCases } from '@dsys/core/testing';
import { describe, expect, test } from 'vitest';
import { decodeMessage, encodeMessage } from '../src/bytes.ts';
import { fixedLeader } from '../src/core.ts';
import type { Message } from '../src/types.ts';

const options = (nodes: readonly string[]) => ({ cluster: 'laws', nodes, leader: nodes[0]!, snapshotAfter: 5 });

describe('protocol conformance', () => {
  for (const { name, run } of protocolCases({ protocol: fixedLeader, options, carriesTime: true }, { seeds: 1 }))
    test(name, run);
});

describe('messages', () => {
  const entries = [{ index: 8, timeMs: 5, bytes: Uint8Array.of(1, 2) }];
  const snapshot = { name: 'taken-7-1-1', index: 7, term: 1, timeMs: 4, bytes: 301, checksum: 'c0ffee' };
  const samples: Message[] = [
    { type: 'append', decidedIndex: 6, entries },
    { type: 'chunk', snapshot, offset: 300, bytes: Uint8Array.of(3) },
    { type: 'stored', index: 300, snapshotIndex: 0, offset: 0 },
  ];
  for (const { name, check } of codecLaws({ encode: encodeMessage, decode: decodeMessage, samples })) test(name, check);
});

test("another node's disk is rejected", () => {
  const recovery = { boot: 1, appliedIndex: 0, nextPosition: 1, snapshots: [], damage: null };
  const begun = fixedLeader.recover(options(['n1', 'n2']), { ...recovery, id: 'n1' }, [], 0);
  const [first] = begun.outputs;
  const records = first?.type === 'persist' ? fixedLeader.encodeRecords(first.writes) : [];
  const stored = records.map((bytes, i) => ({ position: i + 1, bytes }));
  expect(() => fixedLeader.recover(options(['n1', 'n2']), { ...recovery, id: 'n2' }, stored, 0)).toThrow(
    /belongs to node n1/,
  );
});
