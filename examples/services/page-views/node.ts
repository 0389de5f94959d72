/** One member or collector. Its arguments are its ID, and the deployment as JSON. */
import { COLLECTORS, startCollector } from './collector.ts';
import { connectAs, type Deployment, openIngestion, startMember } from './deployment.ts';

const id = process.argv[2]!;
const deployment: Deployment = JSON.parse(process.argv[3]!);
process.on('disconnect', () => process.exit());

if (COLLECTORS.includes(id)) {
  const db = await connectAs(deployment, id);
  startCollector(await openIngestion(deployment, id, ['router']), db);
} else {
  const member = await startMember(deployment, id);
  process.on('message', () => process.send!({ leader: member.leader }));
}
process.send!('ready');
