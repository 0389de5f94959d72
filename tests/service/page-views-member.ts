/** A member of `page-views.ts` in a child process. Its argument has the options as JSON, and it answers every message. */
import { replicate } from '@dsys/raft/service';
import { bytesOf, pageViews } from './page-views.ts';

const { id, dir, members } = JSON.parse(process.argv[2]!) as {
  id: string;
  dir: string;
  members: Record<string, string>;
};
process.on('disconnect', () => process.exit());
const settings = { name: 'views', checkIntervalMs: 100, timeoutMs: 300_000, log: () => undefined };
const db = await replicate({ ...pageViews, ...settings, id, dir, members });
let hasDiverged = false;
db.on('diverged', () => {
  hasDiverged = true;
});
process.on('message', async (request) => {
  if (request === 'snapshot') await db.snapshot();
  process.send!({ bytes: await db.read(bytesOf), hasDiverged });
});
process.send!('ready');
