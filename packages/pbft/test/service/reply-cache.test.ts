/** The reply cache with a service's rules. */
import { encodeThrown } from '@dsys/core/service/internal';
import { expect, test } from 'vitest';
import { LocalResults, MAX_LOCAL_BYTES } from '../../src/reply-cache/local-results.ts';
import { decodeOutcome } from '../../src/reply-cache/results.ts';
import { ClientTable, classifyAll, MAX_CACHED_REQUESTS, type Verdict } from '../../src/reply-cache/table.ts';
import { encodeOperation } from '../../src/service/replicated/operation.ts';
import { FAILURE_MARKER, serviceRulesOf } from '../../src/service/replicated/signed-results.ts';
import type { PbftEntry } from '../../src/types.ts';

const entryOf =
  (kind: 'commands' | 'queries') =>
  (timestamp: number): PbftEntry => ({ index: 1, client: 'c', timestamp, bytes: encodeOperation(kind, 'f', []) });
const [command, query] = [entryOf('commands'), entryOf('queries')];
const UPGRADE: PbftEntry = { index: 1, client: '', timestamp: 0, bytes: Uint8Array.of(4), isUpgrade: true };
const VALUE = Uint8Array.of(0, 7);
const failure = (message: string) => encodeThrown({ name: 'Error', message, code: null });
const tableAt = (version: number) => new ClientTable(serviceRulesOf(version));
const restored = (table: ClientTable) => ClientTable.decode(table.encode(), serviceRulesOf(3));
const hex = (table: ClientTable) => table.encode().toHex();

/** Applies a batch. It throws unless there is exactly one result for each entry that must be executed. */
function apply(table: ClientTable, entries: PbftEntry[], results: Uint8Array[] = []) {
  const { toExecute, resultsOf } = classifyAll(table, entries);
  expect(toExecute).toHaveLength(results.length);
  return resultsOf(results)
    .map(decodeOutcome)
    .map((each) => (each.outcome === 'executed' ? each.result : each.outcome));
}

test('a query runs each time that it is ordered, and leaves no trace', () => {
  const table = tableAt(4);
  expect(apply(table, [query(1), query(1)], [VALUE, failure('no')])).toEqual([VALUE, failure('no')]);
  expect(hex(table)).toBe('000400');
});

test('a probe whose random bytes look like a query is not executed', () => {
  expect(apply(tableAt(4), [query(0)])).toEqual(['passed-over']);
});

test('the text of a failure stays on the member that computed it, and a result does not', () => {
  const table = tableAt(4);
  const batch = [command(1), command(2)];
  apply(table, batch, [failure('mine'), VALUE]);
  expect(apply(table, batch)).toEqual([failure('mine'), VALUE]);
  expect(apply(restored(table), batch)).toEqual([encodeThrown(FAILURE_MARKER), VALUE]);
  expect(hex(table)).toBe(
    '0004010163000201856f26c201250183654572726f72781a697473206572726f72206973206e6f7420617661696c61626c65f602856f26c201020007',
  );
});

test('the length of a text does not decide which results are evicted', () => {
  const [short, long] = ['', 'x'.repeat(2_000)].map((text) => {
    const table = tableAt(4);
    apply(table, [command(1), command(2)], [new Uint8Array(2 ** 20 - 100), failure(text)]);
    return table.encode();
  });
  expect([Buffer.compare(short!, long!), long!.length > 1e6]).toEqual([0, true]);
});

test('the rules change at the upgrade entry, even within a batch, and a snapshot keeps the version', () => {
  const table = tableAt(3);
  expect(restored(table).version).toBe(3);
  apply(table, [query(1), query(1)], [VALUE]);
  expect(restored(table).version).toBe(3);
  apply(table, [command(2), UPGRADE, command(3), UPGRADE], [failure('before'), failure('after')]);
  const copy = restored(table);
  expect([copy.version, table.clone().version]).toEqual([4, 4]);
  expect(apply(copy, [command(2), command(3)])).toEqual([failure('before'), encodeThrown(FAILURE_MARKER)]);
  expect(() => ClientTable.decode(Uint8Array.of(0, 7, 0))).toThrow('version');
  expect(() => ClientTable.decode(Uint8Array.of(0, 3, 0))).toThrow('version');
});

test('each entry is executed at the version of its position in the batch, and a replayed upgrade does not lower it', () => {
  const table = tableAt(3);
  const toFive = { ...UPGRADE, bytes: Uint8Array.of(5) };
  const batch = [command(1), UPGRADE, command(2), toFive, query(3), UPGRADE, command(4)];
  expect(classifyAll(table, batch).toExecute.map(({ formatVersion }) => formatVersion)).toEqual([3, 4, 5, 5]);
});

test.each([5, 6])('a snapshot keeps version %i, whose cache has the rules of version 4', (version) => {
  const table = tableAt(version);
  apply(table, [query(1)], [VALUE]);
  expect([hex(table), restored(table).version, table.isEmpty]).toEqual([`000${version}00`, version, true]);
  apply(table, [command(1)], [failure('mine')]);
  expect([apply(restored(table), [command(1)]), table.isEmpty]).toEqual([[encodeThrown(FAILURE_MARKER)], false]);
});

test.each([3, 4])('at version %i, a retry gets a result that larger ones have evicted', (version) => {
  const table = tableAt(version);
  const large = new Uint8Array(2 ** 20);
  apply(table, [1, 2, 3, 4].map(command), [VALUE, failure('mine'), large, large]);
  expect(apply(table, [command(1), command(2)])).toEqual([VALUE, failure('mine')]);
  expect(apply(restored(table), [command(1)])).toEqual(['forgotten']);
});

test('an upgrade is not executed, and adds no client', () => {
  const table = tableAt(3);
  expect([apply(table, [UPGRADE]), hex(table)]).toEqual([[new Uint8Array(0)], '000400']);
});

test.each(['before', 'after'])('a local text is dropped if its request leaves the cache %s its execution', (when) => {
  const table = tableAt(4);
  const verdict = table.classify(command(1)) as Extract<Verdict, { type: 'execute' }>;
  if (when === 'after') table.executed(verdict, failure('mine'));
  for (let i = 0; i < MAX_CACHED_REQUESTS; i++) table.classify(command(2 + i));
  if (when === 'before') table.executed(verdict, failure('mine'));
  expect(decodeOutcome(table.repeated(verdict.keep))).toMatchObject({ result: encodeThrown(FAILURE_MARKER) });
});

test('local results beyond their limit are evicted, oldest first', () => {
  const local = new LocalResults();
  const result = new Uint8Array(MAX_LOCAL_BYTES / 128);
  const requests = Array.from({ length: 129 }, (_, timestamp) => ({ timestamp, print: 0, result: null }));
  for (const request of requests) local.add(request, result);
  expect(requests.filter((request) => local.get(request) === undefined)).toEqual([requests[0]]);
});
