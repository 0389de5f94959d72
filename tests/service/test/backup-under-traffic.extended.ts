/** Real processes take a backup while callers move money, and the restored state must be one that the callers' ledger allows. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { openBackup, recoverFromSurvivor } from '@dsys/raft';
import { restoreCluster } from '@dsys/raft/driver';
import { connect, replicate } from '@dsys/raft/service';
import { openLog } from '@dsys/wal/file';
import { expect, onTestFinished, test } from 'vitest';
import { bank, transferOf } from './transfer-bank.ts';
import { IDS } from './virtual-cluster.ts';

const ACCOUNTS = 100_000;
const CALLERS = 8;
const TIMEOUT_MS = 300_000;

test('a backup that is taken during writes has exactly the transfers up to one moment', {
  timeout: TIMEOUT_MS,
}, async () => {
  const folder = newFolder('backup-');
  const members: Record<string, string> = {};
  for (const id of IDS) members[id] = `127.0.0.1:${await freePort()}`;
  const shared = { name: 'bank', members, timeoutMs: TIMEOUT_MS };
  const processes = IDS.map((id) => {
    const options = JSON.stringify({ ...shared, id, dir: join(folder, id) });
    return fork(new URL('transfer-member.ts', import.meta.url), [options], { execArgv: ['--conditions=@dsys/source'] });
  });
  onTestFinished(() => {
    for (const child of processes) child.kill('SIGKILL');
  });
  await Promise.all(processes.map((child) => once(child, 'message')));

  const client = await connect<typeof bank>(shared);
  onTestFinished(() => client.close());
  for (let size = 0; size < ACCOUNTS; size += 5_000) await client.call.open(5_000);

  /** The number of each acknowledged transfer, by its position in the bank's history. */
  const ledger: number[] = [];
  let [started, isOver] = [0, false];
  const callers = Array.from({ length: CALLERS }, async () => {
    while (!isOver) {
      const number = started++;
      ledger[await client.call.transfer(number)] = number;
    }
  });
  await expect.poll(() => ledger.length, { timeout: TIMEOUT_MS }).toBeGreaterThan(100);

  const acknowledgedBefore = ledger.length;
  const file = join(folder, 'bank.backup');
  processes[0]!.send(file);
  const [{ appliedWhileEncoding }] = await once(processes[0]!, 'message');
  isOver = true;
  await Promise.all(callers);
  await client.close();
  for (const child of processes) child.kill('SIGKILL');

  const [dir, address] = [join(folder, 'restored'), `127.0.0.1:${await freePort()}`];
  const { records, bytes } = await openBackup(createReadStream(file));
  const member = { id: 'n1', incarnation: 1, address };
  const storage = await openLog(dir);
  await restoreCluster(storage, recoverFromSurvivor(records, { to: { cluster: 'restored' }, member }), bytes);
  await storage.close();
  await using db = await replicate({
    ...bank,
    ...shared,
    name: 'restored',
    id: 'n1',
    dir,
    members: { n1: address },
    log() {},
  });
  const { history, accounts } = await db.read((state) => state);

  expect(appliedWhileEncoding).toBeGreaterThan(0);
  expect(history.length).toBeGreaterThanOrEqual(acknowledgedBefore);
  expect(history).toEqual(ledger.slice(0, history.length));

  const cents = new Array<number>(ACCOUNTS).fill(0);
  for (const number of history) {
    const { from, to } = transferOf(number, ACCOUNTS);
    cents[from]!--;
    cents[to]!++;
  }
  expect(accounts.size).toBe(ACCOUNTS);
  expect([...accounts].filter(([id, account]) => account.cents !== cents[id])).toEqual([]);
});
