/** Writes the samples of the latest release. `make.ts` runs this program in a checkout of that release. */
import { runOf, simulateService, traceOfService } from '@dsys/sim';
import { WRITERS } from './cluster-writer.ts';
import { PROTOCOLS } from './clusters-0.1.0.ts';
import { REGISTER } from './clusters-0.12.0.ts';
import { record } from './data-writer.ts';
import { writeDigests } from './digest-writer.ts';
import { writeEdgeCases, writePbftEdgeCases } from './edge-case-writer.ts';
import { writeFoundersLevel } from './founders-level-writer.ts';
import { writeLargeIncarnations } from './large-incarnations-writer.ts';
import { writePausedAlarm } from './paused-alarm-writer.ts';
import { HELD_LEVELS, HELD_PBFT_VERSIONS, RELEASED_LEVEL, RELEASED_PBFT_VERSION } from './releases.ts';
import { writeSafetyMark } from './safety-mark-writer.ts';
import { writeSqliteSamples } from './sqlite-writer.ts';
import { KINDS } from './standard-clusters.ts';
import { writeTemporal, writeTemporalShards } from './temporal-writer.ts';

// The tests run in another time zone, so they notice a sample that depends on it.
process.env['TZ'] = 'Asia/Kathmandu';

for (const kind of KINDS) await WRITERS[kind]();
for (const level of HELD_LEVELS) {
  for (const kind of ['raft', 'paxos', 'kv', 'shards'] as const) await WRITERS[kind](level);
}
for (const version of HELD_PBFT_VERSIONS) await WRITERS.pbft(version);

for (const protocol of PROTOCOLS) {
  await writeSafetyMark(protocol);
  await writePausedAlarm(protocol);
  await writeTemporal(protocol);
  for (const level of [...HELD_LEVELS, RELEASED_LEVEL]) {
    await writeEdgeCases(protocol, [level]);
    await writeDigests(protocol, level);
    await writeFoundersLevel(protocol, level);
  }
  for (const level of HELD_LEVELS) await writeEdgeCases(protocol, [level, RELEASED_LEVEL]);
}
for (const version of [...HELD_PBFT_VERSIONS, RELEASED_PBFT_VERSION]) await writePbftEdgeCases([version]);
for (const version of HELD_PBFT_VERSIONS) await writePbftEdgeCases([version, RELEASED_PBFT_VERSION]);

await writeTemporalShards();
await writeLargeIncarnations();
await writeSqliteSamples();

const run = runOf(REGISTER, await simulateService(REGISTER, { seed: 1, operations: 20, record: true }));
await record('run', { ...run, trace: await traceOfService(REGISTER, run) });
