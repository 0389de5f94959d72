/** Instances of a group on virtual time, whose work records its assignments. */
import type { KvNamespace } from '../../src/api/index.ts';
import {
  type Assignment,
  type DistributeError,
  type DistributeOptions,
  distribute,
} from '../../src/distribute/index.ts';
import { place } from '../../src/distribute/placement.ts';
import { virtualInstances } from '../virtual-instances.ts';

export const ITEMS = Array.from({ length: 8 }, (_, i) => `room-${i}`);
export const PREFIX = '.dsys/groups/v1/rooms/';

/** The items that are placed on an instance. */
export const shareOf = (id: string, ids: string[], items = ITEMS) =>
  [...place(items, ids)].flatMap(([item, owner]) => (owner === id ? [item] : []));

/** Work that throws at once for as long as a condition holds. */
export const failing =
  (fails: (item: string) => boolean = () => true) =>
  ({ item, stopped }: Assignment) =>
    fails(item) ? Promise.reject(new Error('password authentication failed')) : stopped;

interface JoinOptions extends Partial<DistributeOptions> {
  readonly kv?: KvNamespace;
  work?(assignment: Assignment): unknown;
}

export async function virtualGroup(storeOptions?: Parameters<typeof virtualInstances>[0]) {
  const world = await virtualInstances(storeOptions);

  async function join(id: string, { kv, work = ({ stopped }) => stopped, ...options }: JoinOptions = {}) {
    const instance = world.instance(id);
    const runs: Assignment[] = [];
    const errors: DistributeError[] = [];
    const onError = (error: unknown) => errors.push(error as DistributeError);
    const all = { id, items: ITEMS, ttlSeconds: 2, onError, ...options };
    const group = await world.finish(
      distribute(kv ?? instance.kv, 'rooms', all, (assignment) => {
        runs.push(assignment);
        return work(assignment);
      }),
    );
    return {
      ...instance,
      group,
      runs,
      errors,
      codes: () => errors.map(({ code }) => code),
      status: group.status,
      /** The items whose signals have not aborted. */
      held: () => runs.flatMap(({ item, signal }) => (signal.aborted ? [] : [item])).sort(),
    };
  }

  /** Returns the group's keys that start with a text. */
  async function keys(start = '') {
    const { entries } = await world.finish(world.store.list({ prefix: PREFIX + start }));
    return entries.map(({ key }) => key.slice(PREFIX.length));
  }

  return { ...world, join, keys };
}
