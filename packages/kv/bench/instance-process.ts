/** One instance of an application, for `instances.ts`: `instance-process.ts SETTINGS_JSON`. */
import { type Kv, openKv } from '@dsys/kv';
import { connectKv } from '@dsys/kv/etcd-client';
import { Etcd3 } from 'etcd3';

export type Settings =
  | { readonly client: 'embedded'; readonly id: string; readonly dir: string; readonly members: Record<string, string> }
  | { readonly client: 'connectKv' | 'etcd3'; readonly url: string };

export interface Job {
  readonly call: 'put' | 'get' | 'lock';
  readonly callers: number;
  /** Each caller makes one call, and further ones until this time has passed and `minCalls` have been made in all. */
  readonly ms: number;
  readonly minCalls?: number;
}

export interface Report extends Status {
  readonly calls: number;
  readonly elapsedMs: number;
}

/** The state of the member that an instance embeds or calls. */
export interface Status {
  readonly isLeader: boolean;
  readonly term: number;
}

type Store = Record<Job['call'], (key: string) => Promise<unknown>> & { status(): Promise<Status> };

const VALUE = Buffer.alloc(256, 7);
const KEYS = 1_000;

const storeOf = (kv: Kv, status: Store['status']): Store => ({
  put: (key) => kv.put(key, VALUE),
  get: (key) => kv.get(key),
  lock: () => kv.withLock('lock', () => {}),
  status,
});

async function open(settings: Settings): Promise<Store> {
  if (settings.client === 'embedded') {
    const { id, dir, members } = settings;
    const kv = await openKv({ name: 'bench', id, dir, members, log() {} });
    return storeOf(kv, async () => ({ isLeader: kv.leader === id, term: kv.node.status().term }));
  }
  const etcd = new Etcd3({ hosts: settings.url });
  const status = async (): Promise<Status> => {
    const { leader, header, raftTerm } = await etcd.maintenance.status();
    return { isLeader: leader === header.member_id, term: Number(raftTerm) };
  };
  if (settings.client === 'connectKv') return storeOf(await connectKv({ endpoints: [settings.url] }), status);
  return {
    put: (key) => etcd.put(key).value(VALUE).exec(),
    get: (key) => etcd.get(key).buffer(),
    lock: () => etcd.lock('lock').do(() => {}),
    status,
  };
}

const store = await open(JSON.parse(process.argv[2]!) as Settings);

async function run({ call, callers, ms, minCalls = 0 }: Job): Promise<Report> {
  const startMs = performance.now();
  let calls = 0;
  async function caller(): Promise<void> {
    do await store[call](`key/${calls++ % KEYS}`);
    while (calls < minCalls || performance.now() - startMs < ms);
  }
  await Promise.all(Array.from({ length: callers }, caller));
  return { calls, elapsedMs: performance.now() - startMs, ...(await store.status()) };
}

process.on('disconnect', () => process.exit());
process.on('message', async (job: Job) => process.send!(await run(job)));
process.send!('ready');
