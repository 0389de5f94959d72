/** The browser test opens the same links. */
import { raftScene } from '../demos/raft/scene.ts';
import { holdRuns } from './frozen-runs.ts';

holdRuns(raftScene, new URL('raft-runs/', import.meta.url));
