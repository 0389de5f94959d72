/** A member of the sharded bank. It also makes calls for HTTP clients, so its crash abandons their transactions. */
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import type { ListStep } from '@dsys/chaos';
import { connectSharded, replicateShard } from '@dsys/raft/shards';
import { bank } from './shard-bank.ts';

export type MemberRequest =
  | { readonly type: 'transact'; readonly steps: readonly ListStep[] }
  | { readonly type: 'add'; readonly id: string; readonly address: string }
  | { readonly type: 'remove'; readonly id: string }
  | { readonly type: 'locked-keys' };

const { httpPort, service, ...options } = JSON.parse(process.argv[2]!);
const nodeOptions = { heartbeatMs: 200, electionTimeoutMs: { min: 800, max: 1600 } };
const member = await replicateShard(bank, { ...service, ...options, nodeOptions });
const db = await connectSharded(bank, service);

async function handle(request: MemberRequest): Promise<unknown> {
  switch (request.type) {
    case 'transact': {
      const accounts = db.at(...request.steps.map(({ key }) => `account-${key}`));
      return request.steps.every(({ f }) => f === 'read') ? accounts.lists() : accounts.transact(request.steps);
    }
    case 'add':
      return member.members.add(request.id, request.address);
    case 'remove':
      return member.members.remove(request.id);
    case 'locked-keys':
      return member.status().shard?.lockedKeys;
  }
}

createServer(async (request, response) => {
  try {
    const result = await handle((await json(request)) as MemberRequest);
    response.end(JSON.stringify(result ?? null));
  } catch (error) {
    response.writeHead(500).end(String(error));
  }
}).listen(httpPort, '127.0.0.1');
