/**
 * Moves a cluster of node classes between the latest release and the current code, under load, over TCP and on files. While one
 * node is down, every quorum needs all the others, so each mix of releases must make progress.
 */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { newScratch } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { expect, test } from 'vitest';
import { type Api, apis, type Version } from './apis.ts';
import { until } from './clusters-0.0.0-beta.ts';
import { type Node, PROTOCOLS, type Protocol, type Start } from './upgrade-protocols.ts';

/** Delay between a node's writes. It bounds the number of items that each stage verifies. */
const THINK_MS = 25;

test.each(PROTOCOLS)('an upgrade and a rollback of $name lose and repeat no write', (protocol) =>
  checkNodes(protocol, ['current', 'released']),
);

/** The release creates the cluster. For each of `versions`, all nodes then restart with it, one at a time. */
async function checkNodes(protocol: Protocol, versions: readonly Version[]): Promise<void> {
  const folder = newScratch('released-nodes-');
  const members = await Promise.all(protocol.ids.map(async (id) => ({ id, address: `127.0.0.1:${await freePort()}` })));
  const peers = new Map(members.map(({ id, address }) => [id, address]));
  const nodes = new Map<string, Node>();
  const writers = new Map<string, Promise<unknown>>();
  const acknowledged: string[] = [];
  // After the first stage, each node is down for one stage and restarted in the next.
  const stages = 1 + 2 * protocol.ids.length * versions.length;
  let [stage, attempts] = [0, 0];

  async function start(id: string, api: Api, how: Start['how']): Promise<void> {
    const tcp = { clusterId: 'upgrade', incarnation: 1, boot: stage + 1, protocol: { min: 1, max: 1 } };
    const transport = await api.openTcp({ ...tcp, self: id, listen: peers.get(id)!, peers });
    const openStorage = (name = 'log') => api.openLog(join(folder, id, name), { segmentBytes: 4 << 20 });
    const node = await protocol.start({ api, how, id, members, stages, transport, openStorage });
    nodes.set(id, node);
    // Writes until the node is stopped, which may interrupt a write.
    const write = async (): Promise<boolean> => {
      const item = `${++attempts}`;
      if (await node.write(item, stage)) acknowledged.push(item);
      await setTimeout(THINK_MS);
      return false;
    };
    const isStopped = (): boolean => nodes.get(id) !== node;
    const unlessStopped = (error: unknown) => isStopped() || Promise.reject(error);
    writers.set(
      id,
      until(() => isStopped() || write().catch(unlessStopped)),
    );
  }

  async function stop(id: string): Promise<void> {
    const node = nodes.get(id)!;
    nodes.delete(id);
    await Promise.all([node.close(), writers.get(id)]);
  }

  /** Waits for the stage's writes, then checks that every running node has each acknowledged item exactly once. */
  async function finishStage(acknowledgedBefore: number): Promise<void> {
    await until(() => acknowledged.length >= acknowledgedBefore + protocol.writesPerStage);
    const expected = [...acknowledged];
    for (const [id, node] of nodes) {
      const items = await until(async () => (await node.read(expected, stage)) ?? false);
      expect(items.filter((item) => expected.includes(item)).sort(), `${id} in stage ${stage}`).toEqual(
        expected.sort(),
      );
    }
  }

  async function nextStage(change: () => Promise<unknown>): Promise<void> {
    await change();
    const acknowledgedBefore = acknowledged.length;
    stage++;
    await finishStage(acknowledgedBefore);
  }

  try {
    await Promise.all(protocol.ids.map((id) => start(id, apis.released, 'bootstrap')));
    await finishStage(0);
    for (const version of versions) {
      for (const id of protocol.ids) {
        await nextStage(() => stop(id));
        await nextStage(() => start(id, apis[version], 'restart'));
      }
    }
  } finally {
    for (const id of [...nodes.keys()]) await stop(id);
    await rm(folder, { recursive: true, force: true });
  }
}
