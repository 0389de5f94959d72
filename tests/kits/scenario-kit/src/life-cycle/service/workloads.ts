/** The guarantees of `replicate()` that the history does not show. */
import { chance } from '@dsys/core';
import type { Workload } from '../types.ts';
import type { Client, Db } from './definition.ts';

export const agreement: Workload<Db, Client> = {
  invariant: 'all members have the same state',
  cases: [],
  create: ({ violated }) => ({
    onMember: (db) => db.on('diverged', (event) => violated(`${db.id} reports ${JSON.stringify(event)}.`)),
  }),
};

const ISSUED = 'a token is issued';
const LOST_TOKEN = 'a token is issued after the backup that is later restored';
const batched = (caller: string): string => `the calls of a ${caller} share a log entry`;
const BURST_CALLS = 4;

export const tokens: Workload<Db, Client> = {
  invariant: 'this.index is unique and rises, also after a restore',
  cases: [ISSUED, LOST_TOKEN, batched('member'), batched('client')],
  share: 0.4,
  create({ violated, covered }, cluster) {
    const issued = new Set<number>();
    let highest = 0;

    async function draw(db: Db | Client, options = {}): Promise<void> {
      const earlier = highest;
      const token = await db.with(options).call.token();
      if (token <= earlier) violated(`A call that started after ${earlier} was issued returned ${token}.`);
      if (issued.has(token)) violated(`Two calls returned ${token}.`);
      covered(cluster.mayLoseWrites ? LOST_TOKEN : ISSUED);
      issued.add(token);
      highest = Math.max(highest, token);
    }

    /** The cluster's applied index, or NaN unless all members are ready. */
    const appliedIndex = (): number =>
      Math.max(...cluster.members.map((id) => cluster.member(id)?.node.status().appliedIndex ?? Number.NaN));

    async function drawBurst(db: Db | Client, options = {}): Promise<void> {
      const before = appliedIndex();
      await Promise.all(Array.from({ length: BURST_CALLS }, () => draw(db, options)));
      if (appliedIndex() - before < BURST_CALLS) covered(batched('node' in db ? 'member' : 'client'));
    }

    return {
      onClient: (client, process) =>
        process.repeat(() => (chance(process.env.random, 0.5) ? drawBurst(client) : draw(client))),
      probe: drawBurst,
    };
  },
};
