/** A node for `tcp.extended.ts`. It prints its log lines, and runs one call per line of its standard input. */
import { createInterface } from 'node:readline';
import { openQuorum } from '../../src/entry-points/service.ts';

const [id, dir, members] = process.argv.slice(2);
const print = (line: object) => console.log(JSON.stringify(line));
const db = await openQuorum({
  name: 'shop',
  id,
  dir,
  members: JSON.parse(members!),
  secret: process.env['CLUSTER_SECRET'],
  prefixes: { 'views/': 'counter' },
  timeoutMs: 300_000,
  log: (_, message) => print({ log: message }),
  nodeOptions: { requestTimeoutMs: 20_000 },
});
db.on('closed', ({ reason }) => print({ log: `closed: ${reason}` }));
print({ log: 'serving' });

const calls = {
  put: (key: string, value: string) => db.put(key, new Set([value])),
  get: async (key: string) => [...((await db.get(key)) as Set<string>)],
  count: async (n: number) => db.getCounter('views/home').add(n),
  counted: () => db.getCounter('views/home').get(),
  localKeys: () => [...db.node.keys()].sort(),
  add: db.members.add,
  remove: db.members.remove,
};
for await (const line of createInterface({ input: process.stdin })) {
  const [name, ...args] = JSON.parse(line) as [keyof typeof calls];
  print({ result: (await (calls[name] as (...args: unknown[]) => unknown)(...args)) ?? null });
}
await db.close();
