/** Reconfigures `examples/services/shared-ledger/low-level` as processes over mutual TLS, while two clients keep paying. */
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ConfigurationChange, Transition } from '@dsys/pbft';
import { approveChange, SigningKey, verifyHistory } from '@dsys/pbft/keys';
import { expect } from 'vitest';
import { LedgerClient } from '../../../examples/services/shared-ledger/low-level/client.ts';
import { Cluster, until } from '../src/index.ts';
import { clusterTest } from './kv-run.ts';
import type { Told } from './pbft-replica.ts';

const PROGRAM = fileURLToPath(new URL('pbft-replica.ts', import.meta.url));
const seedOf = (n: number) => n.toString(16).padStart(64, '0');
const publicKeyOf = (n: number) => `${SigningKey.from(seedOf(n)).publicKey}`;
const INITIAL = { name: 'ledger', replicas: [1, 2, 3, 4].map((n) => ({ id: `n${n}`, publicKey: publicKeyOf(n) })) };
const NEXT_KEY_OF_N1 = 11;
/** Number of payments in flight. */
const CONCURRENCY = 8;

clusterTest(
  'four replicas replace a replica and rotate a key under load, and execute each payment once',
  async () => {
    const started = new Set<string>();
    let history: readonly Transition[] = [];
    const cluster: Cluster = await Cluster.create(['n1', 'n2', 'n3', 'n4', 'n5'], PROGRAM, (place) => {
      // One of the five is always down, and the attempts to reach it would keep the proxy busy.
      const peers = cluster.direct;
      const { id, folder, listen, clients: door, cert, key, ca } = place;
      const told: Told = {
        ...{
          id,
          cluster: INITIAL,
          peers,
          listen,
          door,
          data: folder,
          signingKey: `${folder}.key`,
          tls: { cert, key, ca },
        },
        clients: { alice: publicKeyOf(9), bob: publicKeyOf(10) },
        how: started.has(id) ? 'restart' : id === 'n5' ? 'join' : 'bootstrap',
        // A higher incarnation of the transport alone must not keep a replacement from voting.
        ...(id === 'n5' && { history, incarnation: 2 }),
        ...(id === 'n1' && !started.has(id) && { nextSigningKey: `${folder}.next.key` }),
        lies: false,
      };
      started.add(id);
      return { args: [JSON.stringify(told)] };
    });
    const doors = Object.fromEntries(Object.entries(cluster.clients).map(([id, at]) => [id, `wss://${at}`]));
    const clients = ['alice', 'bob'].map((name, i) => {
      const { ca } = cluster.credentials;
      return new LedgerClient({ cluster: INITIAL, name, signingKey: seedOf(9 + i), doors, ca, tryMs: 600_000 });
    }) as [LedgerClient, LedgerClient];
    const [alice, bob] = clients;
    const writeKey = async (id: string, suffix: string, n: number) => {
      const folder = cluster.processes.dirOf(id);
      await mkdir(dirname(folder), { recursive: true });
      await writeFile(folder + suffix, seedOf(n), { mode: 0o600 });
    };
    async function reconfigure(change: ConfigurationChange, signers: readonly number[]): Promise<void> {
      const current = verifyHistory(INITIAL, history);
      const approvals = signers.map((n) => approveChange(current, change, SigningKey.from(seedOf(n))));
      expect(await bob.client.reconfigure(approvals)).toEqual({ outcome: 'reconfigured', epoch: current.epoch + 1 });
      history = bob.client.history();
    }

    let [rounds, isOver] = [0, false];
    /** Each round's balances are consecutive only if each of its payments, and each earlier one, was executed once. */
    async function load(): Promise<void> {
      for (; !isOver; rounds++)
        for (const [from, to, first] of [
          [alice, 'bob', 100],
          [bob, 'alice', 100 + CONCURRENCY],
        ] as const) {
          const answers = await Promise.all(Array.from({ length: CONCURRENCY }, () => from.ask({ pay: 1, to })));
          expect(answers).toEqual(expect.arrayContaining(answers.map((_, i) => ({ balance: first - 1 - i }))));
        }
    }

    try {
      for (const n of [1, 2, 3, 4, 5]) await writeKey(`n${n}`, '.key', n);
      await writeKey('n1', '.next.key', NEXT_KEY_OF_N1);
      await Promise.all(['n1', 'n2', 'n3', 'n4'].map((id) => cluster.start(id)));
      const loading = load();
      const progress = () => {
        const target = rounds + 2;
        return Promise.race([loading, until('two more rounds of payments', () => rounds >= target)]);
      };
      await progress();

      await cluster.processes.kill('n4');
      await reconfigure({ replaceReplica: { id: 'n4', newId: 'n5', publicKey: publicKeyOf(5) } }, [1, 2, 3]);
      await cluster.start('n5');
      await progress();

      await reconfigure({ replaceReplica: { id: 'n1', publicKey: publicKeyOf(NEXT_KEY_OF_N1) } }, [2, 3, 5]);
      await progress();

      // A quorum now needs both the new replica and the new key, also after a restart without the old key.
      await cluster.processes.kill('n3');
      await progress();
      await cluster.processes.kill('n1');
      await writeKey('n1', '.key', NEXT_KEY_OF_N1);
      await cluster.start('n1');
      await progress();

      isOver = true;
      await loading;
      for (const client of clients) expect(await client.ask({ balance: true })).toEqual({ balance: 100 });
      expect(alice.client.configuration().ids).toEqual(['n1', 'n2', 'n3', 'n5']);
    } catch (error) {
      throw new Error(`${String(error)}\n${cluster.processes.logTails()}`, { cause: error });
    } finally {
      isOver = true;
      for (const client of clients) await client.close();
      await cluster.close();
    }
  },
  600_000,
);
