/** Measures the bytes that two large replicas exchange until anti-entropy has repaired their few differing keys. */
import type { CoreOf, Output } from '@dsys/core';
import { type QuorumRecord, type QuorumTypes, quorum } from '@dsys/quorum';

const IDS = ['n1', 'n2'] as const;
type Id = (typeof IDS)[number];

const protocol = quorum({ cluster: 'bench', nodes: IDS.map((id) => ({ id })), n: 2 });
const VALUE = new Uint8Array(256).fill(7);

/** Total bytes sent (hashes, keys, digests and records), and the size of one replica's records. */
export interface Compared {
  readonly sentBytes: number;
  readonly allBytes: number;
  /** Duration in simulated time. */
  readonly minutes: number;
}

export function compare(keyCount: number, differing: number): Compared {
  const recordOf = (i: number, count: number): Uint8Array => {
    const seen = [{ by: '1.1.0@n1', count }];
    const record = { type: 'versions', seen, siblings: [{ ...seen[0]!, value: VALUE }] } as const;
    const key = `key ${i}`.padEnd(24, '.');
    return protocol.encodeRecords([{ type: 'keep', home: null, key, record } satisfies QuorumRecord])[0]!;
  };
  const isChanged = (i: number): boolean => i % (keyCount / differing) === 0;
  const older = Array.from({ length: keyCount }, (_, i) => recordOf(i, 1));
  const newer = older.map((bytes, i) => (isChanged(i) ? recordOf(i, 2) : bytes));
  const allBytes = older.reduce((sum, { length }) => sum + length, 0);

  const cores = { n1: begin('n1', newer), n2: begin('n2', older) };
  let now = 0;
  let sentBytes = 0;
  let repaired = 0;
  const mail: { readonly from: Id; readonly to: Id; readonly bytes: Uint8Array }[] = [];
  const perform = (from: Id, outputs: readonly Output<QuorumTypes>[]): void => {
    for (const output of outputs) {
      if (output.type === 'send')
        for (const to of output.to) {
          const bytes = protocol.encodeMessage(output.message);
          sentBytes += bytes.length;
          mail.push({ from, to: to as Id, bytes });
        }
      if (output.type !== 'persist') continue;
      repaired += output.writes.filter(({ type }) => type === 'keep').length;
      perform(from, cores[from].step({ type: 'persisted', id: output.id, position: keyCount + output.id }, now));
    }
  };
  while (repaired < differing) {
    const [first] = [...IDS].sort((a, b) => cores[a].deadline()! - cores[b].deadline()!);
    now = Math.max(now, cores[first!].deadline()!);
    perform(first!, cores[first!].step({ type: 'timeout' }, now));
    for (let letter = mail.shift(); letter !== undefined; letter = mail.shift()) {
      const message = protocol.decodeMessage(letter.bytes);
      perform(letter.to, cores[letter.to].step({ type: 'receive', from: letter.from, message }, now));
    }
  }
  return { sentBytes, allBytes, minutes: now / 60_000 };
}

/** Starts a replica with these records in its log. */
function begin(id: Id, kept: readonly Uint8Array[]): CoreOf<QuorumTypes> {
  const start = (boot: number, all: readonly Uint8Array[]) => {
    const records = all.map((bytes, i) => ({ position: i + 1, bytes }));
    const recovery = { id, boot, appliedIndex: 0, nextPosition: all.length + 1, snapshots: [], damage: null };
    return protocol.recover({ tombstoneGcIntervalMs: 86_400_000 }, recovery, records, 0);
  };
  const first = start(1, []).outputs.flatMap((output) =>
    output.type === 'persist' ? protocol.encodeRecords(output.writes) : [],
  );
  const { core, outputs } = start(2, [...first, ...kept]);
  for (const output of outputs)
    if (output.type === 'persist') core.step({ type: 'persisted', id: output.id, position: kept.length + 9 }, 0);
  return core;
}
