/** One variant of `commands.ts`. It answers each message with the processor time per call of one round, in µs. */
import { pathToFileURL } from 'node:url';
import { DECLINED, type State, WORKLOADS } from './commands-workloads.ts';

type Service = typeof import('../src/entry-points/service.ts');
type Testing = typeof import('../src/entry-points/service-testing.ts');

/** Immer replaces the state, so it lives in a field. */
interface Root extends State {
  frozen: State;
}

interface Variant {
  fill(root: Root): void;
  command(root: Root, call: number): unknown;
  query(root: Root, call: number): unknown;
}

const ROUND_US = 400_000;
const WARMUP_US = 2_000_000;
const REPLAYED_CALLS = 200_000;
const PATIENT = { timeoutMs: 300_000 };

const [title, folder, library] = process.argv.slice(2) as [string, string, 'dsys' | 'immer'];
const { kind, sketch, state, run } = WORKLOADS[title]!;
const built = (name: string): Promise<unknown> => import(pathToFileURL(`${folder}/dist/${name}.js`).href);
const Sketch = sketch && (await import(pathToFileURL(`${folder}/../${sketch[0]}`).href))[sketch[1]];

async function plainVariant(): Promise<Variant> {
  const { original = <T>(part: T): T => part } = (await built('service')) as Partial<Service>;
  const apply = (root: Root, call: number): unknown => run(root, call, original as <T>(part: T) => T);
  return { fill: (root) => void Object.assign(root, state(Sketch)), command: apply, query: apply };
}

async function immerVariant(): Promise<Variant> {
  const { enableMapSet, freeze, original, produce } = await import('immer');
  enableMapSet();
  return {
    fill(root) {
      root.frozen = freeze(state(Sketch) as State, true);
    },
    command(root, call) {
      let result: unknown;
      root.frozen = produce(root.frozen, (draft) => {
        result = run(draft, call, original as <T>(part: T) => T);
      });
      return result;
    },
    query: (root, call) => run(root.frozen, call, (part) => part),
  };
}

const { fill, command, query } = await (library === 'immer' ? immerVariant() : plainVariant());
const { testCluster } = (await built('service-testing')) as Testing;
const cluster = await testCluster({
  members: kind === 'small' ? ['n1', 'n2', 'n3'] : ['n1'],
  state: {} as Root,
  ...(Sketch && { types: { sketch: Sketch } }),
  commands: { fill, command },
  queries: { query },
  checkIntervalMs: 0,
  nodeOptions: { snapshotAfterBytes: null, electionTimeoutMs: kind === 'small' ? 4_000 : 300 },
  log: () => undefined,
});
await cluster.member('n1').with(PATIENT).call.fill();
const db = cluster.member(cluster.member('n1').leader!).with(PATIENT);

const callers = kind === 'small' || kind === 'replay' ? 64 : 1;
let calls = 0;

function ignoreDeclined(error: Error): void {
  if (!error.message.includes(DECLINED)) throw error;
}

async function makeCalls(count: number): Promise<void> {
  const end = calls + count;
  const caller = async (): Promise<void> => {
    while (calls < end)
      await (kind === 'query' ? db.query.query(calls++) : db.call.command(calls++).catch(ignoreDeclined));
  };
  await Promise.all(Array.from({ length: callers }, caller));
}

function usSince(start: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage(start);
  return user + system;
}

async function timeCalls(): Promise<number> {
  const [start, first] = [process.cpuUsage(), calls];
  while (usSince(start) < (first === 0 ? WARMUP_US : ROUND_US)) await makeCalls(callers === 1 ? 2 : 4 * callers);
  return usSince(start) / (calls - first);
}

async function timeReplay(): Promise<number> {
  const start = process.cpuUsage();
  const restarted = await cluster.restart('n1');
  await restarted.read(() => 0, PATIENT);
  return usSince(start);
}

if (kind === 'replay') await makeCalls(REPLAYED_CALLS);
process.on('message', async () => process.send!(await (kind === 'replay' ? timeReplay() : timeCalls())));
process.on('disconnect', () => process.exit());
process.send!(0);
