/**
 * Measures the round trips of each operation in virtual time, and compares them with the table in `docs/benchmarks.md`.
 * A failure prints the figure that belongs there.
 */
import { readFileSync } from 'node:fs';
import { CasRegister } from '@dsys/paxos/driver';
import { WideArea } from '@dsys/scenario-kit/wide-area';
import { expect, test } from 'vitest';
import { connect, MEMBERS, type ServiceName, startCluster, startPbft, startQuorum } from './clusters.ts';
import { startShards } from './shards.ts';

const ROUND_TRIP_MS = 70;
const CALLS_PER_SECOND = 20;
/** The amount by which a mean may differ from the published figure. */
const TOLERANCE = 0.1;
const VALUE = new Uint8Array(100);

/** The calls of a service, by their names in the table. */
type Operations = Record<string, (i: number) => Promise<unknown>>;

async function withLeader(area: WideArea, name: ServiceName): Promise<Operations> {
  const { leader, follower } = await startCluster(area, name);
  const operations: Operations = {
    'Write on the leader': (i) => leader.put(`k${i}`, VALUE),
    'Write on a follower': (i) => follower.put(`k${i}`, VALUE),
    'Read on the leader': () => leader.get('k0'),
    'Read on a follower': () => follower.get('k0'),
  };
  if (name === 'kv') {
    operations['Lock and unlock on the leader'] = (i) => leader.db.withLock(`a${i}`, () => undefined);
    operations['Lock and unlock on a follower'] = (i) => follower.db.withLock(`b${i}`, () => undefined);
  } else {
    const client = await connect(area, 'client', [leader.id]);
    operations['Write from a client of the leader'] = (i) => client.call.put(`k${i}`, VALUE);
    operations['Read from a client of the leader'] = () => client.query.get('k0');
  }
  return operations;
}

const applied = async (call: Promise<{ outcome: string }>) => expect((await call).outcome).toBe('applied');

const SERVICES: Record<string, (area: WideArea) => Promise<Operations>> = {
  Raft: (area) => withLeader(area, 'Raft'),
  'Multi-Paxos': (area) => withLeader(area, 'Multi-Paxos'),
  kv: (area) => withLeader(area, 'kv'),
  async Shards(area) {
    const { db, keyOn } = await startShards(area);
    return {
      'Write one key': (i) => db.at(keyOn(0, i)).add(),
      'Read one key': (i) => db.at(keyOn(0, i)).get(),
      'Write on two shards': (i) => db.at(keyOn(0, i), keyOn(1, i)).add(),
      'Read on two shards': (i) => db.at(keyOn(0, i), keyOn(1, i)).get(),
    };
  },
  async CASPaxos(area) {
    const start = (id: string) => {
      const { transport, storage, clock } = area.machine(id);
      const members = MEMBERS.map((member) => ({ id: member }));
      return CasRegister.bootstrap({ cluster: 'test', members, id, transport, storage, clock });
    };
    const [node] = await Promise.all(MEMBERS.map(start));
    return {
      'Write a new key': (i) => applied(node.set(`k${i}`, VALUE)),
      'Write a key again on the same node': (i) => applied(node.set(`k${i}`, VALUE)),
      'Read that key on the same node': (i) => applied(node.get(`k${i}`)),
    };
  },
  async 'Quorum store'(area) {
    const [store] = (await startQuorum(area)).stores;
    return {
      Write: (i) => store.put(`latest/${i}`, VALUE),
      Read: (i) => store.get(`latest/${i}`),
      'Write a linearizable key': (i) => store.put(`atomic/${i}`, VALUE),
      'Read a linearizable key': (i) => store.get(`atomic/${i}`),
    };
  },
  async PBFT(area) {
    const { client } = await startPbft(area);
    return {
      'Write from a client': (i) => client.call.put(`k${i}`, VALUE),
      'Read from a client': () => client.query.get('k0'),
    };
  },
};

const page = readFileSync(new URL('../../../../docs/benchmarks.md', import.meta.url), 'utf8');
const section = page.split(/^## /m).find((text) => text.startsWith('Round trips')) ?? '';
const TABLE = Array.from(section.matchAll(/^\| (.+?) \| (.+?) \| ([\d.]+) \| ([\d.]+) \|$/gm), (cells) => ({
  service: cells[1],
  operation: cells[2],
  minimum: Number(cells[3]),
  published: Number(cells[4]),
}));

test.each(Object.keys(SERVICES))('each operation of %s takes the published number of round trips', (name) => {
  const area = new WideArea(ROUND_TRIP_MS);
  const rows = TABLE.filter(({ service }) => service!.split(', ').includes(name));
  return area.run(async () => {
    const operations = await SERVICES[name]!(area);
    expect.soft(Object.keys(operations)).toEqual(rows.map(({ operation }) => operation));
    // PBFT's signatures take real time.
    const calls = name === 'PBFT' ? 20 : 50;

    for (const [operation, call] of Object.entries(operations)) {
      await call(calls); // The first call may open a session.
      await area.sleep(1_000);
      const mean = (await area.meanMs(call, CALLS_PER_SECOND, calls)) / ROUND_TRIP_MS;
      const { minimum, published } = rows.find((row) => row.operation === operation) ?? { minimum: 0, published: mean };
      expect.soft(mean, operation).toBeGreaterThanOrEqual(Math.max(minimum, published - TOLERANCE));
      expect.soft(mean, operation).toBeLessThanOrEqual(published + TOLERANCE);
    }
  });
});
