/** The kinds of waiter in the table of crowds. All use the default options. */
import type { KvMember } from '@dsys/kv';
import { distribute } from '@dsys/kv/distribute';
import { openKvIn } from '@dsys/kv/testing';
import { replicateIn as replicateOnPaxos } from '@dsys/paxos/service-testing';
import { replicateIn as replicateOnRaft } from '@dsys/raft/service-testing';
import type { WideAreaMachine } from '@dsys/scenario-kit/wide-area';
import { BLOBS, connect, MEMBERS } from '../distance/clusters.ts';
import { OUTAGE_MS, type Testbed } from './testbed.ts';

/** A crowd that is waiting. */
export interface Waiting {
  /** Writes one key, on the crowd's member or client. */
  write(): Promise<unknown>;
  /** Resolves once every waiter has been served, with the number of those that have failed or lost their lease. */
  finish(): Promise<number>;
}

export interface Crowd {
  open(machine: WideAreaMachine): Promise<never>;
  gather(bed: Testbed<never>, size: number): Promise<Waiting>;
  /** Whether its waiters are calls of a client, whose windows let up to 1,000 of them go ahead of a write. */
  readonly fillsWindow?: true;
}

/** The changes of other keys that a resumed watch must not read. */
export const OTHER_CHANGES = 5_000;
/** The interval between the renewals of a lease. */
const ARRIVAL_MS = 3_333;
const log = () => undefined;

const times = <T>(count: number, each: (i: number) => T): T[] => Array.from({ length: count }, (_, i) => each(i));
const countLost = (held: readonly { signal: AbortSignal }[]) => held.filter(({ signal }) => signal.aborted).length;

/** Starts the waiters one after another, so that their periodic work is spread evenly. */
async function arrive<T>({ area }: Testbed, size: number, start: (i: number) => T): Promise<T[]> {
  const started: T[] = [];
  for (let i = 0; i < size; i++) {
    started.push(start(i));
    await area.sleep(ARRIVAL_MS / size);
  }
  return started;
}

/** Waiters that each make one call per second. */
async function callers(bed: Testbed, size: number, call: () => Promise<unknown>): Promise<Waiting['finish']> {
  let isFinished = false;
  const loops = await arrive(bed, size, async () => {
    for (; !isFinished; await bed.area.sleep(1_000)) await call();
  });

  const outcomes = Promise.allSettled(loops);
  return async () => {
    isFinished = true;
    return (await outcomes).filter(({ status }) => status === 'rejected').length;
  };
}

const onKv = (gather: (kv: KvMember, bed: Testbed, size: number) => Promise<Waiting['finish']>): Crowd => ({
  open: (machine) => openKvIn(machine, { log }),
  gather: async (bed, size) => ({ write: () => bed.holder.put('k', 'v'), finish: await gather(bed.holder, bed, size) }),
});

/** A queue behind one holder. A waiter that lost its lease would join again, and get its turn out of order. */
const queue = (acquire: (kv: KvMember) => Promise<() => Promise<void>>): Crowd =>
  onKv(async (kv, bed, size) => {
    const release = await acquire(kv);
    const order: number[] = [];
    const waiters = await arrive(bed, size, async (i) => {
      const release = await acquire(kv);
      order.push(i);
      await release();
    });

    return async () => {
      await Promise.all([release(), ...waiters]);
      return order.filter((i, turn) => i !== turn).length;
    };
  });

const onClient = (replicateIn, gather: (client, bed: Testbed, size: number) => Promise<Waiting['finish']>): Crowd => ({
  open: (machine) => replicateIn(machine, { ...BLOBS, log }),
  async gather(bed, size) {
    const { transport, ...machine } = bed.area.machine('client');
    const send = (to: string, frame: Uint8Array) => (bed.refusesClients ? 'closed' : transport.send(to, frame));
    const area = { machine: () => ({ ...machine, transport: { ...transport, send } }) };
    const client = await connect(area, 'client', MEMBERS, MEMBERS.indexOf(bed.holderId));
    return { write: () => client.call.put('other', Uint8Array.of(1)), finish: await gather(client, bed, size) };
  },
});

