import { readFileSync } from 'node:fs';
import { cluster } from '@dsys/chaos';
import { openKv } from '@dsys/kv';
import { ETCD, pathOf, testWith } from '@dsys/machine-kit';
import { expect, onTestFinished, test } from 'vitest';
import { loadRoom } from '../hash-ring/rooms/room.ts';
import { run } from './example.ts';

const OUTPUT = [
  'three instances started: all 32 rooms answer',
  'a fourth joined: all 32 rooms answer',
  'each restarted in turn: all 32 rooms answer',
  'one was killed: all 32 rooms answer',
  // It is 0 unless a failover takes longer than the example waits, which depends on the machine.
  expect.stringMatching(/^messages that a running instance refused: \d+$/),
  'numbers that were used twice: 0',
  expect.stringMatching(/^acknowledged messages that were lost: 0 of \d{3,}$/),
];

test('rooms: on embedded members, a join, a rolling restart and kill -9 repeat no fenced step', async () => {
  expect(await run('hash-ring/rooms/main.ts')).toEqual(OUTPUT);
});

testWith([ETCD], 'rooms: on a real etcd, a join, a rolling restart and kill -9 repeat no fenced step', async () => {
  const system = await cluster({
    ports: ['peer'],
    nodes: {
      etcd: {
        command: ({ dir, listenPort, ports }) => [
          pathOf(ETCD),
          `--data-dir=${dir}`,
          `--listen-client-urls=http://127.0.0.1:${listenPort}`,
          `--advertise-client-urls=http://127.0.0.1:${listenPort}`,
          `--listen-peer-urls=http://127.0.0.1:${ports.peer.listenPort}`,
        ],
      },
    },
  });
  onTestFinished(() => system.close());
  expect(await run('hash-ring/rooms/main.ts', system.nodes.etcd.address)).toEqual(OUTPUT);
});

const GUARD = { key: 'owner', exists: false };

test('rooms: nested names keep separate messages when they are loaded again, and plain names keep their keys', async () => {
  const kv = await openKv();
  onTestFinished(() => kv.close());
  for (const number of [1, 2]) {
    for (const name of ['team', 'team/dev', 'team%2Fdev', 'room-7', 'café 1']) {
      expect(await (await loadRoom(kv, name, GUARD)).post(name)).toBe(number);
    }
  }
  expect(await kv.count({ prefix: 'messages/' })).toBe(10);
  for (const name of ['room-7', 'café 1']) expect(await kv.getText(`messages/${name}/000000000002`)).toBe(name);
});

test('rooms: a room is not loaded while its prefix has the keys of a nested room', async () => {
  const kv = await openKv();
  onTestFinished(() => kv.close());
  await kv.put('messages/team/dev/000000000001', 'hello');
  await expect(loadRoom(kv, 'team', GUARD)).rejects.toThrow('team/dev/000000000001 is not a numbered message');
});

test('rooms: the code that shares the rooms has at most 15 lines', () => {
  const source = readFileSync(new URL('../hash-ring/rooms/rooms.ts', import.meta.url), 'utf8');
  expect(source.trimEnd().split('\n').length).toBeLessThanOrEqual(15);
});
