/** Builds the public object of a running node. */
import { outOfRange, wrongType } from '@dsys/codec';
import { NotApplied } from '@dsys/core/service';
import { ruleOf } from '../configuration/prefix-config.ts';
import { isSameValue } from '../records/record.ts';
import { Call } from './call.ts';
import {
  counterOf,
  mapOf,
  READ_NAMES,
  readBeforeWrite,
  readOptions,
  setOf,
  WRITE_NAMES,
  writeOptions,
} from './crdts.ts';
import type { Member } from './member.ts';
import { membersOf } from './membership.ts';
import { checkResolver } from './options.ts';
import type { QuorumStore, Resolver, StoreGetOptions, StorePutOptions } from './types.ts';

const GET_NAMES = [...READ_NAMES, 'resolve'];
const PUT_NAMES = [...WRITE_NAMES, 'context'];
const PAGE_KEYS = 1_000;
const NOT_LINEARIZABLE =
  'under another rule than linearizable, where concurrent updates would overwrite each other (use a counter, CasRegister from @dsys/paxos, or get and put if the key has one writer)';
const NEEDS_RESOLVER =
  'a function, in the options of update or of the store, because concurrent updates on different members become siblings ' +
  '(a resolver that picks one sibling still loses updates, and equal siblings count as one, so use getCounter for counters)';

/** @param checkAddress - Throws if the network cannot use an address. */
export function storeOf<V>(
  member: Member,
  defaultResolver: Resolver<V> | undefined,
  checkAddress: (address: string) => void = () => undefined,
): QuorumStore<V> {
  const { node } = member;
  const read = (call: Call, key: string, r: number | undefined) =>
    call.run('read', (signal) => node.get(key, readOptions({ r }, signal)));

  const ruleFor = (key: string) => (typeof key === 'string' ? ruleOf(node['core'].state.placement, key) : null);

  async function readResolved(call: Call, key: string, { r, resolve = defaultResolver }: StoreGetOptions<V>) {
    checkResolver(resolve);
    const { values, context } = await call.enqueue(() => read(call, key, r));
    const siblings = values.map((bytes) => call.decode<V>(bytes));
    if (siblings.length > 1 && resolve !== undefined) return { value: await resolve(siblings, key), context };
    // A repeated write can leave equal siblings, which need no resolver.
    if (values.some((bytes) => !isSameValue(bytes, values[0]!))) throw call.notApplied('conflict');
    return { value: siblings[0], context };
  }

  /** Writes a value, or deletes the key if `bytes` is null. */
  function write(call: Call, key: string, bytes: Uint8Array | null, options: StorePutOptions): Promise<void> {
    // The caller may reuse its object while the call waits.
    const copied = { ...options };
    return call.enqueue(() => sendWrite(call, key, bytes, copied));
  }

  async function sendWrite(call: Call, key: string, bytes: Uint8Array | null, options: StorePutOptions): Promise<void> {
    let { context } = options;
    // Without a context, each write would add a sibling, and a delete would be refused.
    if (context === undefined && ruleFor(key) === 'siblings') {
      ({ context } = await readBeforeWrite(options, (r) => read(call, key, r)));
    }
    await call.run('write', (signal) => {
      const all = { ...writeOptions(options, signal), ...(context !== undefined && { context }) };
      return bytes === null ? node.delete(key, all) : node.put(key, bytes, all);
    });
  }

  return {
    id: node.id,
    node,
    members: membersOf(member, checkAddress),
    get: async (key, options = {}) =>
      (await readResolved(new Call(member, 'get', key, options, GET_NAMES), key, options)).value,
    async getSiblings(key, options = {}) {
      const call = new Call(member, 'getSiblings', key, options, READ_NAMES);
      const { r } = options;
      const { values, context } = await call.enqueue(() => read(call, key, r));
      return { values: values.map((bytes) => call.decode<V>(bytes)), context };
    },
    async put(key, value, options = {}) {
      const call = new Call(member, 'put', key, options, PUT_NAMES);
      return write(call, key, encodeDefined(call, value), options);
    },
    delete: async (key, options = {}) => write(new Call(member, 'delete', key, options, PUT_NAMES), key, null, options),
    async update(key, change, options = {}) {
      const call = new Call(member, 'update', key, options, [...GET_NAMES, ...WRITE_NAMES]);
      if (typeof change !== 'function') throw wrongType('change', 'a function', change);

      const rule = ruleFor(key);
      const { resolve = defaultResolver } = options;
      if (rule === 'linearizable') throw outOfRange('key', NOT_LINEARIZABLE, key);
      // Waiting for a conflict is not enough: concurrent increments leave equal siblings, which a read reports as one.
      if (rule === 'siblings' && resolve === undefined) throw wrongType('resolve', NEEDS_RESOLVER, resolve);

      // The caller may reuse its object while the call waits.
      const copied = { ...options };
      return call.afterEarlierUpdates(async () => {
        const { value, context } = await readResolved(call, key, copied);
        const changed = await change(value);
        await write(call, key, encodeDefined(call, changed), { ...copied, context });
        return changed;
      });
    },
    getCounter: (key) => counterOf(member, key),
    getSet: (key) => setOf(member, key),
    getMap: (key) => mapOf(member, key),
    async *list(options = {}) {
      let after: string | null = null;
      do {
        const call: Call = new Call(member, 'list', options?.prefix ?? '', options, ['prefix']);
        const request = { prefix: options.prefix ?? '', after, limit: PAGE_KEYS } as const;
        const page: { keys: readonly string[]; next: string | null } = await call.runQueued('read', (signal) =>
          node.list({ ...request, signal }),
        );
        yield* page.keys;
        after = page.next;
      } while (after !== null);
    },
    async addPrefix(prefix, config, options = {}) {
      const call = new Call(member, 'addPrefix', prefix, options);
      await call.run('write', (signal) => node.addPrefix(prefix, config, { signal }));
    },
    setCredentials: (credentials) => member.setCredentials(credentials),
    on: (name, listener) => member.on(name, listener),
    health: () => member.health(),
    metricsText: () => member.metrics.text(),
    close: () => member.close(),
    [Symbol.asyncDispose]: () => member.close(),
  };
}

function encodeDefined(call: Call, value: unknown): Uint8Array {
  if (value !== undefined) return call.encode(value, 'value');
  throw new NotApplied('bad-value', 'undefined cannot be stored, because it means a missing key. Use null, or delete.');
}
