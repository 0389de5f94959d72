/** Members in real processes on different versions of Node.js, whose floating-point functions differ. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { Bundles, HERE, type Node, OTHER_NODES } from '@dsys/machine-kit';
import { connect } from '@dsys/raft/service';
import { expect, onTestFinished, test } from 'vitest';
import { bytesOf, pageViews, visitorsOf } from '../page-views.ts';
import { setup } from './tcp-cluster.ts';
import { IDS } from './virtual-cluster.ts';

const PROGRAM = 'page-views-member.ts';
const NODE_24 = OTHER_NODES.find(({ name }) => name === 'Node 24');

async function processes() {
  const { root, members } = await setup();
  const bundles = new Bundles(join(import.meta.dirname, '..'), [PROGRAM]);
  const children = new Map<string, { child: ChildProcess; exited: Promise<unknown> }>();
  const kill = async (id: string) => {
    children.get(id)?.child.kill('SIGKILL');
    await children.get(id)?.exited;
  };
  onTestFinished(async () => void (await Promise.all(IDS.map(kill))));
  const reply = async (id: string) => {
    const { child, exited } = children.get(id)!;
    const [message] = await Promise.race([once(child, 'message'), exited.then(() => expect.fail(`${id} has exited`))]);
    return message as unknown;
  };
  return {
    members,
    /** Kills the member if it is running, and starts it on a directory. */
    async start(id: string, node: Node, folder = id) {
      await kill(id);
      const options = JSON.stringify({ id, members, dir: join(root, folder) });
      const child = spawn(node.path, [...bundles.argv(PROGRAM), options], {
        stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      });
      children.set(id, { child, exited: once(child, 'exit') });
      await reply(id);
    },
    request(id: string, message: 'state' | 'snapshot') {
      children.get(id)!.child.send(message);
      return reply(id);
    },
  };
}

test.skipIf(NODE_24 === undefined && process.env['DSYS_DEMAND'] !== '1')(
  `sketches on ${HERE.name} and .tools/node24 agree through snapshots, restarts and an emptied disk`,
  async () => {
    const { members, start, request } = await processes();
    await Promise.all([start('n1', HERE), start('n2', NODE_24!), start('n3', NODE_24!)]);
    const client = await connect({ name: 'views', members, definition: pageViews, timeoutMs: 300_000 });
    onTestFinished(() => client.close());
    const model = await client.query.all();

    /** The pages get from 1 to about 500 new visitors, so that both sparse and dense sketches occur. */
    async function writeAndCompare(round: number): Promise<void> {
      const views = Array.from({ length: 1_000 }, (_, i) => [`/${Math.clz32(i)}`, `user ${round} ${i}`] as const);
      // Concurrent calls may be applied in any order, which would change the order of the pages.
      const pages = new Set(views.map(([page]) => page));
      const view = (page: string, user: string) => {
        pageViews.commands.view.call(undefined as never, model, page, user);
        return client.call.view(page, user);
      };
      for (const page of pages) await view(page, 'first');
      await Promise.all(views.map(([page, user]) => view(page, user)));
      model.visitors.get('/30')!.merge(visitorsOf(`merged ${round}`));
      await client.call.merge('/30', visitorsOf(`merged ${round}`));
      expect(await client.query.estimate('/22')).toBeCloseTo(model.visitors.get('/22')!.estimate());
      for (const id of IDS)
        expect(await request(id, 'state'), id).toEqual({ bytes: bytesOf(model), hasDiverged: false });
    }

    await writeAndCompare(1);
    for (const id of IDS) await request(id, 'snapshot');
    await writeAndCompare(2);
    // Each version restores a snapshot of the other, and replays the log after it.
    await start('n1', NODE_24!);
    await start('n2', HERE);
    await writeAndCompare(3);
    await start('n3', HERE, 'empty');
    await writeAndCompare(4);
  },
);
