/** Processes of `@dsys/quorum` over mutual TLS, killed, cut off from each other and replaced while clients write. */
import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';
import { Cluster, until } from '../src/index.ts';
import { clusterTest } from './kv-run.ts';
import type { Asked, Wanted } from './quorum-replica.ts';

const PROGRAM = fileURLToPath(new URL('quorum-replica.ts', import.meta.url));
const IDS = ['n1', 'n2', 'n3'];
const KEYS = 10;

interface Answer {
  readonly outcome: string;
  readonly values?: readonly string[];
  readonly context?: string;
}

const STORY = 'three nodes lose no write through kill −9, a partition with writes on both sides, a join and a removal';

clusterTest(STORY, async () => {
  const cluster = await Cluster.create([...IDS, 'n4'], PROGRAM, (place, peers) => ({
    args: [JSON.stringify({ ...place, peers, first: IDS })],
  }));
  const ask = async (id: string, asked: Asked | Wanted): Promise<Answer> => {
    const response = await fetch(`http://${cluster.clients[id]}`, { method: 'POST', body: JSON.stringify(asked) });
    return (await response.json()) as Answer;
  };
  const acknowledged: { readonly key: string; readonly name: string }[] = [];
  let count = 0;
  /** Reads a key and writes it with the read's context. Each value lists all values that it replaced. */
  const change = async (id: string, copies: number) => {
    const name = `w${++count}`;
    const key = `key ${count % KEYS}`;
    const { values, context } = await ask(id, { key, copies });
    if (values === undefined) return;
    const value = [...new Set([name, ...values.flatMap((each) => each.split(' '))])].join(' ');
    const { outcome } = await ask(id, { key, copies, value, context: context! });
    if (outcome === 'stored') acknowledged.push({ key, name });
  };
  const changes = async (ids: readonly string[], copies: number) => {
    const before = acknowledged.length;
    // On a busy machine, the requests may time out.
    do await Promise.all(Array.from({ length: 30 }, (_, i) => change(ids[i % ids.length]!, copies)));
    while (acknowledged.length === before);
  };
  try {
    await Promise.all(IDS.map((id) => cluster.start(id)));
    await changes(IDS, 2);

    // Writes that are in flight on a killed node may fail.
    const dying = Promise.allSettled(Array.from({ length: 30 }, () => change('n2', 1)));
    await cluster.processes.kill('n2');
    await dying;
    await changes(['n1', 'n3'], 2);
    await cluster.start('n2');

    for (const id of ['n2', 'n3']) {
      cluster.proxy.change('n1', id, { cut: 'drop' });
      cluster.proxy.change(id, 'n1', { cut: 'drop' });
    }
    await Promise.all([changes(['n1'], 1), changes(['n2', 'n3'], 2)]);
    for (const id of ['n2', 'n3']) {
      cluster.proxy.change('n1', id, { cut: null });
      cluster.proxy.change(id, 'n1', { cut: null });
    }

    await cluster.start('n4');
    for (const ids of [
      ['n1', 'n2', 'n3', 'n4'],
      ['n2', 'n3', 'n4'],
    ]) {
      let isOver = false;
      const nodes = Object.fromEntries(ids.map((id) => [id, cluster.addresses[id]!]));
      const changed = ask('n2', { nodes }).finally(() => (isOver = true));
      do await changes(['n2', 'n3'], 1);
      while (!isOver);
      expect(await changed).toEqual({ outcome: 'changed' });
    }
    await cluster.processes.kill('n1');

    const left = ['n2', 'n3', 'n4'];
    for (let i = 0; i < KEYS; i++) {
      const key = `key ${i}`;
      const all = await until(`the same ${key} on all nodes`, async () => {
        const copies = await Promise.all(left.map((id) => ask(id, { key, copies: 1 })));
        const texts = copies.map(({ values = [] }) => [...values].sort().join('\n'));
        return new Set(texts).size === 1 && texts[0]!;
      });
      const names = new Set(all.split(/\s/));
      for (const each of acknowledged)
        if (each.key === key) expect(names, `${key} has ${each.name}`).toContain(each.name);
    }
  } catch (error) {
    throw new Error(`${String(error)}\n${cluster.processes.logTails()}`, { cause: error });
  } finally {
    await cluster.close();
  }
});
