/**
 * The client process of the benchmark. It writes to the quorum store through one default client, and to Valkey through
 * `iovalkey`.
 *
 * Valkey replicates asynchronously, so every write is followed by a command that blocks its connection:
 *
 * - `WAIT 1 0`, until one replica has received the connection's earlier writes (https://valkey.io/commands/wait/).
 * - `WAITAOF 1 1 0`, until the primary and one replica have synced them (https://valkey.io/commands/waitaof/). The
 *   quorum store also waits for two of three disks.
 *
 * The last argument disables the timeout, so neither command returns with fewer acknowledgements.
 *
 * On Valkey 9.1, `WAITAOF` alone takes up to a second unless other connections also wait, apparently because the
 * replica replies before it syncs, and reports the sync only in its next periodic acknowledgement. A `WAIT` before the
 * `WAITAOF` avoids that delay and gives the same guarantee, so this pair is the baseline.
 */
import { connectToValkey, type ValkeyClient } from '@dsys/bench-kit/valkey';
import { openStore } from '@dsys/quorum/clients';
import { closedLoop, VALUE } from './closed-loop.ts';

/**
 * - `quorum store`: the default W of 2, on a prefix with the rule `newest`.
 * - `Valkey`: one connection per caller, which sends `SET` and the wait command in one pipeline.
 * - `Valkey, batched`: one connection. The writes of one turn of the event loop share a pipeline and its wait command.
 */
export type Contender = 'quorum store' | 'Valkey' | 'Valkey, batched';

/** The commands that follow Valkey's writes. */
export type Wait = 'WAIT' | 'WAITAOF' | 'WAIT + WAITAOF';

/** One measurement. */
export interface ClientLoad {
  readonly contender: Contender;
  /** `null` for the quorum store. */
  readonly wait: Wait | null;
  readonly callers: number;
  readonly ms: number;
}

const [nodes, valkeyPort] = process.argv.slice(2) as [nodes: string, valkeyPort: string];
const store = openStore({ nodes: JSON.parse(nodes) as Record<string, string> });
const connections: ValkeyClient[] = [];
const buffer = Buffer.from(VALUE);

async function setAndWait(connection: ValkeyClient, keys: readonly number[], wait: Wait | null): Promise<void> {
  const pipeline = connection.pipeline();
  for (const key of keys) pipeline.set(`n/${key}`, buffer);
  if (wait !== 'WAITAOF') pipeline.wait(1, 0);
  if (wait !== 'WAIT') pipeline.call('WAITAOF', 1, 1, 0);
  const results = (await pipeline.exec())!;
  for (const [error] of results) if (error !== null) throw error;
}

let group: { readonly keys: number[]; readonly done: Promise<void> } | null = null;

const WRITES: Readonly<Record<Contender, (key: number, caller: number, wait: Wait | null) => Promise<void>>> = {
  async 'quorum store'(key) {
    const { outcome, cause } = await store.put(`n/${key}`, VALUE);
    if (outcome !== 'stored') throw new Error(`a write ended with the outcome ${outcome}: ${cause}`);
  },
  Valkey: (key, caller, wait) => setAndWait(connections[caller]!, [key], wait),
  'Valkey, batched'(key, _, wait) {
    if (group === null) {
      const keys: number[] = [];
      const done = new Promise(setImmediate).then(() => {
        group = null;
        return setAndWait(connections[0]!, keys, wait);
      });
      group = { keys, done };
    }
    group.keys.push(key);
    return group.done;
  },
};

process.on('message', async ({ contender, wait, callers, ms }: ClientLoad) => {
  while (contender !== 'quorum store' && connections.length < callers)
    connections.push(await connectToValkey(Number(valkeyPort)));
  process.send!(await closedLoop(callers, ms, (key, caller) => WRITES[contender](key, caller, wait)));
});
process.on('disconnect', () => process.exit(0));
