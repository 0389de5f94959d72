/** Four replicas of `examples/services/shared-ledger/low-level` in real processes, and two clients that pay each other. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { SigningKey } from '@dsys/pbft/keys';
import { expect } from 'vitest';
import { LedgerClient } from '../../../examples/services/shared-ledger/low-level/client.ts';
import { Cluster } from '../src/index.ts';
import type { Told } from './pbft-replica.ts';

const PROGRAM = fileURLToPath(new URL('pbft-replica.ts', import.meta.url));
const ids = ['n1', 'n2', 'n3', 'n4'];
/** The initial balance of each account. */
const FIRST = 100;
const seedOf = (n: number) => n.toString(16).padStart(64, '0');

/**
 * Runs four replicas, one of which may be Byzantine. `pays` resolves once the given number of payments in each
 * direction were executed exactly once. `wipe` kills a replica and deletes its log. Its later starts get `settings`.
 */
export async function withLedger(
  liar: string | null,
  run: (
    cluster: Cluster,
    pays: (times: number) => Promise<void>,
    wipe: (id: string, settings: Partial<Told>) => Promise<void>,
  ) => Promise<void>,
): Promise<void> {
  const publicKeyOf = (n: number) => `${SigningKey.from(seedOf(n)).publicKey}`;
  const of = { name: 'ledger', replicas: ids.map((id, i) => ({ id, publicKey: publicKeyOf(i + 1) })) };
  const begun = new Set<string>();
  const settingsAfterWipe = new Map<string, Partial<Told>>();
  const cluster = await Cluster.create(ids, PROGRAM, ({ id, folder, listen, clients, cert, key, ca }, peers) => {
    const signingKey = `${folder}.key`;
    const told: Told = {
      ...{ id, cluster: of, peers, listen, signingKey, data: folder, door: clients },
      clients: { alice: publicKeyOf(9), bob: publicKeyOf(10) },
      tls: { cert, key, ca },
      how: begun.has(id) ? 'restart' : 'bootstrap',
      lies: id === liar,
      ...settingsAfterWipe.get(id),
    };
    begun.add(id);
    return { args: [JSON.stringify(told)] };
  });
  const doors = Object.fromEntries(Object.entries(cluster.clients).map(([id, at]) => [id, `wss://${at}`]));
  const { ca } = cluster.credentials;
  const [alice, bob] = ['alice', 'bob'].map((name, i) => {
    return new LedgerClient({ cluster: of, name, signingKey: seedOf(9 + i), doors, ca, tryMs: 600_000 });
  }) as [LedgerClient, LedgerClient];
  try {
    for (const [i, id] of ids.entries()) {
      const folder = cluster.processes.dirOf(id);
      await mkdir(join(folder, '..'), { recursive: true });
      await writeFile(`${folder}.key`, seedOf(i + 1), { mode: 0o600 });
    }
    await Promise.all(ids.map((id) => cluster.start(id)));
    /** Distinct balances and a correct final balance show that each payment was executed once. */
    const pay = async (from: LedgerClient, to: string, times: number, first: number) => {
      const answers = await Promise.all(Array.from({ length: times }, () => from.ask({ pay: 1, to })));
      const balances = answers.map((answer) => ('balance' in answer ? answer.balance : answer.refused));
      expect(balances.sort()).toEqual(Array.from({ length: times }, (_, i) => first - 1 - i).sort());
    };
    const pays = async (times: number) => {
      await pay(alice, 'bob', times, FIRST);
      await pay(bob, 'alice', times, FIRST + times);
    };
    const wipe = async (id: string, settings: Partial<Told>) => {
      await cluster.processes.wipe(id);
      begun.delete(id);
      settingsAfterWipe.set(id, settings);
    };
    await run(cluster, pays, wipe);
  } catch (error) {
    throw new Error(`${String(error)}\n${cluster.processes.logTails()}`, { cause: error });
  } finally {
    await alice.close();
    await bob.close();
    await cluster.close();
  }
}
