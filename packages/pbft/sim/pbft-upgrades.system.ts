/** Four replicas that restart as the current or the mock next release, in any order. `npm run sim -- pbft-upgrades` */
import { randomRelease } from '@dsys/scenario-kit/systems';
import type { Monitor, System } from '@dsys/sim';
import { mockUpgrade, mockUpgradeAuthenticator, needsNewer } from '../src/entry-points/upgrade-testing.ts';
import type { PbftTypes } from '../src/index.ts';
import { clusterOf, pbftSystem } from './cluster.ts';
import type { Op } from './workload.ts';

export { MINIMUM_ACTIVITY as minimumActivity, RUN as options, SHOW as show } from './cluster.ts';
export { judge } from './workload.ts';

const { older, newer } = mockUpgrade(clusterOf(4));
const plain = pbftSystem({ name: 'pbft-upgrades', protocol: () => newer });

const VERSION_2_DELIVERED = 'a message of version 2 is delivered';
const MIXED = 'a replica hears both versions from one peer';

/** Tracks which peers have sent version 2 to each replica. */
const versions: Monitor<PbftTypes, readonly string[]> = {
  name: 'versions',
  init: [],
  sometimes: [VERSION_2_DELIVERED, MIXED],
  observe(links, event, report) {
    if (event.type !== 'stepped' || event.input?.type !== 'receive') return links;
    const { from, message } = event.input;
    const link = `${from}>${event.node}`;
    const isNext = 'version' in message;
    if (isNext) report.sometimes(VERSION_2_DELIVERED);
    else if (links.includes(link)) report.sometimes(MIXED);
    return isNext && !links.includes(link) ? [...links, link].sort() : links;
  },
};

export const system: System<PbftTypes, Op> = {
  ...plain,
  monitors: [...plain.monitors!, versions],
  guard: (id) => mockUpgradeAuthenticator(plain.guard!(id)),
  software: randomRelease({ older, newer }, needsNewer),
};
