/** The program of the guide's "Add shards". It reports its progress and its result as lines of JSON. */
import { type ConnectShardedOptions, connectSharded } from '@dsys/raft/shards';
import { bank } from './shard-bank.ts';

export type ImporterOptions = Readonly<Record<'from' | 'to', ConnectShardedOptions>>;

const { from, to }: ImporterOptions = JSON.parse(process.argv[2]!);
const [small, large] = [await connectSharded(bank, from), await connectSharded(bank, to)];
const report = (progress: object): void => void process.stdout.write(`${JSON.stringify(progress)}\n`);
await small.freeze();
report(await large.import(small.export(), { onProgress: report }));
await Promise.all([small.close(), large.close()]);
