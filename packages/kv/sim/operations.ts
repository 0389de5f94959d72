/** The reads, writes and transactions whose history must be linearizable. */
import { below, chance, pick, type Random } from '@dsys/core';
import type { Application } from '@dsys/scenario-kit/life-cycle';
import type { KvMember } from '../src/driver/kv-member.ts';
import { KvError } from '../src/errors.ts';

const REFUSED = 'a transaction is refused after one of its puts';
const FULL = 'the quota refuses a write';

export interface Op {
  readonly how: 'get' | 'getInTxn' | 'put' | 'delete' | 'cas' | 'pair' | 'refused';
  readonly key: string;
  readonly value: string;
  readonly expected: string | null;
}

function next(random: Random, client: number, count: number): Op {
  const how = pick(random, ['get', 'get', 'getInTxn', 'put', 'put', 'delete', 'cas', 'pair', 'refused'] as const);
  const expected = chance(random, 0.5) ? null : `${client}.${count - 1 - below(random, 2)}`;
  return { how, key: pick(random, ['a', 'b']), value: how === 'refused' ? how : `${client}.${count}`, expected };
}

function describe({ how, key, value, expected }: Op): { f: string; key: string; value?: unknown } {
  if (how === 'get' || how === 'getInTxn') return { f: 'get', key };
  if (how === 'cas') return { f: 'cas', key, value: [expected, value] };
  return how === 'delete' ? { f: 'delete', key } : { f: 'put', key, value };
}

async function execute(kv: KvMember, { how, key, value, expected }: Op): Promise<unknown> {
  const put = { put: key, value };
  const pair = [
    { put: 'left', value },
    { put: 'right', value },
  ] as const;
  switch (how) {
    case 'get':
      return (await kv.getText(key)) ?? null;
    case 'getInTxn': {
      const { results } = await kv.txn({ do: [...pair, { get: key }] });
      return results[2]?.text() ?? null;
    }
    case 'cas':
      return kv.compareAndSet(key, expected, value);
    case 'put':
      return void (await kv.put(key, value));
    case 'delete':
      return void (await kv.delete(key));
    case 'pair':
      return void (await kv.txn({ do: [pair[0], { do: [put] }, pair[1]] }));
    case 'refused':
      // Only the calling member needs the result of the read, but all members must notice that it fails.
      return void (await kv.txn({ do: [put, { get: key, revision: 1e9 }] }));
  }
}

export const operations: Application<KvMember, never, Op>['operations'] = {
  cases: [REFUSED, FULL],
  next,
  describe,
  run: (kv, op, covered) =>
    execute(kv, op).catch((error: unknown) => {
      if (error instanceof KvError) covered(error.code === 'quota-exceeded' ? FULL : REFUSED);
      throw error;
    }),
};
