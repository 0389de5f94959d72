/**
 * A log replicated across two data centers of three nodes each, using Flexible Paxos. A phase 2 quorum is two nodes in
 * one data center, so commands never wait for the WAN link. A phase 1 quorum is two nodes in each, so the quorums of
 * the two phases always intersect. With majority quorums, every command would wait for the other data center.
 *
 * The trade-off: no leader can be elected while the link or a data center is down, and an acknowledged command may be
 * stored in only one data center.
 *
 *     node advanced/two-data-centres.ts
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type BufferedStateMachine, withBufferedSnapshots } from '@dsys/core';
import type { QuorumSystem } from '@dsys/paxos';
import { MultiPaxosNode } from '@dsys/paxos/driver';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';

const EAST = ['east-1', 'east-2', 'east-3'];
const WEST = ['west-1', 'west-2', 'west-3'];

const twoOf = (centre: readonly string[]): string[][] => centre.map((away) => centre.filter((id) => id !== away));
const phase1: QuorumSystem = {
  kind: 'listed',
  quorums: twoOf(EAST).flatMap((east) => twoOf(WEST).map((west) => [...east, ...west])),
};
const phase2: QuorumSystem = { kind: 'listed', quorums: [...twoOf(EAST), ...twoOf(WEST)] };

/** Keeps the text of the last command. */
class Notice implements BufferedStateMachine {
  text = '';

  apply(entries: readonly { readonly bytes: Uint8Array }[]): Uint8Array[] {
    for (const { bytes } of entries) this.text = Buffer.from(bytes).toString();
    return entries.map(() => new Uint8Array(0));
  }

  snapshot(): Uint8Array {
    return Buffer.from(this.text);
  }

  restore(bytes: Uint8Array): void {
    this.text = Buffer.from(bytes).toString();
  }
}

const network = memoryNetwork();
const log = { cluster: 'notices', members: [...EAST, ...WEST].map((id) => ({ id })), quorums: { phase1, phase2 } };
const sites = await Promise.all(
  log.members.map(async ({ id }) => {
    const notice = new Notice();
    const parts = { transport: network.join(id), storage: openMemory(), stateMachine: withBufferedSnapshots(notice) };
    return { id, notice, node: await MultiPaxosNode.bootstrap({ ...log, id, ...parts }) };
  }),
);
type Site = (typeof sites)[number];

const leaderAmong = (some: readonly Site[]): Site | undefined =>
  some.find(({ node }) => node.status().role === 'leader');

/**
 * Cuts the link and commits a notice. If leadership is lost at that moment, the link is needed to elect a new leader.
 */
async function decideWithoutLine(text: string): Promise<Site> {
  for (; ; await sleep(20)) {
    const leader = leaderAmong(sites);
    if (leader === undefined) continue;
    for (const east of EAST) for (const west of WEST) network.cut(east, west);
    if ((await leader.node.propose(Buffer.from(text))).outcome === 'applied') return leader;
    network.heal();
  }
}

const first = await decideWithoutLine('open until six');
console.log(`the line is down, and the leader's centre decides: ${first.notice.text}`);

await first.node.close();
const others = sites.filter((site) => site !== first);
await sleep(1_000);
console.log(`the leader dies, and without the line ${leaderAmong(others)?.id ?? 'no node'} takes over`);

network.heal();
const far = others.find(({ id }) => EAST.includes(id) !== EAST.includes(first.id))!;
while ((await far.node.read()).outcome !== 'readable') await sleep(20);
console.log(`the line is back, and the other centre reads: ${far.notice.text}`);
for (const { node } of others) await node.close();
