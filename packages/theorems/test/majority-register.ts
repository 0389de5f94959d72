/**
 * A register on three nodes. A node that cannot reach a majority within 100 ms rejects the request, and a write without
 * a majority is rolled back.
 */
import { nothingOlder, systemOf } from '../../../examples/testing/two-phase-commit/plain.ts';

const NODES = ['n1', 'n2', 'n3'];

const plain = {
  name: 'refusing-register',
  nodes: NODES,
  begin: (id) => ({ id, version: 0, call: null, until: 0 }),
  deadline: ({ call, until }) => (call === null ? null : until),
  on(state, happening, now) {
    const { id, call, version } = state;
    const others = NODES.filter((node) => node !== id);
    if (happening.type === 'timeout') return [{ ...state, call: null }, [{ refuse: call.ref }]];
    if (happening.type === 'ask') {
      const { ref, op } = happening;
      if (call !== null) return [state, [{ refuse: ref }]];
      return [{ ...state, call: { ref, op }, until: now + 100 }, [{ to: others, say: { type: 'newest' } }]];
    }
    const { from, message } = happening;
    if (message.type === 'newest') return [state, [{ to: from, say: { type: 'have', version } }]];
    if (message.type === 'store') return [{ ...state, version: Math.max(version, message.version) }, []];
    if (call === null) return [state, []];
    // One response and the node itself form a majority.
    const newest = Math.max(version, message.version) + (call.op === 'write' ? 1 : 0);
    const effects = [
      { to: others, say: { type: 'store', version: newest } },
      { answer: call.ref, with: newest },
    ];
    return [{ ...state, version: newest, call: null }, effects];
  },
};

export const refusingRegister = systemOf(
  plain,
  { next: (_random, _client, count) => (count % 2 === 0 ? 'write' : 'read'), describe: (op) => ({ f: op }) },
  [nothingOlder],
);
