/** A lease lock. The holder writes to a store, and an older holder's write must never follow a newer holder's. */
import type { Monitor, System } from '../../src/index.ts';
import { type Effect, type Plain, type PlainWords, systemOf } from './plain.ts';

const LEASE_MS = 50;
/** Time after which a writer without a response gives up. */
const PATIENCE_MS = 200;

/** The operation's ID: `5.3` is the third operation of client 5. */
type Op = string;
type Message =
  | { readonly type: 'lock' | 'busy'; readonly op: Op }
  | { readonly type: 'granted'; readonly op: Op; readonly token: number }
  | { readonly type: 'write'; readonly op: Op; readonly token: number }
  | { readonly type: 'wrote'; readonly op: Op; readonly isDone: boolean };

interface State {
  readonly id: string;
  /** At the lock, the last token issued. At the store, the highest token that has written. */
  readonly token: number;
  /** At the lock, when the lease expires. At a writer, when it gives up. */
  readonly until: number;
  readonly waits: { readonly ref: number; readonly op: Op } | null;
}

const plain = (trustsClock: boolean): Plain<State, Message, Op> => ({
  name: trustsClock ? 'lock-by-clock' : 'lock',
  nodes: ['lock', 'store', 'a', 'b'],
  begin: (id, stored) => ({ id, token: (stored as number | null) ?? 0, until: 0, waits: null }),
  deadline: ({ id, until, waits }) => ((id === 'lock' ? until > 0 : waits !== null) ? until : null),
  shown: (state, now) => ({ ...state, until: Math.max(0, state.until - now) }),
  on(state, happening, now) {
    if (happening.type === 'timeout') {
      const { waits } = state;
      return [{ ...state, until: 0, waits: null }, waits === null ? [] : [{ unsure: waits.ref }]];
    }
    if (happening.type === 'ask') {
      if (state.id === 'lock' || state.id === 'store' || state.waits !== null)
        return [state, [{ refuse: happening.ref }]];
      const { ref, op } = happening;
      return [{ ...state, waits: { ref, op }, until: now + PATIENCE_MS }, [{ to: 'lock', say: { type: 'lock', op } }]];
    }
    const { from, message } = happening;
    const { op } = message;
    const ref = state.waits?.op === op ? state.waits.ref : null;
    switch (message.type) {
      case 'lock': {
        if (state.until > now) return [state, [{ to: from, say: { type: 'busy', op } }]];
        const token = state.token + 1;
        const granted: Effect<Message> = { to: from, say: { type: 'granted', op, token } };
        return [{ ...state, token, until: now + LEASE_MS }, [{ write: token, after: [granted] }]];
      }
      case 'granted':
        if (ref === null) return [state, []];
        return [state, [{ to: 'store', say: { type: 'write', op, token: message.token } }]];
      case 'write': {
        const { token } = message;
        // The bug: the store assumes that every writer still holds its lease.
        if (!trustsClock && token < state.token)
          return [state, [{ to: from, say: { type: 'wrote', op, isDone: false } }]];
        const done: Effect<Message>[] = [
          { event: 'wrote', value: token },
          { to: from, say: { type: 'wrote', op, isDone: true } },
        ];
        return [{ ...state, token }, [{ write: token, after: done }]];
      }
      case 'wrote':
        if (ref === null) return [state, []];
        return [{ ...state, waits: null }, [message.isDone ? { answer: ref, with: null } : { refuse: ref }]];
      case 'busy':
        if (ref === null) return [state, []];
        return [{ ...state, waits: null }, [{ refuse: ref }]];
    }
  },
});

const inOrder: Monitor<PlainWords, number> = {
  name: 'no older holder writes after a newer one',
  init: 0,
  sometimes: ['somebody writes'],
  observe(newest, event, report) {
    if (event.type !== 'stepped') return newest;
    let last = newest;
    for (const output of event.outputs) {
      if (output.type !== 'event') continue;
      const token = output.event.value as number;
      if (token < last) report.broken(`Token ${token} wrote after token ${last}.`);
      report.sometimes('somebody writes');
      last = Math.max(last, token);
    }
    return last;
  },
};

const system = (trustsClock: boolean): System<PlainWords> =>
  systemOf(
    plain(trustsClock),
    { next: (_random, client, count) => `${client}.${count}`, describe: () => ({ f: 'write' }) },
    [inOrder],
  ) as System<PlainWords>;

export const lock: System<PlainWords> = system(false);
export const lockByClock: System<PlainWords> = system(true);
