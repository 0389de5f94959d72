/** `frozen-v1.json` is the log of shard 1 of 3, with its results and two snapshots. It must never change. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { SHARD_COMMANDS } from '../../src/replicated/shards/commands.ts';
import type { ShardState } from '../../src/replicated/shards/state.ts';
import { shardOf } from '../../src/replicated/shards/store.ts';
import { clusterNameOf } from '../../src/shards/options.ts';
import { decodeValue, encodeValue } from '../../src/values/values.ts';
import { openShard, PlainShard } from './plain-shard.ts';

const { snapshots, log, finalState } = JSON.parse(readFileSync(new URL('frozen-v1.json', import.meta.url), 'utf8'));

test.each(snapshots)(
  'the log of format 1 replays exactly from the snapshot after $entries entries',
  ({ entries, state }) => {
    const shard = new PlainShard(decodeValue(Uint8Array.fromHex(state)) as ShardState);
    for (const { name, kind, index, call, result } of log.slice(entries)) {
      Object.assign(shard.context, { index, now: 10 * index, clusterId: 'c1' });
      expect(shard.apply(kind, Uint8Array.fromHex(call)).toHex(), name).toBe(result);
    }
    expect(encodeValue(shard.state, 'state').toHex()).toBe(finalState);
  },
);

test('the frozen log contains every shard command', () => {
  expect(log.map(({ name }) => name)).toEqual(expect.arrayContaining(Object.keys(SHARD_COMMANDS)));
});

test('the short form of a command on one key keeps its bytes, and has no effect on a locked key or a closed shard', () => {
  const shard = new PlainShard(openShard(0, 1));
  // ['append', 'a', [7]] and [[7]] in CBOR, after the first byte of every call and result.
  const [call, result] = [log[0].call.slice(0, 2), log[0].result.slice(0, 2)];
  const append = () => shard.apply('call', Uint8Array.fromHex(`${call}8366617070656e6461618107`)).toHex();
  shard.state.lockedKeys.add('a');
  expect(append()).toBe(`${result}f6`);
  shard.state.lockedKeys.clear();
  shard.state.isOpen = false;
  expect(append()).toBe(`${result}f6`);
  shard.state.isOpen = true;
  expect(append()).toBe(`${result}43818107`);
  expect(() => new PlainShard(openShard(0, 3)).call('append', 'ada', [7])).toThrow('does not own the key');
});

test('keys keep their shards, and shards their cluster names', () => {
  expect(['ada', 'cy', 'fay', '\ud800'].map((key) => shardOf(key, 3))).toEqual([2, 0, 1, 2]);
  expect(clusterNameOf('bank', 1, 3)).toBe('bank-1-of-3');
});
