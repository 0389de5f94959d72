import type { LeaseStatus } from '@dsys/kv';
import type { EtcdClient } from '@dsys/kv/etcd-client';
import type { CommandSpec } from '../../shared/command.ts';
import { EXIT } from '../../shared/exit.ts';
import { keyJson, showKey } from '../../shared/key.ts';
import { type Column, count, table } from '../../shared/table.ts';
import { type ConnectionOptions, connectionOptions, withClient } from './connection.ts';
import { hexOf, writeDocument } from './output.ts';

type Lease = LeaseStatus & { readonly lease: string };

/** etcd's API describes one lease per request. */
const CONCURRENT_REQUESTS = 128;
const KEYS_PER_ROW = 3;
const COLUMNS: readonly Column[] = [
  { title: 'lease' },
  { title: 'TTL', align: 'right' },
  { title: 'remaining', align: 'right' },
  { title: 'keys' },
];

/** `dsys kv leases`: lists the leases and their keys. */
export const leasesCommand: CommandSpec<ConnectionOptions> = {
  name: 'leases',
  summary: 'list the leases, their remaining time and their keys',
  description:
    'Lists all leases, including those of locks, registered services and keys with a TTL. The table shows the first ' +
    `${KEYS_PER_ROW} keys of each lease, and --json shows all.`,
  options: connectionOptions(),
  json: 'one JSON object per lease: kind "dsys-kv-lease"',
  examples: [['dsys kv leases', 'see when the lock of a crashed process expires']],
  run: (context, { json, ...connection }) =>
    withClient(context, connection, async (kv) => {
      const rows: string[][] = [];
      for await (const lease of leasesOf(kv)) {
        if (json) {
          await writeDocument(context, 'lease', { ...lease, keys: lease.keys.map((key) => keyJson(key)) });
        } else {
          rows.push(rowOf(lease));
        }
      }

      if (rows.length > 0) {
        await context.write(table(context, COLUMNS, rows));
      } else if (!json) {
        context.note('there are no leases');
      }
      return EXIT.ok;
    }),
};

/** It omits a lease that ends during the listing. */
async function* leasesOf({ backend }: EtcdClient): AsyncGenerator<Lease> {
  const ids = await backend.listLeases();
  for (let at = 0; at < ids.length; at += CONCURRENT_REQUESTS) {
    const batch = ids.slice(at, at + CONCURRENT_REQUESTS);
    const statuses = await Promise.all(batch.map((id) => backend.leaseStatus(id, true)));
    for (const [i, status] of statuses.entries()) if (status !== null) yield { lease: hexOf(batch[i]!), ...status };
  }
}

function rowOf({ lease, ttlSeconds, remainingSeconds, keys }: Lease): string[] {
  const shown = keys.slice(0, KEYS_PER_ROW).map((key) => showKey(key, 100));
  if (keys.length > shown.length) shown.push(`and ${count(keys.length - shown.length)} more`);
  return [lease, `${count(ttlSeconds)} s`, `${count(remainingSeconds)} s`, shown.join(', ') || '–'];
}
