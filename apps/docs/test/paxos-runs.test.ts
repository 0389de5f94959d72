/** The browser test opens the same links. */
import { casPaxosScene } from '../demos/caspaxos/scene.js';
import { multiPaxosScene } from '../demos/multi-paxos/scene.js';
import { paxosScene } from '../demos/paxos/scene.js';
import { holdRuns } from './frozen-runs.js';

holdRuns(paxosScene, new URL('paxos-runs/', import.meta.url));
holdRuns(multiPaxosScene, new URL('multi-paxos-runs/', import.meta.url));
holdRuns(casPaxosScene, new URL('caspaxos-runs/', import.meta.url));
