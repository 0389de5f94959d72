/** Four replicas that authorize different clients. `npm run sim -- pbft-client-lists` */
import type { System } from '@dsys/sim';
import { checkCluster, type PbftEntry, type PbftTypes, pbft } from '../src/index.ts';
import { authorizes, guardWithClientList, withClientLists } from './client-lists.ts';
import { clusterOf, pbftSystem } from './cluster.ts';
import { stepMonitor } from './request-monitors.ts';
import type { Op } from './workload.ts';

export { MINIMUM_ACTIVITY as minimumActivity, RUN as options, SHOW as show } from './cluster.ts';
export { judge } from './workload.ts';

const cluster = checkCluster(clusterOf(4));

const VOUCHED = 'a replica executes a request of a client that it does not authorize';
const EXPIRED = 'a request that one replica authorizes expires';

const vouching = stepMonitor(
  cluster.ids,
  { name: 'f + 1 replicas authorize each executed request', only: ['apply', 'event'], sometimes: [VOUCHED, EXPIRED] },
  ({ node, outputs }, _, report) => {
    const isAuthorized = (client: string) => cluster.ids.filter((id) => authorizes(id, client)).length > cluster.f;
    for (const output of outputs) {
      if (output.type === 'event' && output.event.type === 'requestsExpired' && !isAuthorized(output.event.client))
        report.sometimes(EXPIRED);
      if (output.type !== 'apply') continue;
      for (const { client } of output.entries as readonly PbftEntry[])
        if (!isAuthorized(client)) report.broken(`${node} executes a request of ${client}.`);
        else if (!authorizes(node, client)) report.sometimes(VOUCHED);
    }
  },
);

const plain = pbftSystem({
  name: 'pbft-client-lists',
  protocol: (of) => withClientLists(pbft(of)),
  monitors: [vouching],
});

export const system: System<PbftTypes, Op> = {
  ...plain,
  guard: (id) => guardWithClientList(cluster, id, plain.guard!(id)),
};
