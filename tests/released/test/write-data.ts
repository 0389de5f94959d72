import './write-levels.js';
import * as api from './api.js';
import { WRITERS } from './cluster-writer.js';
import { KINDS } from './standard-clusters.js';

for (const kind of KINDS) await WRITERS[kind]({ api, sample: `cluster-${kind}`, level: 6 });
await import('./write-data-0.10.0.js');
