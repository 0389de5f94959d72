/** Writes a Multi-Paxos service with large incarnations. */
import assert from 'node:assert/strict';
import { openLog, replicateOnPaxos } from './api.ts';
import { THREE, until } from './clusters-0.0.0-beta.ts';
import { addressesOf, addressOf, SEGMENT_BYTES } from './clusters-0.1.0.ts';
import { FIRST_LARGE_SLOT, LIST, restoreAt } from './clusters-0.8.0.ts';
import { optionsOf, record, removeSample } from './data-writer.ts';
import { closeAll, copyLogAndSnapshot } from './writer-steps.ts';

const NAME = 'paxos-restored';

/** n1 is restored at index 2^32 and keeps a small incarnation. n2 and n3 then join with large ones. */
export async function writeLargeIncarnations(): Promise<void> {
  const young = { ...(await optionsOf('paxos-versions', 'n1')), members: addressesOf('paxos-versions', ['n1']) };
  const source = await replicateOnPaxos({ ...LIST, ...young, create: 'if-all-empty' });
  const storage = await openLog((await optionsOf(NAME, 'n1')).dir, { segmentBytes: SEGMENT_BYTES });
  const member = { id: 'n1', address: addressOf(NAME, 'n1') };
  await restoreAt(2 ** 32, (await source.node.backup()).bytes, storage, { cluster: NAME, member });
  await source.close();

  const start = async (id: string, listed: readonly string[]) =>
    replicateOnPaxos({ ...LIST, ...(await optionsOf(NAME, id)), members: addressesOf(NAME, listed) });
  const n1 = await start('n1', ['n1']);
  const members = [n1];
  for (const id of ['n2', 'n3']) {
    await n1.members.add(id, addressOf(NAME, id));
    members.push(await start(id, THREE));
  }

  const voters = () => n1.node.status().members!.voters;
  await until(() => voters().length === 3);
  for (const [i, each] of members.entries()) await each.call.push(i);
  for (const each of members) assert.deepEqual(await each.read(({ items }) => items), [0, 1, 2]);
  assert.equal(voters().filter(({ incarnation }) => incarnation >= FIRST_LARGE_SLOT).length, 2);

  await record('large-incarnations', voters());
  await copyLogAndSnapshot(members, NAME, 'large-incarnations');
  await closeAll(members);
  for (const name of ['paxos-versions', NAME]) removeSample(name);
}
