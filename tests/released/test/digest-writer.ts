/** Writes a killed cluster whose last calls only its digests can verify. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { THREE } from './clusters-0.0.0-beta.ts';
import { addressesOf, type Protocol, REPLICATE } from './clusters-0.1.0.ts';
import { everyWrite, KINDS_OF_WRITE, NO_PERIODIC_CHECK } from './clusters-0.13.0.ts';
import { copySample, optionsOf, record, removeSample } from './data-writer.ts';
import { NAMES } from './standard-clusters.ts';
import { closeAll } from './writer-steps.ts';

/** All members have reported a state check, and n2 has a snapshot. Then each kind of write succeeds once, and fails once. */
export async function writeDigests(protocol: Protocol, maxFormatLevel: number): Promise<void> {
  const [name, sample] = [NAMES[protocol], `${protocol}-digests-level-${maxFormatLevel}`];
  const common = { ...NO_PERIODIC_CHECK, members: addressesOf(name, THREE), maxFormatLevel, timeoutMs: 60_000 };
  const start = async (id: string) =>
    REPLICATE[protocol]({ ...everyWrite(), ...(await optionsOf(name, id)), ...common });
  const members = await Promise.all([start('n1'), start('n2'), start('n3')]);
  const [n1, n2] = members;

  await n1.call.write('push', 1, false);
  await n1.checkState();
  await n2.snapshot();

  for (const kind of KINDS_OF_WRITE) {
    const writing = n1.call.write(kind, 10, false);
    await (kind === 'temporal' && maxFormatLevel === 7 ? assert.rejects(writing) : writing);
    await assert.rejects(n1.call.write(kind, 20, true), /on purpose/);
  }
  // Concurrent calls share an entry, and so a digest.
  await Promise.all([2, 3, 4].map((n) => n1.call.write('push', n, false)));

  const [contents, ...others] = await Promise.all(members.map((member) => member.query.contents()));
  for (const other of others) assert.deepEqual(other, contents);

  await sleep(500); // The followers record the last digests.
  copySample(name, sample);
  await record(`${sample}/contents`, contents);
  await closeAll(members);
  removeSample(name);
}
