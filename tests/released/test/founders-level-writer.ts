/** Writes a cluster that was killed during its first start, because a member that is ready removes its `founders-level`. */
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { THREE } from './clusters-0.0.0-beta.ts';
import { addressesOf, ledgerWith, type Protocol, REPLICATE } from './clusters-0.1.0.ts';
import { copySample, folder, optionsOf, removeSample } from './data-writer.ts';
import { NAMES } from './standard-clusters.ts';
import { closeAll } from './writer-steps.ts';

/** The copy is from the first election, so the log is still at level 1. */
export async function writeFoundersLevel(protocol: Protocol, maxFormatLevel: number): Promise<void> {
  const [name, sample] = [NAMES[protocol], `${protocol}-founders-level-${maxFormatLevel}`];
  let isCopied = false;
  function log(_level: string, message: string): void {
    if (isCopied || message !== 'a leader was elected') return;
    isCopied = true;
    copySample(name, sample);
  }

  const common = { members: addressesOf(name, THREE), maxFormatLevel, timeoutMs: 60_000, log };
  const start = async (id: string) =>
    REPLICATE[protocol]({ ...ledgerWith(1), ...(await optionsOf(name, id)), ...common });
  await closeAll(await Promise.all(THREE.map(start)));
  removeSample(name);
  assert.equal(globSync('*/snapshots/founders-level.snap', { cwd: join(folder, sample) }).length, THREE.length);
}
