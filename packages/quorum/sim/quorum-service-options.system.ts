/** The service of `openQuorum`, with drawn options and calls. See `options/scenario.ts`. */
import type { QuorumStore } from '../src/service/types.ts';
import {
  SERVICE,
  STORE_CALL,
  STORE_GET,
  STORE_LIST,
  STORE_PUT,
  STORE_READ,
  STORE_REMOVE,
  STORE_UPDATE,
  STORE_WRITE,
} from './option-tables.ts';
import { storeScenario } from './options/scenario.ts';
import {
  type Calls,
  type Draw,
  INITIAL_MEMBERS,
  JOINING_MEMBER,
  type Member,
  type StartContext,
} from './options/types.ts';
import { startStore } from './start-store.ts';

const callsOf = (store: QuorumStore<string>, draw: Draw): Calls => ({
  async read(key, rule) {
    if (rule === 'siblings') return (await store.getSiblings(key, draw('read', STORE_READ))).values;
    if (rule === 'set') return store.getSet<string>(key).get(draw('read', STORE_READ));
    if (rule === 'map') return Object.values(await store.getMap(key).get(draw('read', STORE_READ)));
    const value = await (rule === 'counter'
      ? store.getCounter(key).get(draw('read', STORE_READ))
      : store.get(key, draw('get', STORE_GET)));
    return value === undefined || value === 0 ? [] : [`${value}`];
  },
  add(key, rule, value) {
    if (rule === 'counter') return store.getCounter(key).add(1, draw('change', STORE_WRITE));
    if (rule === 'set') return store.getSet(key).add(value, draw('change', STORE_WRITE));
    if (rule === 'map') return store.getMap(key).set(value.trim(), value, draw('change', STORE_WRITE));
    return store.put(key, value, draw('put', STORE_PUT));
  },
  remove(key, rule, value) {
    if (rule === 'set') return store.getSet(key).remove(value, draw('change', STORE_WRITE));
    if (rule === 'map') return store.getMap(key).remove(value.trim(), draw('change', STORE_WRITE));
    return store.delete(key, draw('put', STORE_PUT));
  },
  async replace(key, value, onRead) {
    if (value === null) {
      const { values, context } = await store.getSiblings(key, draw('read', STORE_READ));
      onRead(values);
      return store.delete(key, { ...draw('put', STORE_PUT), context });
    }

    const change = (resolved: string | undefined): string => {
      onRead(resolved?.split(',') ?? []);
      return value;
    };
    return store.update(key, change, { ...draw('update', STORE_UPDATE), resolve: (siblings) => siblings.join(',') });
  },
  async list() {
    const options = draw('list', STORE_LIST);
    const keys: string[] = [];
    for await (const key of store.list(options)) keys.push(key);
    return { prefix: options.prefix ?? '', keys };
  },
  addPrefix: (prefix, config) => store.addPrefix(prefix, config, draw('addPrefix', STORE_CALL)),
  addMember: () => store.members.add(JOINING_MEMBER, JOINING_MEMBER, draw('addMember', STORE_CALL)),
  async removeMember() {
    // An earlier attempt with an unknown outcome may have removed it.
    const isMember = (await store.members.list()).some(({ id }) => id === JOINING_MEMBER);
    if (isMember) await store.members.remove(JOINING_MEMBER, draw('removeMember', STORE_REMOVE));
  },
});

async function startService({ env, draws, label, replication, onFailed }: StartContext): Promise<Member> {
  const members = env.id === JOINING_MEMBER ? [...INITIAL_MEMBERS, JOINING_MEMBER] : INITIAL_MEMBERS;
  const options = { ...draws.draw(label, SERVICE, { share: 0.25 }), ...replication, log: () => undefined };
  const store = await startStore<string>(env, members, options);
  store.on('closed', ({ error }) => {
    if (error !== null) onFailed(error);
  });
  return { node: store.node, calls: (draw) => callsOf(store, draw), close: () => store.close() };
}

export const { system, options, judge, minimumActivity, runSeed } = storeScenario(
  'quorum-service-options',
  startService,
);
