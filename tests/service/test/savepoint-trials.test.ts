/** Trials of commands that change an instance whose savepoint has no `changes()`, so that no digest covers it. */
import { randomUUID } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { scenario } from './scenario.ts';

class List {
  items: string[] = [];

  static fromBytes = (bytes: Uint8Array) =>
    Object.assign(new List(), { items: JSON.parse(new TextDecoder().decode(bytes)) });

  toBytes() {
    return new TextEncoder().encode(JSON.stringify(this.items));
  }

  beginSavepoint() {
    const { length } = this.items;
    return { commit() {}, rollBack: () => void (this.items.length = length) };
  }
}

/** `work` receives the number of its run, counted from 1. */
async function start(work: (state, run: number) => unknown, options: object = {}) {
  let runs = 0;
  const s = await scenario('Raft', {
    ids: ['n1'],
    types: { list: List },
    state: { list: new List(), count: 0 },
    commands: { work: (state) => void work(state, ++runs) },
    ...options,
  });
  const db = s.member('n1');
  return { ...s, call: () => s.run(db.call.work()), read: (reader) => s.run(db.read(reader)) };
}

describe('a trial', () => {
  test.each([
    ['stores a random ID in the instance', (state) => state.list.items.push(randomUUID())],
    ['changes the instance only in its first run', (state, run) => run === 1 && state.list.items.push('a')],
    ['changes the instance only in its second run', (state, run) => run === 2 && state.list.items.push('a')],
  ])('refuses a command that %s', async (_, work) => {
    const { call, read } = await start(work);
    await expect(call()).rejects.toMatchObject({ name: 'NotApplied', code: 'rejected' });
    expect(await read((state) => state.list.items)).toEqual([]);
  });

  test.each([
    ['changes the instance in the same way', (state) => state.list.items.push('a'), ['a']],
    ['reads the instance only in its first run', (state, run) => run === 1 && state.list.items.length, []],
    ['reads the instance only in its second run', (state, run) => run === 2 && state.list.items.length, []],
  ])('accepts a command that %s', async (_, work, items) => {
    const { call, read } = await start(work);
    await call();
    expect(await read((state) => state.list.items)).toEqual(items);
  });

  test('accepts a command if the instance cannot be serialized for the comparison', async () => {
    let failsAt = Number.POSITIVE_INFINITY;
    const toBytes = (list: List) => {
      if (--failsAt === 0) throw new RangeError('Array buffer allocation failed');
      return list.toBytes();
    };
    const is = (value: unknown) => value instanceof List;
    const list = { is, toBytes, fromBytes: List.fromBytes, beginSavepoint: (value: List) => value.beginSavepoint() };
    const { call, read } = await start((state, run) => [run === 1 && state.list, state.count++], { types: { list } });

    failsAt = 2;
    await call();
    expect([failsAt, await read((state) => state.count)]).toEqual([0, 1]);
  });

  test('does not serialize an instance whose savepoint has changes()', async () => {
    let serializations = 0;
    const list = {
      is: (value: unknown) => value instanceof List,
      toBytes(value: List) {
        serializations++;
        return value.toBytes();
      },
      fromBytes: List.fromBytes,
      beginSavepoint: (value: List) => ({ ...value.beginSavepoint(), changes: () => value.items }),
    };
    const { call } = await start((state) => state.list.items.push('a'), { types: { list } });

    const before = serializations;
    await call();
    expect(serializations).toBe(before);
  });
});

test('the bytes of the instance are no part of the digest that a member records', async () => {
  const { call, replica } = await start((state) => state.list.items.push('a'));
  await call();
  expect(replica('n1').runner.lastDigest).toBe(0);
});
