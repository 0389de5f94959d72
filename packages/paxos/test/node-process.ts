/**
 * Runs one node as a process with TCP and file storage: `n1 FOLDER {"n1":"127.0.0.1:7001",…} VALUE`. It proposes VALUE
 * and reports the decision to its parent.
 */

import { PaxosNode } from '../src/driver/index.ts';
import { openParts } from './process-parts.ts';

const { how, ids, parts, rest } = await openParts('processes');
const node = await PaxosNode[how]({ name: 'leader', acceptors: ids, ...parts });
process.send!('proposes');
process.send!(`decided ${new TextDecoder().decode(await node.propose(new TextEncoder().encode(rest[0])))}`);
