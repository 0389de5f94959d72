/** One member of one shard. Its argument is JSON with the options `shards`, `shard`, `id`, `dir` and `listen`. */
import { replicateShard } from '@dsys/raft/shards';
import { bank } from './bank.ts';

const member = await replicateShard(bank, { name: 'bank', ...JSON.parse(process.argv[2]!) });
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => void member.close());
console.log('ready');
