import { wrongType } from '@dsys/codec';
import { NotApplied } from '@dsys/core/service';
import type { KvNamespace } from '../api/namespace.ts';
import { Instance } from './instance.ts';
import { itemsOf, settingsOf } from './settings.ts';
import type { Assignment, DistributeOptions, Group } from './types.ts';

/**
 * Shares items evenly among the instances that make this call, and runs `work` for each item that this instance owns.
 * When an instance joins or leaves, an item's next owner starts only after the previous work has returned. If an instance
 * crashes or is cut off, its items move when its lease expires, and its signals abort before that.
 *
 * It resolves once this instance has joined, and waits through outages until then.
 *
 * @param kv - An embedded store, a client from `connectKv`, or a namespace of either.
 * @param name - The group's name. Different groups are independent.
 * @param work - Loads an item's state, works until the signal aborts, saves, and returns. If it returns or throws
 * earlier, that is reported, and it is restarted after a delay that doubles from 250 ms to 30 s. After three such
 * failures in a row, another instance may take the item.
 * @throws TypeError or RangeError if an argument is invalid.
 * @throws NotApplied if the signal aborts or the store closes before the instance has joined.
 * @throws KvError if the store refuses the instance, for example because it is full.
 * @example
 * ```ts
 * import { openKv } from '@dsys/kv';
 * import { distribute } from '@dsys/kv/distribute';
 *
 * const kv = await openKv();
 * const group = await distribute(kv, 'feeds', { id: 'a', items: ['news', 'sport'] }, async ({ item, stopped }) => {
 *   const timer = setInterval(() => console.log(`polling ${item}`), 1000);
 *   await stopped;
 *   clearInterval(timer);
 * });
 * process.once('SIGTERM', () => group.close().then(() => kv.close()));
 * ```
 */
export async function distribute(
  kv: KvNamespace,
  name: string,
  options: DistributeOptions,
  work: (assignment: Assignment) => unknown,
): Promise<Group> {
  const context = kv?.recipeContext;
  if (context === undefined) throw wrongType('kv', 'the awaited result of openKv or connectKv', kv);

  const instance = new Instance(settingsOf(context, name, options, work), itemsOf(options.items), options.signal);
  try {
    await instance.start();
  } catch (error) {
    await instance.close();
    if (options.signal?.aborted) {
      throw new NotApplied('aborted', 'The call was aborted before the instance had joined.');
    }
    throw context.closing.aborted ? context.closing.reason : error;
  }

  const close = (): Promise<void> => instance.close();
  return {
    addressOf: (item) => instance.addressOf(item),
    waitForOwner: (item, call) => instance.waits.wait(item, call),
    status: () => instance.status(),
    setItems: (items) => instance.setItems(itemsOf(items)),
    close,
    [Symbol.asyncDispose]: close,
  };
}
