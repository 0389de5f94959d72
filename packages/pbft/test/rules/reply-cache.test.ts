/** The limits and the encoding of the reply cache. */
import { expect, test } from 'vitest';
import { decodeOutcome } from '../../src/reply-cache/results.ts';
import { ClientTable, classifyAll, MAX_CACHED_REQUESTS } from '../../src/reply-cache/table.ts';

const MIB = 1 << 20;

/** Orders a request whose result would have this size, and returns its outcome. */
function order(table: ClientTable, timestamp: number, resultBytes = 1, operation = 0) {
  const entry = { index: 1, client: 'c1', timestamp, bytes: Uint8Array.of(operation) };
  const { toExecute, resultsOf } = classifyAll(table, [entry]);
  const outcome = decodeOutcome(resultsOf(toExecute.map(() => new Uint8Array(resultBytes)))[0]!);
  if (outcome.outcome === 'executed') return toExecute.length > 0 ? 'executed' : 'repeated';
  return 'last' in outcome ? `${outcome.outcome} ${outcome.last}` : outcome.outcome;
}

test('a request is executed once, in any order, and its timestamp serves no other operation', () => {
  const table = new ClientTable();
  expect([5, 9, 7, 5, 7, 9].map((timestamp) => order(table, timestamp))).toEqual([
    ...['executed', 'executed', 'executed'],
    ...['repeated', 'repeated', 'repeated'],
  ]);
  expect(order(table, 7, 1, 1)).toBe('reused 9');
});

test('MAX_CACHED_REQUESTS are kept, and timestamps up to the last evicted one are passed over', () => {
  const table = new ClientTable();
  for (let i = 1; i <= MAX_CACHED_REQUESTS; i++) order(table, 2 * i);
  expect(order(table, 2)).toBe('repeated');
  order(table, 1_000);
  expect([2, 4, 3].map((timestamp) => order(table, timestamp))).toEqual(['passed-over 1000', 'repeated', 'executed']);
});

test('the oldest results are evicted beyond 1 MiB per client, but never the result being stored', () => {
  const table = new ClientTable();
  order(table, 1, 1);
  order(table, 2, MIB - 1);
  expect(order(table, 1)).toBe('repeated');
  order(table, 3, 1);
  expect([order(table, 1), order(table, 2)]).toEqual(['forgotten', 'repeated']);
  order(table, 4, MIB + 1);
  expect([order(table, 3), order(table, 4)]).toEqual(['forgotten', 'repeated']);
});

test('a table has the same encoding whether or not it was encoded before', () => {
  const table = new ClientTable();
  const same = () => expect(table.encode().join()).toBe(table.clone().encode().join());
  // Timestamps and result sizes cross the boundary between varints of one and two bytes.
  for (let timestamp = 127; timestamp < 131 + MAX_CACHED_REQUESTS; timestamp++) {
    order(table, timestamp, timestamp < 130 ? timestamp : 0);
    if (timestamp < 130 || timestamp > 125 + MAX_CACHED_REQUESTS) same();
  }
  order(table, 1_000);
  same();
  order(table, 999);
  same();
  const { resultsOf } = classifyAll(table, [{ index: 1, client: 'c1', timestamp: 1_001, bytes: Uint8Array.of(0) }]);
  same();
  resultsOf([Uint8Array.of(7)]);
  same();
});

test('malformed tables and outcomes are rejected', () => {
  const row = (timestamp: number) => [1, 99, 5, 1, timestamp, 0, 0, 0, 0, 0];
  expect(order(ClientTable.decode(Uint8Array.of(1, ...row(6))), 1)).toBe('executed');
  expect(() => ClientTable.decode(Uint8Array.of(1, ...row(5)))).toThrow(/above 5/);
  expect(() => ClientTable.decode(Uint8Array.of(2, ...row(6), ...row(6)))).toThrow(/unique/);
  expect(() => decodeOutcome(Uint8Array.of(2, 1))).toThrow(/version/);
  expect(() => decodeOutcome(Uint8Array.of(1, 5))).toThrow(/1\.\.4/);
});
