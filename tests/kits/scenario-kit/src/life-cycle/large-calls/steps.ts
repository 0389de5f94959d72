/** The operator's steps that the random episodes and the table of links share. */
import { pick } from '@dsys/core';
import { CLIENT } from '../cluster.ts';
import type { Operator } from '../operator.ts';
import type { Member } from '../types.ts';
import type { Store } from './store.ts';

export type StoreOperator = Operator<Member & Store, Store>;
export type Caller = 'leader' | 'follower' | 'client';

/** Returns a ready machine with this role, once there is a leader. */
export async function machineOf(operator: StoreOperator, role: Caller): Promise<string> {
  const ofRole = (isLeader: boolean) => operator.healthy().filter((id) => operator.isLeader(id) === isLeader);
  await operator.until('a leader', () => ofRole(true).length === 1);
  const id = role === 'client' ? CLIENT : pick(operator.random, ofRole(role === 'leader'));
  await operator.untilReady([id]);
  return id;
}

/** Runs a task on a machine's store. Resolves with null if it succeeds, and otherwise with the reason. */
export async function failureOf(
  operator: StoreOperator,
  id: string,
  task: (store: Store) => Promise<unknown>,
): Promise<string | null> {
  try {
    const result = await operator.attempt(id, async ({ handle }) => handle !== null && task(handle).then(() => true));
    return result?.value ? null : 'the process has stopped';
  } catch (error) {
    if (!operator.cluster.isExpected(error)) throw error;
    return String(error);
  }
}

export const upload = (operator: StoreOperator, id: string, bytes: number): Promise<string | null> =>
  failureOf(operator, id, (store) => store.upload(new Uint8Array(bytes)));

/** Ends the random faults. A small write and a read must then succeed on every healthy machine, without a retry. */
export async function expectSmallCalls(operator: StoreOperator, situation: string): Promise<void> {
  const ids = operator.cluster.stopped.has(CLIENT) ? operator.healthy() : [...operator.healthy(), CLIENT];
  await operator.endFaults();
  await operator.untilReady(ids);
  const probe = async (id: string): Promise<void> => {
    const failure = await failureOf(operator, id, (store) => store.put('probe', id).then(() => store.get('probe')));
    if (failure !== null) throw new Error(`A small call on ${id} failed ${situation}: ${failure}`);
  };
  await Promise.all(ids.map(probe));
}

/** Requires an upload to succeed, and also the small calls that start while it is in transit. */
export async function expectUpload(operator: StoreOperator, id: string, bytes: number): Promise<void> {
  const [failure] = await Promise.all([
    upload(operator, id, bytes),
    operator.sleep(1, 500).then(() => expectSmallCalls(operator, `during a call of ${bytes} bytes on ${id}`)),
  ]);
  if (failure !== null) throw new Error(`A call of ${bytes} bytes on ${id} failed on a healthy network: ${failure}`);
}
