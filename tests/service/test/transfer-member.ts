/** One member of `backup-under-traffic.extended.ts`. It writes a backup to each path that its parent sends. */
import { writeFile } from 'node:fs/promises';
import { replicate } from '@dsys/raft/service';
import { bank, Marker } from './transfer-bank.ts';

const db = await replicate({ ...bank, ...JSON.parse(process.argv[2]!), checkIntervalMs: 0, log() {} });

process.on('message', async (path: string) => {
  let applied = 0;
  const marks: number[] = [];
  db.on('applied', () => applied++);
  Marker.onEncoded = () => marks.push(applied);

  const { bytes } = await db.node.backup();
  await writeFile(path, bytes!);
  process.send!({ appliedWhileEncoding: marks[1]! - marks[0]! });
});
process.on('disconnect', () => process.exit(0));
process.send!('ready');
