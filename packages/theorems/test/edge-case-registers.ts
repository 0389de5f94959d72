/** Registers whose responses are easy to misinterpret. Each holds a number that a write increments. */
import { systemOf } from '../../../examples/testing/two-phase-commit/plain.ts';

const workload = {
  next: (_random, _client, count) => (count % 2 === 0 ? 'write' : 'read'),
  describe: (op) => ({ f: op }),
};
const plain = (name, nodes, on, more = {}) => ({
  ...{ name, nodes, on, deadline: () => null },
  begin: (id) => ({ id, version: 0 }),
  ...more,
});
/** n1 and n2 each believe that the other is the leader. The actual leader is n3. */
const hintsInACircle = systemOf(
  plain('hints-in-a-circle', ['n1', 'n2', 'n3', 'n4'], (state, happening) => {
    if (happening.type !== 'ask') return [{ ...state, version: Math.max(state.version, happening.message ?? 0) }, []];
    const { ref, op } = happening;
    if (state.id === 'n1' || state.id === 'n2')
      return [state, [{ answer: ref, with: state.id === 'n1' ? 'n2' : 'n1' }]];
    if (op === 'read') return [state, [{ answer: ref, with: state.version }]];
    const version = state.version + 1;
    return [
      { ...state, version },
      [
        { to: ['n3', 'n4'].filter((id) => id !== state.id), say: version },
        { answer: ref, with: version },
      ],
    ];
  }),
  workload,
  [],
);
/** A response that names a node is a redirect. */
export const circle = {
  ...hintsInACircle,
  workload: {
    ...hintsInACircle.workload,
    outcome: (_op, { value }) => (typeof value === 'string' ? { type: 'fail' } : { type: 'ok', value }),
  },
};

/** Nodes answer reads from a copy that is up to 20 seconds old. */
export const cached = systemOf(
  plain('cached', ['n1', 'n2'], (state, happening, now) => {
    if (happening.type === 'hear') return [{ ...state, version: happening.message }, []];
    const { ref, op } = happening;
    if (op === 'write') {
      const version = state.version + 1;
      return [
        { ...state, version },
        [
          { to: state.id === 'n1' ? 'n2' : 'n1', say: version },
          { answer: ref, with: version },
        ],
      ];
    }
    const isFresh = state.copy !== undefined && now < state.copy.until;
    const copy = isFresh ? state.copy : { version: state.version, until: now + 20_000 };
    return [{ ...state, copy }, [{ answer: ref, with: copy.version }]];
  }),
  workload,
  [],
);

/** The first response to each read reports an unknown outcome. */
export const hesitant = systemOf(
  plain('hesitant', ['n1', 'n2'], (state, happening) => {
    if (happening.type === 'hear') return [{ ...state, version: happening.message }, []];
    const { ref, op } = happening;
    if (op === 'read' && !state.isSure) return [{ ...state, isSure: true }, [{ unsure: ref }]];
    const version = state.version + (op === 'write' ? 1 : 0);
    const tell = op === 'write' ? [{ to: state.id === 'n1' ? 'n2' : 'n1', say: version }] : [];
    return [{ ...state, version, isSure: false }, [...tell, { answer: ref, with: version }]];
  }),
  workload,
  [],
);
