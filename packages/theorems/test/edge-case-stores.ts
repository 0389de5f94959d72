/** Stores that are easy to misclassify. Each replicates one number on three nodes. */
import { systemOf } from '../../../examples/testing/two-phase-commit/plain.ts';

const NODES = ['n1', 'n2', 'n3'];
const othersOf = ({ id }) => NODES.filter((node) => node !== id);

/** A store whose nodes run the handler `on`, which receives the state, the input and the time. */
export const storeOf = (on) => ({
  system: systemOf(
    { name: 'odd', nodes: NODES, begin: (id) => ({ id, value: null, calls: {} }), deadline: () => null, on },
    { next: () => null, describe: (op) => op },
    [],
  ),
  write: (value) => ({ f: 'write', value }),
  read: () => ({ f: 'read' }),
});

/** Each node responds immediately with `give` applied to its local copy, and propagates writes to the others. */
export const hasty = (give = (value) => value) =>
  storeOf((state, { type, ref, op, message }) => {
    if (type === 'hear') return [{ ...state, value: Math.max(state.value, message) }, []];
    if (op.f === 'read') return [state, [{ answer: ref, with: give(state.value) }]];
    const tell = { to: othersOf(state), say: op.value };
    return [{ ...state, value: op.value }, [tell, { answer: ref, with: null }]];
  });

/**
 * Reads and writes wait for another node's reply. A read then returns the local value from when it arrived, which may
 * be stale.
 */
export const lagging = storeOf((state, { type, from, ref, op, message }) => {
  if (type === 'ask') {
    const calls = { ...state.calls, [ref]: { op, had: state.value } };
    return [{ ...state, calls }, [{ to: othersOf(state), say: { ask: ref } }]];
  }
  if ('ask' in message) return [state, [{ to: from, say: { reply: message.ask } }]];
  if ('value' in message) return [{ ...state, value: Math.max(state.value, message.value) }, []];
  const { [message.reply]: call, ...calls } = state.calls;
  if (call === undefined) return [state, []];
  const { f, value } = call.op;
  if (f === 'read') return [{ ...state, calls }, [{ answer: message.reply, with: call.had }]];
  const tell = { to: othersOf(state), say: { value } };
  return [{ ...state, calls, value }, [tell, { answer: message.reply, with: null }]];
});

const newer = (one, other) =>
  other.time > one.time || (other.time === one.time && other.value > one.value) ? other : one;

/**
 * Any node accepts a write immediately, a read needs all three replicas, and the last write wins. The clock of n3 is
 * stopped.
 */
export const losing = storeOf((state, { type, from, ref, op, message }, now) => {
  const { copy = { time: 0, value: null } } = state;
  if (type === 'ask' && op.f === 'write') {
    const next = { time: Math.max(copy.time + 1, state.id === 'n3' ? 0 : now), value: op.value };
    return [
      { ...state, copy: next },
      [
        { to: othersOf(state), say: { copy: next } },
        { answer: ref, with: null },
      ],
    ];
  }
  if (type === 'ask') {
    const calls = { ...state.calls, [ref]: [copy] };
    return [{ ...state, calls }, [{ to: othersOf(state), say: { ask: ref } }]];
  }
  if ('ask' in message) return [state, [{ to: from, say: { reply: message.ask, copy } }]];
  if (!('reply' in message)) return [{ ...state, copy: newer(copy, message.copy) }, []];
  const copies = [...state.calls[message.reply], message.copy];
  const effects = copies.length < 3 ? [] : [{ answer: message.reply, with: copies.reduce(newer).value }];
  return [{ ...state, calls: { ...state.calls, [message.reply]: copies } }, effects];
});
