/** Writes the samples of the latest release. `make.ts` runs this program in a checkout of that release. */
import { WRITERS } from './cluster-writer.js';
import { PROTOCOLS } from './clusters-0.1.0.js';
import { writeLargeIncarnations } from './large-incarnations-writer.js';
import { writeSafetyMark } from './safety-mark-writer.js';
import { writeSqliteSamples } from './sqlite-writer.js';
import { KINDS } from './standard-clusters.js';

for (const kind of KINDS) await WRITERS[kind]();
for (const protocol of PROTOCOLS) await writeSafetyMark(protocol);
await writeLargeIncarnations();
await writeSqliteSamples();
