/** The reply cache, and the client's reply tally and timestamps. */
import { below, pick, seededRandom } from '@dsys/core';
import { describe, expect, test } from 'vitest';
import { clientMachine } from '../../sim/client-machine.ts';
import { Tally } from '../../src/clients/tally.ts';
import { SPAN, Timestamps } from '../../src/clients/timestamps.ts';
import { decodeReply, encodeReply, type Reply } from '../../src/clients/wire-format.ts';
import { decodeOutcome, encodeOutcome } from '../../src/reply-cache/results.ts';
import { ClientTable, classifyAll, MAX_CACHED_REQUESTS } from '../../src/reply-cache/table.ts';
import { withClients } from '../../src/reply-cache/with-clients.ts';
import type { PbftEntry } from '../../src/types.ts';
import { bytes, Ledger, textOf } from '../node-parts.ts';

let index = 0;
const entry = (timestamp: number, operation = `${timestamp}`, client = 'alice'): PbftEntry => ({
  index: ++index,
  bytes: bytes(operation),
  client,
  timestamp,
});
/** Returns the outcome of each request. By default, the state machine echoes the operation. */
function execute(table: ClientTable, entries: readonly PbftEntry[], result = (of: PbftEntry) => of.bytes) {
  const { toExecute, resultsOf } = classifyAll(table, entries);
  return resultsOf(toExecute.map(result)).map((each) => {
    const decoded = decodeOutcome(each);
    return decoded.outcome === 'executed' ? textOf(decoded.result) : decoded;
  });
}

describe('a request', () => {
  test('is executed once and returns the same result each time, even if it occurs twice in a batch', () => {
    const [table, ledger] = [new ClientTable(), new Ledger()];
    const run = (entries: readonly PbftEntry[]) => execute(table, entries, (of) => ledger.apply([of])[0]!);
    expect(run([entry(1), entry(1), entry(2)])).toEqual(['1', '1', '2']);
    expect(run([entry(2), entry(1), entry(3)])).toEqual(['2', '1', '3']);
    expect(ledger.lines).toEqual(['1', '2', '3']);
  });

  test('is executed even if a later request of its client came first', () => {
    const table = new ClientTable();
    expect(execute(table, [entry(5), entry(4), entry(7), entry(6)])).toEqual(['5', '4', '7', '6']);
    expect(execute(table, [entry(4), entry(5)])).toEqual(['4', '5']);
  });

  test('is passed over once its timestamp is below the reply cache', () => {
    const table = new ClientTable();
    execute(
      table,
      Array.from({ length: MAX_CACHED_REQUESTS }, (_, i) => entry(10 + i)),
    );
    const last = 10 + MAX_CACHED_REQUESTS - 1;
    expect(execute(table, [entry(3)])).toEqual(['3']); // It is the oldest entry, so it is evicted immediately.
    expect(execute(table, [entry(2), entry(3)])).toEqual([
      { outcome: 'passed-over', last },
      { outcome: 'passed-over', last },
    ]);
  });

  test('B16: is not executed if it reuses the timestamp of another operation', () => {
    const table = new ClientTable();
    expect(execute(table, [entry(1, 'pay'), entry(1, 'pay twice'), entry(1, 'pay', 'bob')])).toEqual([
      'pay',
      { outcome: 'reused', last: 1 },
      'pay',
    ]);
  });

  test('whose result is too large to cache stays marked as executed', () => {
    const table = new ClientTable();
    const large = () => new Uint8Array(700_000);
    execute(table, [entry(1), entry(2)], large);
    expect(execute(table, [entry(1)])).toEqual([{ outcome: 'forgotten' }]);
    expect(execute(table, [entry(2)])[0]).toHaveLength(700_000);
  });
});

