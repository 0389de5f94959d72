/** Nodes upgrade and roll back in any order during membership changes. `npm run sim -- quorum-upgrades` */
import { below, seededRandom, split } from '@dsys/core';
import type { Monitor, System } from '@dsys/sim';
import { mockUpgrade, needsNewer } from '../src/entry-points/upgrade-testing.ts';
import { type ChangeTypes, innerOf, RINGS, withChanges } from './changes.ts';
import { type Op, storeSystem } from './cluster.ts';

export { RUN as options, SHOW as show } from './cluster.ts';

const releases = mockUpgrade({ cluster: 'sim', nodes: RINGS[0]!.map((id) => ({ id })) });
const older = withChanges(releases.older);
const newer = withChanges(releases.newer);
export const RELEASES = { older, newer };

const VERSION_2_DELIVERED = 'a message of version 2 is delivered';
const KEPT = 'a record of version 2 is written';
const BACK = 'a node is downgraded to the older release';

/** Tracks the nodes that last ran the newer release. */
const versions: Monitor<ChangeTypes, readonly string[]> = {
  name: 'versions',
  init: [],
  sometimes: [VERSION_2_DELIVERED, KEPT, BACK],
  observe(newest, event, report) {
    if (event.type !== 'stepped') return newest;
    if (event.input?.type === 'receive' && event.input.message.at.diskId !== undefined)
      report.sometimes(VERSION_2_DELIVERED);
    for (const output of event.outputs)
      if (output.type === 'persist' && output.writes.some(({ version }) => version === 2)) report.sometimes(KEPT);
    const isNew = innerOf(event.core).state.highestVersion === 2;
    if (isNew === newest.includes(event.node)) return newest;
    if (isNew) return [...newest, event.node].sort();
    report.sometimes(BACK);
    return newest.filter((id) => id !== event.node);
  },
};

const plain = storeSystem({ name: 'quorum-upgrades', moves: true });

export const system: System<ChangeTypes, Op> = {
  ...plain,
  protocol: newer,
  monitors: [...plain.monitors!, versions],
  software(id, { boot, records }) {
    // The new version is used only once all nodes have upgraded, so some runs must get that far.
    const drawn = below(split(seededRandom(1), `${id} ${boot} ${records.at(-1)?.position}`), 5);
    return drawn > 0 || needsNewer(records) ? newer : older;
  },
};
