/** Writes the samples of the latest release. `make.ts` runs this program in a checkout of that release. */
import { runOf, simulateService, traceOfService } from '@dsys/sim';
import { WRITERS } from './cluster-writer.js';
import { PROTOCOLS } from './clusters-0.1.0.js';
import { REGISTER } from './clusters-0.12.0.js';
import { record } from './data-writer.js';
import { writeEdgeCases, writePbftEdgeCases } from './edge-case-writer.js';
import { writeLargeIncarnations } from './large-incarnations-writer.js';
import { writePausedAlarm } from './paused-alarm-writer.js';
import { writeSafetyMark } from './safety-mark-writer.js';
import { writeSqliteSamples } from './sqlite-writer.js';
import { KINDS } from './standard-clusters.js';

// The tests run in another time zone, so they notice a sample that depends on it.
process.env['TZ'] = 'Asia/Kathmandu';

for (const kind of KINDS) await WRITERS[kind]();
for (const kind of ['raft', 'paxos', 'kv', 'shards'] as const) await WRITERS[kind](6);
await WRITERS.pbft(4);

for (const protocol of PROTOCOLS) {
  await writeSafetyMark(protocol);
  await writePausedAlarm(protocol);
  for (const level of [6, 7] as const) await writeEdgeCases(protocol, level);
}
for (const version of [4, 5] as const) await writePbftEdgeCases(version);

await writeLargeIncarnations();
await writeSqliteSamples();

const run = runOf(REGISTER, await simulateService(REGISTER, { seed: 1, operations: 20, record: true }));
await record('run', { ...run, trace: await traceOfService(REGISTER, run) });