describe('the reply cache', () => {
  test('keeps the newest 1 MiB of results per client', () => {
    const table = new ClientTable();
    const large = () => new Uint8Array(9_500);
    for (let timestamp = 1; timestamp <= 300; timestamp++) execute(table, [entry(timestamp)], large);
    const results = [180, 190, 191, 300].map((timestamp) => execute(table, [entry(timestamp)])[0]);
    expect(results.map((each) => typeof each === 'string')).toEqual([false, false, true, true]);
  });

  const filled = () => {
    const table = new ClientTable();
    execute(table, [entry(3), entry(1), entry(9, 'x', 'bob')]);
    return table;
  };

  test('survives encoding and decoding, and equal caches have equal encodings', () => {
    const encoded = filled().encode();
    expect(filled().encode()).toEqual(encoded);
    const back = ClientTable.decode(encoded);
    expect(back.encode()).toEqual(encoded);
    expect(execute(back, [entry(1), entry(2)])).toEqual(['1', '2']);
  });

  test('has the same encoding whether or not snapshots were taken before', { tags: 'extended' }, () => {
    const random = seededRandom(24);
    const [often, once] = [new ClientTable(), new ClientTable()];
    const sizes = [0, 1, 9, 200, 1_100_000];
    for (let round = 0; round < 400; round++) {
      const entries = Array.from({ length: 1 + below(random, 4) }, (_, i) => {
        const late = below(random, 8) === 0 ? below(random, 600) : 0;
        return entry(Math.max(1, 10 * round + i - late), `${round}`, pick(random, ['alice', 'bob', 'eve']));
      });
      const size = below(random, 10) < 9 ? pick(random, sizes.slice(0, 3)) : pick(random, sizes);
      for (const table of [often, once]) execute(table, entries, () => new Uint8Array(size));
      const copy = below(random, 5) === 0 ? often.clone() : often;
      if (size > 1_000 || round % 40 === 0) expect(Buffer.from(copy.encode()).equals(once.clone().encode())).toBe(true);
      else if (below(random, 2) === 0) often.encode();
    }
  });

  test('rejects every truncated or extended encoding', () => {
    const encoded = filled().encode();
    const refused = expect.objectContaining({ name: 'DecodeError' });
    for (let end = 0; end < encoded.length; end++)
      expect(() => ClientTable.decode(encoded.subarray(0, end))).toThrow(refused);
    expect(() => ClientTable.decode(new Uint8Array([...encoded, 0]))).toThrow(refused);
  });

  test('is prepended to snapshots, in production and in simulation', async () => {
    const [one, other] = [new Ledger(), new Ledger()];
    const [from, to] = [withClients(one), withClients(other)];
    await from.apply([entry(1, 'a'), entry(2, 'b')]);
    await to.restore(from.snapshot());
    expect(other.lines).toEqual(['a', 'b']);
    const [again] = await to.apply([entry(1, 'a')]);
    expect(decodeOutcome(again!)).toEqual({ outcome: 'executed', result: bytes('1') });
    expect(other.lines).toHaveLength(2);

    const machine = (lines: string[] = []) => ({
      lines,
      apply: (entries: readonly { bytes: Uint8Array }[]) =>
        entries.map((each) => bytes(`${lines.push(textOf(each.bytes))}`)),
      snapshot: () => bytes(lines.join()),
      restore: (state: Uint8Array) => void lines.splice(0, lines.length, ...textOf(state).split(',')),
      clone: () => machine([...lines]),
      fingerprint: () => lines.join(),
    });
    const [world, copy] = [clientMachine(machine()), clientMachine(machine())];
    world.apply([entry(1, 'a')]);
    copy.restore(world.snapshot());
    expect(copy.fingerprint()).toBe(world.fingerprint());
    expect(copy.apply([entry(1, 'a')])).toEqual(world.clone().apply([entry(1, 'a')]));
  });

  test('rejects a durable state machine', () => {
    const durable = Object.assign(new Ledger(), { appliedIndex: () => 0 });
    expect(() => withClients(durable)).toThrow(expect.objectContaining({ code: 'bad-option' }));
    expect(() => withClients(durable)).toThrow('starts empty');
    expect(() => withClients({} as never)).toThrow(expect.objectContaining({ code: 'bad-option' }));
  });
});

describe('a client', () => {
  test('accepts f + 1 equal replies, counting only the latest of each replica', () => {
    const result = (text: string): Reply => ({ type: 'result', view: 0, bytes: bytes(text) });
    const tally = new Tally(2);
    expect(tally.add('n1', result('lie'))).toBeNull();
    expect(tally.add('n1', result('lie'))).toBeNull();
    expect(tally.add('n2', result('true'))).toBeNull();
    expect(tally.add('n3', { type: 'refused', view: 0, reason: 'true' })).toBeNull();
    expect(tally.add('n4', result('true'))).toEqual(result('true'));
  });

  test('keeps its timestamps in flight within the range of the reply cache', async () => {
    const timestamps = new Timestamps(1_000);
    const over = new AbortController();
    const given: (number | null)[] = [];
    const all = Array.from({ length: SPAN + 1 }, () => timestamps.next(over.signal).then((each) => given.push(each)));
    await Promise.all(all.slice(0, SPAN));
    expect(given.at(-1)! - given[0]!).toBe(SPAN - 1);
    timestamps.done(given[1]!); // The oldest request is still in flight.
    await Promise.resolve();
    expect(given).toHaveLength(SPAN);
    timestamps.done(given[0]!);
    await all.at(-1);
    expect(given.at(-1)).toBe(given[0]! + SPAN);
    over.abort();
    expect(await timestamps.next(over.signal)).toBeNull();
  });

  test.each<Reply>([
    { type: 'result', view: 7, bytes: bytes('x') },
    { type: 'later', view: 0, reason: 'busy' },
    { type: 'refused', view: 2 ** 40, reason: 'not-signed' },
  ])('decodes the reply that a replica encodes: %o', (reply) => {
    const encoded = encodeReply(reply);
    expect(decodeReply(encoded)).toEqual(reply);
    for (let end = 0; end < (reply.type === 'result' ? 3 : encoded.length); end++)
      expect(() => decodeReply(encoded.subarray(0, end))).toThrow(expect.objectContaining({ name: 'DecodeError' }));
  });
});

test.each([
  { outcome: 'executed', result: bytes('x') },
  { outcome: 'forgotten' },
  { outcome: 'passed-over', last: 300 },
  { outcome: 'reused', last: 2 ** 50 },
] as const)('an outcome survives encoding and decoding: %o', (outcome) => {
  expect(decodeOutcome(encodeOutcome(outcome))).toEqual(outcome);
});
