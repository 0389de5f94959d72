/** The systems for randomized simulation. */

import { systems } from '../sim/byzantine.systems.ts';
import { MINIMUM_ACTIVITY, RUN } from '../sim/cluster.ts';
import { system as bundles } from '../sim/pbft-bundles.system.ts';
import { system as clientLists } from '../sim/pbft-client-lists.system.ts';
import { system as clientRestarts } from '../sim/pbft-client-restarts.system.ts';
import { system as reconfiguration } from '../sim/pbft-reconfiguration.system.ts';
import { system as slowPrimary } from '../sim/pbft-slow-primary.system.ts';
import { system as plain } from '../sim/system.ts';
import { judge } from '../sim/workload.ts';

const [liar, seven] = [systems['pbft-liar']!.system, systems['pbft-7']!.system];

export const SYSTEMS = { plain, liar, seven, slowPrimary, clientLists, clientRestarts, reconfiguration, bundles };
export const SETTINGS = { ...RUN, judge, minimumActivity: MINIMUM_ACTIVITY };
