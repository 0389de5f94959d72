/** The browser test opens the same links. */
import { casPaxosScene } from '../demos/caspaxos/scene.ts';
import { multiPaxosScene } from '../demos/multi-paxos/scene.ts';
import { paxosScene } from '../demos/paxos/scene.ts';
import { holdRuns } from './frozen-runs.ts';

holdRuns(paxosScene, new URL('paxos-runs/', import.meta.url));
holdRuns(multiPaxosScene, new URL('multi-paxos-runs/', import.meta.url));
holdRuns(casPaxosScene, new URL('caspaxos-runs/', import.meta.url));