async function liveQueries(client, bed: Testbed, size: number): Promise<Waiting['finish']> {
  const changes = await arrive(bed, size, async () => {
    const results = client.subscribe.get('k');
    await results.next();
    return (await results.next()).value;
  });

  return async () => {
    await client.call.put('k', Uint8Array.of(7));
    return (await Promise.all(changes)).filter((value) => value?.[0] !== 7).length;
  };
}

export const KV_CROWDS: Record<string, Crowd> = {
  leases: onKv(async (kv, bed, size) => {
    const leases = await Promise.all(await arrive(bed, size, () => kv.lease()));
    return async () => countLost(leases);
  }),

  // They resume after the fault, one at a time, as the watches of a client do. Each has missed an old change.
  'resumed watches': onKv(async (kv, _bed, size) => {
    const { revision } = await kv.put('start', '');
    await Promise.all(times(size, (i) => kv.put(`quiet/${i}/key`, 'v')));
    const others = { do: times(100, (i) => ({ put: `busy/${i}`, value: 'v' })) };
    await Promise.all(times(OTHER_CHANGES / 100, () => kv.txn(others)));

    return async () => {
      let wrong = 0;
      for (let i = 0; i < size; i++) {
        for await (const { key } of kv.watch({ prefix: `quiet/${i}/`, fromRevision: revision + 1 })) {
          if (key !== `quiet/${i}/key`) wrong++;
          break;
        }
      }
      return wrong;
    };
  }),

  'reads on a member': onKv((kv, bed, size) => callers(bed, size, () => kv.get('k'))),
  'writes on a member': onKv((kv, bed, size) => callers(bed, size, () => kv.put('k', 'v'))),
};

export const RECIPE_CROWDS: Record<string, Crowd> = {
  // The candidates of an election wait in the same kind of queue.
  'lock waiters': queue(async (kv) => (await kv.lock('name')).release),
  'semaphore waiters': queue(async (kv) => (await kv.semaphore('name', 1).acquire()).release),

  registrations: onKv(async (kv, bed, size) => {
    let errors = 0;
    await Promise.all(await arrive(bed, size, (i) => kv.register('service', `${i}`, '', { onError: () => errors++ })));
    return async () => errors;
  }),

  jobs: onKv(async (kv, bed, size) => {
    const lastRunsMs = times(size, () => 0);
    const run = (i: number) => () => (lastRunsMs[i] = bed.area.now);
    await arrive(bed, size, (i) => kv.every(`job ${i}`, OUTAGE_MS, run(i), { onError: log }));

    return async () => {
      const sinceMs = bed.area.now;
      await bed.area.sleep(2 * OUTAGE_MS);
      return lastRunsMs.filter((atMs) => atMs < sinceMs).length;
    };
  }),

  'distributed items': onKv(async (kv, _bed, size) => {
    const held: { signal: AbortSignal }[] = [];
    const work = (item) =>
      new Promise((resolve) => held[held.push(item) - 1]!.signal.addEventListener('abort', resolve));
    await distribute(kv, 'group', { id: 'a', items: times(size, String), onError: log }, work);
    return async () => size - held.length + 2 * countLost(held);
  }),
};

const callsOfClient = (call: (client) => Promise<unknown>): Crowd => ({
  ...onClient(replicateOnRaft, (client, bed, size) => callers(bed, size, () => call(client))),
  fillsWindow: true,
});

export const CLIENT_CROWDS: Record<string, Crowd> = {
  'live queries on Raft': onClient(replicateOnRaft, liveQueries),
  'live queries on Multi-Paxos': onClient(replicateOnPaxos, liveQueries),
  'queries of a client': callsOfClient((client) => client.query.get('k')),
  'commands of a client': callsOfClient((client) => client.call.put('k', Uint8Array.of(1))),
};
