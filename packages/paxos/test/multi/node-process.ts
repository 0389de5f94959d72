/**
 * Runs one Multi-Paxos node as a process with TCP and file storage: `n1 FOLDER {"n1":"127.0.0.1:7001",…}
 * 127.0.0.1:8001`. Clients connect to the last address and append words to a list.
 */
import { listenForClients } from '@dsys/core/clients';
import { withSessions } from '@dsys/core/sessions';
import { asStateMachine, bytesOf, Diary } from '@dsys/machine-kit/diary';
import { MultiPaxosNode } from '../../src/driver/index.ts';
import { openParts } from '../process-parts.ts';

const { how, ids, parts, rest } = await openParts('words');
const diary = new Diary();
const node = await MultiPaxosNode[how]({
  cluster: 'words',
  members: ids.map((id) => ({ id })),
  ...parts,
  stateMachine: withSessions(asStateMachine(diary)),
  snapshotAfterBytes: 2_000,
});
await listenForClients({ node, listen: rest[0]!, query: () => bytesOf(diary.lines.join()) });
process.send!('ready');
