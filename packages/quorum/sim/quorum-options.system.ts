/** `QuorumNode` with drawn options and calls. See `options/scenario.ts`. */
import { nextUint32 } from '@dsys/core';
import { NodeClosed, NodeFailed, NotInitialized } from '@dsys/core/driver';
import { NotApplied, OutcomeUnknown } from '@dsys/core/service';
import type { OptionDraws } from '@dsys/scenario-kit/options';
import { QuorumNode } from '../src/driver/index.ts';
import type { QuorumMember } from '../src/index.ts';
import { CHANGE, CHANGE_MEMBERS, GET, LIST, MEMBER, NODE, PUT } from './option-tables.ts';
import { storeScenario } from './options/scenario.ts';
import {
  type Calls,
  type Draw,
  INITIAL_MEMBERS,
  JOINING_MEMBER,
  type Member,
  type StartContext,
} from './options/types.ts';

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const textsOf = (values: Iterable<Uint8Array>): string[] =>
  Array.from(values, (value) => new TextDecoder().decode(value));

/** Turns the expected failures of a request into the errors of the service. */
async function succeeded<R extends { outcome: string }>(request: Promise<R>): Promise<R> {
  const result = await request.catch((error) => {
    if (error instanceof NodeClosed || error instanceof NodeFailed) throw new NotApplied('closed', error.message);
    throw error.option === 'value' ? new NotApplied('too-large', error.message) : error;
  });
  if (['found', 'stored', 'listed', 'changed'].includes(result.outcome)) return result;
  if (result.outcome === 'unknown') throw new OutcomeUnknown('unavailable', JSON.stringify(result));
  throw new NotApplied('unavailable', JSON.stringify(result));
}

const callsOf = (node: QuorumNode, nodes: QuorumMember[], joining: QuorumMember, draw: Draw): Calls => ({
  async read(key, rule) {
    const options = draw('get', GET);
    if (rule === 'set') return textsOf((await succeeded(node.getSet(key).read(options))).elements);
    if (rule === 'map') return textsOf((await succeeded(node.getMap(key).read(options))).fields.values());
    if (rule !== 'counter') return textsOf((await succeeded(node.get(key, options))).values);
    const { count } = await succeeded(node.getCounter(key).read(options));
    return count === 0 ? [] : [`${count}`];
  },
  add(key, rule, value) {
    if (rule === 'counter') return succeeded(node.getCounter(key).add(1, draw('change', CHANGE)));
    if (rule === 'set') return succeeded(node.getSet(key).add(bytesOf(value), draw('change', CHANGE)));
    if (rule === 'map') return succeeded(node.getMap(key).set(value.trim(), bytesOf(value), draw('change', CHANGE)));
    return succeeded(node.put(key, bytesOf(value), draw('put', PUT)));
  },
  remove(key, rule, value) {
    if (rule === 'set') return succeeded(node.getSet(key).remove(bytesOf(value), draw('change', CHANGE)));
    if (rule === 'map') return succeeded(node.getMap(key).remove(value.trim(), draw('change', CHANGE)));
    return succeeded(node.delete(key, draw('put', PUT)));
  },
  async replace(key, value, onRead) {
    const { values, context } = await succeeded(node.get(key, draw('get', GET)));
    onRead(textsOf(values));
    const options = { ...draw('put', PUT), context };
    return succeeded(value === null ? node.delete(key, options) : node.put(key, bytesOf(value), options));
  },
  async list() {
    const keys: string[] = [];
    for (let after = null; ;) {
      const options = draw('list', LIST);
      const page = await succeeded(node.list({ ...options, after }));
      keys.push(...page.keys);
      if (page.next === null) return { prefix: options.prefix ?? '', keys };
      after = page.next;
    }
  },
  addPrefix: (prefix, config) => succeeded(node.addPrefix(prefix, config, draw('addPrefix', {}))),
  addMember: () => succeeded(node.changeMembers([...nodes, joining], draw('changeMembers', CHANGE_MEMBERS))),
  removeMember: () => succeeded(node.changeMembers(nodes, draw('changeMembers', CHANGE_MEMBERS))),
});

/** Either all members have a zone or none, so the first member's draw decides. */
function memberOf(draws: OptionDraws, id: string): QuorumMember {
  const drawn = (instance: string) => draws.draw('member', MEMBER, { instance, share: 0.3 });
  const hasZones = drawn(INITIAL_MEMBERS[0]).zone !== undefined;
  return { id, ...drawn(id), zone: hasZones ? (drawn(id).zone ?? 'north') : undefined };
}

async function startNode({ env, draws, label, replication, onFailed }: StartContext): Promise<Member> {
  const { id, transport, storage, clock } = env;
  const nodes = INITIAL_MEMBERS.map((each) => memberOf(draws, each));
  const supplied = { cluster: 'sim', id, nodes, transport, storage, clock, diskId: 1 + nextUint32(env.random) };
  const options = { ...draws.draw(label, NODE, { share: 0.25 }), ...replication, ...supplied, log: () => undefined };

  const node = await QuorumNode.restart(options).catch((error) => {
    if (!(error instanceof NotInitialized)) throw error;
    return id === JOINING_MEMBER ? QuorumNode.join(options) : QuorumNode.bootstrap(options);
  });
  node.on('failed', (error) => void onFailed(error));

  const joining = memberOf(draws, JOINING_MEMBER);
  return { node, calls: (draw) => callsOf(node, nodes, joining, draw), close: () => node.close() };
}

export const { system, options, judge, minimumActivity, runSeed } = storeScenario('quorum-options', startNode);
