/** The simulated CASPaxos system: one register on three nodes, which clients increment. */
import { type CasTypes, casPaxos, encodeRequest } from '@dsys/paxos';
import type { Monitor, System } from '@dsys/sim';
import { textOf } from '../paxos/labels.ts';

const NODES = ['n1', 'n2', 'n3'];
export const KEY = 'counter';

const ADD_ONE = encodeRequest({ key: KEY, change: 'add', argument: new TextEncoder().encode('1') });

/** An empty register counts as 0. */
export const numberIn = (value: Uint8Array | null): number => (value === null ? 0 : Number(textOf(value)));

interface Sums {
  /** The answers so far. */
  readonly heard: readonly number[];
  readonly askedCount: number;
  /** For each request, by `node/ref`: the highest answer before it was made. */
  readonly floors: Readonly<Record<string, number>>;
}

/** Each answer is new, above all answers before its request, and no higher than the number of requests. */
const eachCountsOnce: Monitor<CasTypes, Sums> = {
  name: 'Each addition counts once',
  init: { heard: [], askedCount: 0, floors: {} },
  observe(sums, event, report) {
    if (event.type !== 'stepped') return sums;
    let { heard, askedCount, floors } = sums;
    for (const { ref } of event.input?.type === 'propose' ? event.input.commands : []) {
      floors = { ...floors, [`${event.node}/${ref}`]: Math.max(0, ...heard) };
      askedCount++;
    }
    for (const output of event.outputs) {
      if (output.type !== 'answer' || output.answer.outcome !== 'decided') continue;
      const sum = numberIn(output.answer.value);
      if (heard.includes(sum) || sum <= floors[`${event.node}/${output.ref}`]!)
        report.broken(`${event.node} answers ${sum}, so an earlier addition is lost.`);
      if (sum > askedCount)
        report.broken(`${event.node} answers ${sum}, and clients have asked for only ${askedCount}.`);
      heard = [...heard, sum];
    }
    return { heard, askedCount, floors };
  },
};

export const threeNodes: System<CasTypes, 'add'> = {
  name: 'caspaxos',
  protocol: casPaxos({ cluster: 'demo', members: NODES.map((id) => ({ id })) }),
  nodes: NODES,
  options: (id) => ({
    seed: NODES.indexOf(id),
    retryMs: { min: 300, max: 500 }, // A pause is long enough to be seen, and ends before a ballot would.
    tombstoneGcIntervalMs: 86_400_000, // No key is deleted here.
  }),
  monitors: [eachCountsOnce],
  workload: {
    next: () => 'add',
    describe: () => ({ f: 'add' }),
    input: (_op, ref) => ({ type: 'propose', commands: [{ ref, bytes: ADD_ONE }] }),
    outcome(_op, answer) {
      if (answer.outcome === 'decided') return { type: 'ok', value: numberIn(answer.value) };
      return answer.outcome === 'unknown'
        ? { type: 'info' }
        : { type: 'fail', value: 'a majority did not answer in time' };
    },
  },
};
