/** One member of several services. It reads its credentials from a file at start-up and on SIGHUP. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Layout, renew, SERVICES, stop } from './every-service.ts';

const [id, folder, json] = process.argv.slice(2) as [string, string, string];
const credentials = () => JSON.parse(readFileSync(join(folder, `${id}.json`), 'utf8'));
process.on('disconnect', () => process.exit(1));

const members = await Promise.all(
  Object.entries<Layout>(JSON.parse(json)).map(([name, layout]) =>
    SERVICES[name]!.member(layout, { id, dir: join(folder, id, name), tls: credentials(), log() {} }),
  ),
);
process.on('SIGHUP', () => {
  for (const member of members) renew(member, credentials());
  process.send!('renewed');
});
process.on('SIGTERM', () => Promise.all(members.map(stop)).then(() => process.exit(0)));
await Promise.all(members.map((member) => member.call!()));
process.send!('ready');
