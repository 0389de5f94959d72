/** Simulations of the agreement protocols. Loyal nodes must decide the same value. */

/** Fails when two loyal nodes decide differently. */
const alike = (traitor) => ({
  name: 'loyal nodes decide alike',
  init: null,
  sometimes: ['a loyal node decides'],
  observe(value, event, report) {
    if (event.type !== 'stepped' || event.node === traitor) return value;
    const decided = event.outputs.find((output) => output.type === 'event' && output.event.type === 'decided');
    if (decided === undefined) return value;
    report.sometimes('a loyal node decides');
    if (value !== null && value !== decided.event.value) report.broken(`${value} and ${decided.event.value}`);
    return decided.event.value;
  },
});

/**
 * One agreement instance. `optionsOf` returns a node's options, and `lie` the frame that the traitor sends instead of
 * the original.
 */
export const worldOf = (protocol, { nodes, optionsOf, traitor = null, lie = null }) => ({
  name: 'generals',
  protocol,
  nodes,
  options: (id) => ({ agreement: 'hill', nodes, ...optionsOf(id) }),
  tamper(from, said) {
    if (from !== traitor) return [said];
    return [{ ...said, bytes: protocol.encodeMessage(lie(protocol.decodeMessage(said.bytes), said.to)) }];
  },
  workload: {
    next: () => 'begin',
    describe: () => ({ f: 'begin' }),
    input: (_op, ref) => ({ type: 'begin', ref }),
    outcome: (_op, answer) => ({ type: answer.outcome === 'decided' ? 'ok' : 'fail', value: answer.value }),
  },
  monitors: [alike(traitor)],
});
