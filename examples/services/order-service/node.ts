/** One member: `node.ts RELEASE ID DIRECTORY MEMBERS ADMIN_ADDRESS`. A real program would import only its own release. */
import { replicate } from '@dsys/raft/service';
import { release1 } from './release-1.ts';
import { release2 } from './release-2.ts';
import { release3 } from './release-3.ts';

const [release, id, dir = '', members = '{}', admin = ''] = process.argv.slice(2);
const options = { name: 'orders', id, dir, members: JSON.parse(members), admin, activation: 'manual' } as const;

function start() {
  if (release === '1') return replicate({ ...options, ...release1 });
  if (release === '2') return replicate({ ...options, ...release2 });
  return replicate({ ...options, ...release3 });
}

try {
  const db = await start();
  // close() hands over the leadership, and takes the snapshot that lets the next release retire code.
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => void db.close());
  console.log('ready');
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 1;
}
