/** One member of the metadata service. Its environment is the same on every start. */
import { replicate, StartupFailed } from '@dsys/raft/service';
import { metadata } from './metadata.ts';

const { NODE_ID, MEMBERS = '', DATA_DIR, CLUSTER_SECRET, CLIENT_SECRET, ADD_MEMBER } = process.env;
const members = Object.fromEntries(MEMBERS.split(',').map((member) => member.trim().split('=')));

/** A restart cannot bring a removed member back, so a supervisor should not restart it after this status. */
const REMOVED_STATUS = 78;

// Stopping must also work while the node is waiting for the other members.
const stopping = new AbortController();
for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => stopping.abort());

try {
  const service = await replicate({
    ...metadata,
    name: 'metadata',
    id: NODE_ID,
    dir: DATA_DIR,
    members,
    secret: CLUSTER_SECRET,
    clientSecret: CLIENT_SECRET,
    signal: stopping.signal,
  });
  stopping.signal.addEventListener('abort', () => void service.close());
  service.on('closed', ({ reason, error }) => {
    if (reason === 'removed') process.exit(REMOVED_STATUS); // The member has logged its removal.
    if (error !== null) throw error;
  });
  if (ADD_MEMBER) await service.members.add(ADD_MEMBER, members[ADD_MEMBER]);
  console.log(`${service.id} is ready`);
} catch (error) {
  if (error instanceof StartupFailed && error.code === 'removed') {
    console.error(error.message);
    process.exit(REMOVED_STATUS);
  }
  if (!stopping.signal.aborted) throw error;
}
