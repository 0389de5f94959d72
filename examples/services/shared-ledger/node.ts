/**
 * Runs one organization's member. The command is the same for every start.
 *
 *     node services/shared-ledger/node.ts cluster.json n1
 */
import { replicate } from '@dsys/pbft/service';
import { accept, ledger } from './ledger.ts';

const [cluster, dir] = process.argv.slice(2) as [string, string];
const member = await replicate({ ...ledger, accept, cluster, dir });
member.on('closed', ({ error }) => process.exit(error === null ? 0 : 1));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => void member.close());
console.log(`${member.id} runs`);
