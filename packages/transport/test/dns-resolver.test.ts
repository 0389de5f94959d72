import { expect, onTestFinished, test, vi } from 'vitest';
import { DnsResolver } from '../src/dns-resolver.ts';
import { sharedLookup, systemResolver } from '../src/driver/system-dns.ts';
import { ManualMachine } from './manual-harness.ts';

/** A name without a record fails after 5 s. */
function setUp(records: Record<string, { address: string; ms: number } | undefined> = {}) {
  const machine = new ManualMachine();
  const running: string[] = [];
  const resolver = new DnsResolver(machine, (host, done) => {
    const record = records[host];
    running.push(host);
    machine.after(record?.ms ?? 5_000, () => {
      running.splice(running.indexOf(host), 1);
      done(record ? null : new Error('failed'), record ? [record.address] : []);
    });
  });

  /** Looks the names up together, and returns the answers in their order of arrival. */
  function lookUp(hosts: string[], maxAgeMs?: number): string[] {
    const startMs = machine.now();
    const answers: string[] = [];
    const record = (error: Error | null, found: readonly string[]) =>
      answers.push(`${error?.message ?? found} at ${machine.now() - startMs}`);
    for (const host of hosts) resolver.lookup(host, record, maxAgeMs);
    while (machine.next !== null) machine.pass(machine.next);
    return answers;
  }
  return { machine, resolver, records, running, lookUp };
}

test('callers share the lookup of a name', () => {
  const { resolver, running, lookUp } = setUp({ a: { address: 'A', ms: 900 } });
  for (let i = 0; i < 3; i++) resolver.lookup('a', () => {});
  expect(running).toEqual(['a']);
  expect(lookUp(['a', 'a'])).toEqual(['A at 900', 'A at 900']);
});

test('two names that have failed take turns on one thread, and resolve again when they return', () => {
  const alive = { a: { address: 'A', ms: 1 }, b: { address: 'B', ms: 1 } };
  const { machine, resolver, records, running, lookUp } = setUp({ ...alive });
  lookUp(['a', 'b']);

  records.a = records.b = undefined;
  expect(lookUp(['a', 'b'], 0)).toEqual(['failed at 5000', 'failed at 5000']);
  const seen = new Set<string>();
  for (let i = 0; i < 100; i++, machine.pass(500)) {
    for (const host of ['a', 'b']) resolver.lookup(host, () => {});
    seen.add(running.join());
  }
  expect([...seen]).toEqual(['a', 'b']);

  Object.assign(records, alive);
  machine.pass(5_001);
  expect(lookUp(['a', 'b'])).toEqual(['A at 1', 'B at 2']);
});

test('a dead name delays no other name, whether that is new or has old addresses', () => {
  const { lookUp } = setUp({ a: { address: 'A', ms: 1 }, b: { address: 'B', ms: 1 } });
  expect(lookUp(['dead', 'a', 'b'])).toEqual(['A at 1', 'B at 2', 'failed at 5000']);
  expect(lookUp(['dead', 'a', 'b'], 0)).toEqual(['A at 1', 'B at 2', 'failed at 5000']);
});

test('names that die together delay another name once', () => {
  const { machine, records, lookUp } = setUp();
  for (const host of ['a', 'b', 'c']) records[host] = { address: host.toUpperCase(), ms: 1 };
  lookUp(['a', 'b', 'c']);
  machine.pass(30_000);

  records.a = records.b = undefined;
  expect(lookUp(['a', 'b', 'c'], 30_000)).toEqual(['failed at 5000', 'failed at 5000', 'C at 5001']);
  expect(lookUp(['a', 'b', 'c'], 30_000)).toEqual(['C at 1', 'failed at 5000', 'failed at 10000']);
});

test.each([
  ['waits for the lookup if it limits their age', 30_000, 'new at 800'],
  ['gets them if it accepts any age', undefined, 'old at 250'],
])('while other names delay a name with old addresses, a caller %s', (_, maxAgeMs, answer) => {
  const { machine, records, lookUp } = setUp({ a: { address: 'A', ms: 400 }, b: { address: 'B', ms: 400 } });
  records.moved = { address: 'old', ms: 400 };
  lookUp(['moved']);
  machine.pass(30_000);

  records.moved = { address: 'new', ms: 400 };
  expect(lookUp(['a', 'b', 'moved'], maxAgeMs)).toContain(answer);
});

test('a name that has failed is retried while other names are looked up continuously', () => {
  const { machine, resolver, records, lookUp } = setUp({ a: { address: 'A', ms: 300 }, b: { address: 'B', ms: 500 } });
  lookUp(['c']);
  records.c = { address: 'C', ms: 1 };

  const found: string[] = [];
  for (let i = 0; i < 10; i++, machine.pass(100)) {
    for (const host of ['a', 'b']) resolver.lookup(host, () => {});
    if (i === 0) resolver.lookup('c', (_, addresses) => found.push(...addresses));
  }
  expect(found).toEqual(['C']);
});

test('previous addresses are used while a lookup is slow, until a lookup changes them or fails', () => {
  const { records, lookUp } = setUp();
  const answerTo = (address: string | null, ms: number, maxAgeMs?: number) => {
    records.a = address === null ? undefined : { address, ms };
    return lookUp(['a'], maxAgeMs).join();
  };
  expect(answerTo('A', 900)).toBe('A at 900');
  expect(answerTo('B', 200)).toBe('B at 200');
  expect(answerTo('C', 900)).toBe('B at 250');
  expect(answerTo(null, 0)).toBe('C at 250');
  expect(answerTo('D', 900)).toBe('D at 900');
  expect(answerTo('E', 900, 250)).toBe('D at 250');
  expect(answerTo('F', 900, 249)).toBe('F at 900');
});

test('DNS is blamed for a timeout only while a caller has no addresses', () => {
  const { machine, resolver } = setUp({ a: { address: 'A', ms: 3_000 } });
  for (const expected of [expect.stringContaining('DNS lookup of a'), null]) {
    resolver.lookup('a', () => {});
    machine.pass(2_000);
    expect(resolver.delayOf('a')).toEqual(expected);
    machine.pass(1_000);
    expect(resolver.delayOf('a')).toBeNull();
  }
});

test('beyond 1,024 names, the oldest result is forgotten', () => {
  const { lookUp } = setUp({ a: { address: 'A', ms: 900 }, b: { address: 'B', ms: 900 } });
  for (const host of ['a', 'b', 'a']) lookUp([host]);
  for (let i = 0; i < 1_023; i++) lookUp([`other-${i}`]);
  expect(lookUp(['a', 'b'])).toEqual(['A at 250', 'B at 900']);
});

test('the lookup that clients use accepts no address older than 30 s', () => {
  const lookup = vi.spyOn(systemResolver, 'lookup').mockImplementation(() => undefined);
  onTestFinished(() => lookup.mockRestore());
  sharedLookup('a', {}, () => undefined);
  expect(lookup).toHaveBeenCalledWith('a', expect.any(Function), 30_000);
});
