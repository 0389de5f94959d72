/** Writes the samples of the latest release. `make.ts` runs this program in a checkout of that release. */
import { runOf, simulateService, traceOfService } from '@dsys/sim';
import { WRITERS } from './cluster-writer.ts';
import { PROTOCOLS } from './clusters-0.1.0.ts';
import { REGISTER } from './clusters-0.12.0.ts';
import { record } from './data-writer.ts';
import { writeEdgeCases, writePbftEdgeCases } from './edge-case-writer.ts';
import { writeLargeIncarnations } from './large-incarnations-writer.ts';
import { writePausedAlarm } from './paused-alarm-writer.ts';
import { writeSafetyMark } from './safety-mark-writer.ts';
import { writeSqliteSamples } from './sqlite-writer.ts';
import { KINDS } from './standard-clusters.ts';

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
