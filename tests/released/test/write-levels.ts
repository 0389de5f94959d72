/** Writes clusters that `maxFormatLevel` holds below level 6. Release 0.11.10 is the last that can. */
import * as api from './api.js';
import { WRITERS } from './cluster-writer.js';
import { THREE, until } from './clusters-0.0.0-beta.js';
import { addressesOf, type Ledger, PROTOCOLS, type Protocol, REPLICATE, toJson } from './clusters-0.1.0.js';
import { LEDGER_1, LEDGER_2, migrate } from './clusters-0.4.0.js';
import { copySample, optionsOf, record, removeSample } from './data-writer.js';
import { NAMES } from './standard-clusters.js';
import { closeAll } from './writer-steps.js';

for (const protocol of PROTOCOLS) for (const level of [3, 4]) await writeMigration(protocol, level);
for (const level of [1, 2, 3, 4, 5]) {
  for (const kind of ['raft', 'paxos', 'kv', 'shards'] as const) {
    console.log(kind, level);
    await WRITERS[kind]({ api, sample: `cluster-${kind}-level-${level}`, level, options: { maxFormatLevel: level } });
  }
}

/** Copies the cluster when two members run the new release, and again while n2 runs the migration that n3 has missed. */
async function writeMigration(protocol: Protocol, level: number): Promise<void> {
  const name = NAMES[protocol];
  const [deploying, migrating] = ['deploying', 'migrating'].map((stage) => `${protocol}-${stage}-level-${level}`);
  const start = async (id: string, definition: typeof LEDGER_1) =>
    REPLICATE[protocol]({
      ...definition,
      ...(await optionsOf(name, id)),
      members: addressesOf(name, THREE),
      maxFormatLevel: level,
      activation: 'manual',
      timeoutMs: 60_000,
    });
  const members = await Promise.all(THREE.map((id) => start(id, LEDGER_1)));
  await until(() => members.every((member) => member.status().formatLevel.active === level));
  for (const member of members) await member.call.deposit(1);
  const before = await members[0]!.read(toJson);

  // The real migration overwrites the copy of its dry run.
  function copyAndMigrate(old: Ledger): Ledger {
    copySample(name, migrating!);
    return migrate(old);
  }
  for (const [i, id] of THREE.entries()) {
    if (id === 'n3') copySample(name, deploying!);
    await members[i]!.close();
    members[i] = await start(id, id === 'n2' ? { ...LEDGER_2, migrate: copyAndMigrate } : LEDGER_2);
  }
  await members[2]!.close();
  await members[0]!.activate();
  await until(() => members[1]!.status().release!.active.stateVersion === 2);

  await record(`${deploying}/contents`, before);
  await record(`${migrating}/contents`, await members[0]!.read(toJson));
  await closeAll(members);
  removeSample(name);
}
