/** Adapts `replicate()`, and services that share its errors and its `members`. */
import { nextUint32 } from '@dsys/core';
import {
  defineService,
  type Members,
  NotApplied,
  OutcomeUnknown,
  type ServiceClient,
  type ServiceNode,
  type ServiceProtocol,
  startSimulated,
} from '@dsys/core/service';
import { DEFAULT_TIMEOUT_MS, networkOver, startClient } from '@dsys/core/service/internal';
import type { Judge } from '@dsys/sim';
import type { Member } from '../life-cycle/types.ts';
import type { Change, ChangeResult, Handle, Machine, Outcome, Subject } from './types.ts';

/** Converts the result of a service's call. It rethrows any error that an outage does not explain. */
export async function outcomeOf(call: Promise<unknown>): Promise<Outcome> {
  try {
    return { type: 'ok', value: (await call) ?? null };
  } catch (error) {
    if (error instanceof OutcomeUnknown) return { type: 'info' };
    if (error instanceof NotApplied) return { type: 'fail' };
    throw error;
  }
}

/** Makes the call that a change still needs, because an earlier attempt may have taken effect. */
async function request(members: Members, { type, member: { id, address }, timeoutMs }: Change): Promise<void> {
  const options = { timeoutMs };
  const listed = (await members.list()).find((each) => each.id === id);
  if (type === 'add learner' || type === 'add voter') {
    if (listed === undefined) await members.add(id, address, { ...options, learner: type === 'add learner' });
  } else if (type === 'promote') {
    if (listed?.state !== 'voter') await members.promote(id);
  } else if (type === 'move') {
    await members.update(id, address, options);
  } else if (listed !== undefined) {
    await members.remove(id, options);
  }
}

async function change(members: Members, requested: Change): Promise<ChangeResult> {
  try {
    await request(members, requested);
    return { type: 'changed' };
  } catch (error) {
    if (!(error instanceof NotApplied || error instanceof OutcomeUnknown)) throw error;
    // The promotion of a learner that responds but cannot write stays pending, so the call times out.
    return { type: 'refused', detail: String(error) };
  }
}

/** Adds membership changes to the calls of a member, and ends its process when it closes. */
export function serviceHandle({ stop }: Machine, member: Pick<Member, 'members' | 'on'>, calls: Handle): Handle {
  member.on('closed', ({ error }) => stop(error));
  return { ...calls, change: (requested) => change(member.members, requested) };
}

const texts = defineService({
  state: new Map<string, string>(),
  commands: { put: (state, key: string, value: string) => void state.set(key, value) },
  queries: { get: (state, key: string) => state.get(key) },
});

type Texts = Pick<ServiceClient<typeof texts.commands, NonNullable<typeof texts.queries>>, 'call' | 'query'>;

const callsOf = (db: Texts): Handle => ({
  get: (key) => outcomeOf(db.query.get(key)),
  put: (key, value) => outcomeOf(db.call.put(key, value)),
});

export const replicatedTexts = (protocol: ServiceProtocol<ServiceNode>, judge: Judge): Subject => ({
  async startMember(machine) {
    const { env, cluster, isJoining, options } = machine;
    const members = isJoining ? [...cluster.founders, env.id] : cluster.founders;
    const db = await startSimulated(protocol, env, { ...texts, ...options, members });
    return serviceHandle(machine, db, callsOf(db));
  },
  async startClient({ env, cluster }) {
    const random = (): number => nextUint32(env.random);
    const members = cluster.founders.map((id) => ({ id, address: id }));
    const network = networkOver(env.transport, random());
    return callsOf(
      (await startClient({
        name: 'test',
        members,
        network,
        clock: env.clock,
        random,
        timeoutMs: DEFAULT_TIMEOUT_MS,
      })) as Texts,
    );
  },
  scaleUs: 500_000,
  steps: ['restart', 'add voter', 'promote', 'promote a broken learner', 'move', 'remove'],
  hasElections: true,
  admitsDisks: true,
  judge,
});
