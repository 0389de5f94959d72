/** Drives the state machine directly, without Raft. */

import type { KvRequest } from '../../src/model.ts';
import { type Command, decodeResults, encodeCommand } from '../../src/store/commands.ts';
import type { Outcome } from '../../src/store/execution.ts';
import { KvMachine } from '../../src/store/machine.ts';
import { ResponseBuilder } from '../../src/store/responses.ts';
import type { Sliced } from '../../src/store/slices.ts';
import { writeSnapshot } from '../../src/store/snapshot.ts';
import { Store } from '../../src/store/store.ts';

export const bytes = (text: string) => new TextEncoder().encode(text);
export const text = (data: Uint8Array) => new TextDecoder().decode(data);
export const put = (key: string, value = '', more = {}) =>
  ({ type: 'put', key: bytes(key), value: bytes(value), ...more }) as const;
export const del = (key: string, end = '') => ({ type: 'delete', key: bytes(key), end: bytes(end) }) as const;
export const range = (key: string, end = '', more = {}) =>
  ({ type: 'range', key: bytes(key), end: bytes(end), ...more }) as const;
export const txn = (...success: KvRequest[]) => ({ type: 'txn', compare: [], success, failure: [] }) as const;

export function finish<T>(work: Sliced<T>): T {
  for (;;) {
    const { done, value } = work.next();
    if (done) return value;
  }
}

export const snapshotOf = (store: Store) => Buffer.concat([...writeSnapshot(store)]);

export class Machine {
  readonly machine: KvMachine;
  onChanged = () => {};
  private index = 0;
  private outcome: Outcome | null = null;

  /** @param isCaller - Whether this member builds the responses. */
  constructor({ leafSize = 4, isCaller = true } = {}) {
    this.machine = new KvMachine({
      awaiting: () => (isCaller ? (_, outcome) => void (this.outcome = outcome) : undefined),
      onChanged: () => this.onChanged(),
    });
    this.machine.store = new Store(leafSize);
  }

  get store() {
    return this.machine.store;
  }

  apply(command: Command, term = 1) {
    return decodeResults(this.machine.apply([{ index: ++this.index, term, bytes: encodeCommand(command) }])[0]!)[0]!;
  }

  /** Returns the response, or the reason for the refusal. */
  run(request: KvRequest, quotaBytes = 2 ** 40) {
    this.outcome = null;
    const { refusal } = this.apply({ type: 'request', tag: 1, quotaBytes, request });
    return (refusal ??
      (this.outcome && finish(new ResponseBuilder(this.store.versions, 2 ** 30).build(this.outcome)))) as never;
  }

  async restore(snapshot: Uint8Array, chunkBytes = 1_000) {
    await this.machine.restore(
      (async function* () {
        for (let at = 0; at < snapshot.length; at += chunkBytes) yield snapshot.subarray(at, at + chunkBytes);
      })(),
    );
  }
}
