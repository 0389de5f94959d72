/** The correct and faulty builds of a sharded application. Faulty code sets `isWrong`, which correct code never does. */
import type { Handlers } from '../../../core/src/replicated/definition.ts';
import { defineSharded, shardedHandlersOf } from '../../../core/src/replicated/shards/definition.ts';
import type { DefinedSharded, KeyValues } from '../../../core/src/replicated/shards/types.ts';

interface Flags {
  isTouched: boolean;
  isWrong: boolean;
  /** Whether the migration throws on this value. */
  isInvalid: boolean;
}

const NO_FLAGS: Flags = { isTouched: false, isWrong: false, isInvalid: false };

function functionsOf<V extends Flags>(listOf: (value: V) => number[], isEdited = false) {
  return {
    commands: {
      append: (values: KeyValues<V>, elements: (number | null)[], mustThrow = false) =>
        values.map((value, i) => {
          if (elements[i] !== null) listOf(value).push(elements[i]!);
          if (mustThrow) throw new Error('the command failed');
          return [...listOf(value)];
        }),
      /** Only its first call has an effect, so that a repaired member stays correct. */
      touch([value]: KeyValues<V>) {
        if (!value.isTouched) Object.assign(value, { isTouched: true, isWrong: isEdited });
      },
      setInvalid([value]: KeyValues<V>, isInvalid: boolean) {
        value.isInvalid = isInvalid;
      },
    },
    queries: {
      read: (values: KeyValues<V>) => values.map(listOf),
      isWrong: ([value]: KeyValues<V>) => value.isWrong,
    },
  };
}

const first = (isEdited: boolean) =>
  defineSharded({
    initial: () => ({ ...NO_FLAGS, list: [] as number[] }),
    ...functionsOf<Flags & { list: number[] }>(({ list }) => list, isEdited),
  });

const second = (isEdited: boolean): DefinedSharded =>
  defineSharded({
    stateVersion: 2,
    previous: first(false),
    migrate({ list, ...flags }) {
      if (flags.isInvalid) throw new Error('the value is invalid');
      return { ...flags, isWrong: flags.isWrong || isEdited, items: list, id: `${this.now} ${this.random()}` };
    },
    initial: () => ({ ...NO_FLAGS, items: [] as number[], id: '' }),
    ...functionsOf<Flags & { items: number[] }>(({ items }) => items),
  });

export type Build = 'old' | 'edited command' | 'new' | 'edited migration';

export const BUILDS: Readonly<Record<Build, Handlers>> = {
  old: shardedHandlersOf(first(false)),
  'edited command': shardedHandlersOf(first(true)),
  new: shardedHandlersOf(second(false)),
  'edited migration': shardedHandlersOf(second(true)),
};
