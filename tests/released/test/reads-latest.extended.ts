/** Reads stay linearizable in a cluster that mixes the latest release with the current code. The nodes are distant, in virtual time. */

import { keyValue, linearizable } from '@dsys/check';
import { below, pick } from '@dsys/core';
import { WideArea } from '@dsys/scenario-kit/wide-area';
import type { HistoryEvent } from '@dsys/sim';
import { describe, expect, test } from 'vitest';
import { type Api, apis, type Version } from './apis.ts';

const IDS = ['n1', 'n2', 'n3'];
const READERS_PER_NODE = 3;

/** Starts a node whose state machine is one register. */
async function startNode(area: WideArea, Node: Api['RaftNode'], id: string) {
  let value: number | null = null;
  const stateMachine = {
    apply: (entries) =>
      entries.map(({ bytes }) => {
        value = bytes[0] * 256 + bytes[1];
        return new Uint8Array(0);
      }),
    snapshot: () => expect.unreachable('the log is too short for a snapshot'),
    restore: () => expect.unreachable('the log is too short for a snapshot'),
  };
  const { transport, storage, clock } = area.machine(id);
  const common = { cluster: 'reads', members: IDS.map((each) => ({ id: each })), log: () => undefined };
  const node = await Node.bootstrap({ ...common, id, seed: IDS.indexOf(id), transport, storage, clock, stateMachine });
  return { node, value: () => value };
}

/** Cuts off each node in turn, so that each release leads, follows, and is deposed while it serves reads. */
async function run(area: WideArea, className: string, releases: readonly Version[]) {
  const nodes = await Promise.all(IDS.map((id, i) => startNode(area, apis[releases[i]!][className], id)));
  const leaders = () => nodes.filter(({ node }) => node.status().role === 'leader');
  const history: HistoryEvent[] = [];
  /** The releases of the reader and its leader, for each successful read. */
  const served = new Set<string>();
  let isRunning = true;

  async function read(process: string, i: number): Promise<void> {
    const { node, value } = nodes[i]!;
    for (; isRunning; await area.sleep(5 + below(area.random, 100))) {
      history.push({ process, type: 'invoke', f: 'read', key: 'k' });
      const isReadable = (await node.read()).outcome === 'readable';
      history.push({ process, type: isReadable ? 'ok' : 'fail', f: 'read', key: 'k', value: value() });
      const leader = IDS.indexOf(node.status().leader!);
      if (isReadable) served.add(leader === i ? `${releases[i]} leader` : `${releases[i]} under ${releases[leader]}`);
    }
  }

  async function write(value: number): Promise<void> {
    if (leaders().length === 0) return;
    const operation = { process: `writer ${value}`, f: 'write', key: 'k', value };
    history.push({ ...operation, type: 'invoke' });
    const { outcome } = await pick(area.random, leaders()).node.propose(Uint8Array.of(value >> 8, value & 255));
    history.push({ ...operation, type: outcome === 'applied' ? 'ok' : outcome === 'unknown' ? 'info' : 'fail' });
  }

  let writes = 0;
  async function writeFor(ms: number): Promise<void> {
    for (const end = area.now + ms; area.now < end; await area.sleep(100)) void write(++writes);
  }

  const readers = IDS.flatMap((id, i) => Array.from({ length: READERS_PER_NODE }, (_, n) => read(`${id} ${n}`, i)));
  await writeFor(1_000);
  for (const { node } of nodes) {
    await leaders()[0]?.node.transferLeadership(node.id);
    await writeFor(600);
    area.isLost = (...ends) => ends.includes(node.id);
    await writeFor(1_200);
    area.isLost = () => false;
    await writeFor(600);
  }

  isRunning = false;
  await Promise.all(readers);
  return { history, served };
}

describe.each(['RaftNode', 'MultiPaxosNode'])('%s', (className) => {
  test.each([
    [1, ['released', 'current', 'current']],
    [2, ['current', 'released', 'released']],
  ] as const)('reads are linearizable with seed %i and the releases %j', async (seed, releases) => {
    const area = new WideArea(0, seed);
    area.roundTripMs = () => 20 + below(area.random, 60);
    const { history, served } = await area.run(() => run(area, className, releases));

    expect(linearizable(history, keyValue)).toMatchObject({ verdict: 'ok' });
    expect([...served]).toEqual(
      expect.arrayContaining(['current leader', 'released leader', 'current under released', 'released under current']),
    );
  });
});
