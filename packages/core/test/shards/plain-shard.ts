/** A shard's real commands and queries on one unreplicated state, for unit tests, simulation and model checking. */
import type { Context } from '../../src/replicated/command-context.ts';
import { CommandRunner } from '../../src/replicated/command-runner.ts';
import { handlersOf } from '../../src/replicated/definition.ts';
import { decodeCall, decodeCallResult, encodeCall } from '../../src/replicated/log-format.ts';
import { defineSharded, shardedHandlersOf, shardService } from '../../src/replicated/shards/definition.ts';
import { emptyShard, type ShardState } from '../../src/replicated/shards/state.ts';
import type { ShardRequest } from '../../src/shards/links.ts';
import { encodeValue } from '../../src/values/values.ts';

/** Each key holds a list. `append` adds one element to each key, or only reads the key if its element is null. */
const lists = defineSharded({
  initial: (): number[] => [],
  commands: {
    append: (values, elements: (number | null)[], mustThrow = false) =>
      values.map((list, i) => {
        if (elements[i] !== null) list.push(elements[i]!);
        if (mustThrow) throw new Error('the command failed');
        return [...list];
      }),
  },
  queries: { read: (values) => values },
});

export const HANDLERS = handlersOf(shardService(shardedHandlersOf(lists), 0, 1));

export const contextAt = (now: number) => ({
  index: 0,
  now,
  clockEpoch: 0,
  clusterId: '',
  isMigrationPending: false,
  isMigrating: false,
  release: { stateVersion: 1, commands: {} },
  random: () => 0,
});

export const openShard = (shard: number, shardCount: number): ShardState => ({
  ...emptyShard(shard, shardCount, encodeValue(lists.initial(), 'initial')),
  isOpen: true,
});

export class PlainShard {
  readonly state: ShardState;
  readonly context = contextAt(0);
  private readonly runner = new CommandRunner(HANDLERS, 2 ** 24);

  constructor(state: ShardState) {
    this.state = state;
    this.runner.state = state;
  }

  /** Runs an encoded call, and returns its encoded result. */
  apply(kind: ShardRequest['kind'], payload: Uint8Array): Uint8Array {
    if (kind === 'query') return this.runner.query(decodeCall(payload), 1);
    this.context.index++;
    return this.runner.run(decodeCall(payload), 1, this.context as unknown as Context, this.context.index);
  }

  call(name: string, ...args: unknown[]): unknown {
    return decodeCallResult(name, this.apply('call', encodeCall(name, args)));
  }

  query(name: string, ...args: unknown[]): unknown {
    return decodeCallResult(name, this.apply('query', encodeCall(name, args)));
  }
}
