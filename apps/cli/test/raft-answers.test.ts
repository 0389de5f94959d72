/** `dsys raft` on nodes that respond late, partially, or not at all. */
import { createReadStream, readdirSync, statSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { openBackup } from '@dsys/raft';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { dsys } from './dsys.ts';
import { Nodes, until } from './raft-nodes.ts';

const nodes = new Nodes();
const servers: Server[] = [];
beforeAll(async () => {
  await nodes.start('bootstrap', 'n1');
  await nodes.say('one', 'two');
});
afterAll(() => nodes.close());
afterEach(() => {
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    server.close();
  }
});

/** A mock node that serves n1's status, optionally modified, and handles other requests itself. */
async function nodeThat(answers: RequestListener, changed: () => object = () => ({})): Promise<string> {
  const server = createServer(async (request, response) => {
    if (!request.url!.endsWith('/status')) return answers(request, response);
    const status = await (await fetch(`${nodes.urls}/status`)).json();
    response.end(JSON.stringify({ ...(status as object), ...changed() }));
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test.each(['transfer n2', 'add n2=n2:7000', 'backup never.backup'])(
  '%s: a node that is gone before it answers is told, and is no fault of the command',
  async (call) => {
    const url = await nodeThat(({ socket }) => void socket.destroy());
    const { code, err } = await dsys(`raft ${call} --url ${url}`);
    expect([code, err]).toEqual([
      3,
      expect.stringMatching(/(?:did not respond|returned no backup): the server hung up.*\n.*(?:Retry|repeat)/),
    ]);
  },
);

test('a slow backup prints a note, and fails when the node goes down', { tags: 'extended' }, async () => {
  // It keeps taking the snapshot, and accepts no further connections.
  const url = await nodeThat(() => void servers[0]!.close());
  const { code, err } = await dsys(`raft backup never.backup --url ${url}`);
  expect([code, err]).toEqual([
    3,
    expect.stringMatching(
      /is confirming its log with a quorum and taking a snapshot.*\n.*returned no backup: connection refused/,
    ),
  ]);
});

test('a backup waits beyond --timeout while the snapshot grows, and shows its size', { tags: 'extended' }, async () => {
  const bytes = new Uint8Array(await (await fetch(`${nodes.urls}/backup`)).arrayBuffer());
  let finish = (): unknown => undefined;
  let requests = 0;
  const url = await nodeThat(
    (_, response) => {
      finish = () => response.end(bytes);
    },
    () => {
      if (++requests === 9) finish();
      return { snapshotWrittenBytes: requests * 2 ** 20 };
    },
  );
  const { code, err } = await dsys(`raft backup ${join(nodes.folder, 'growing.backup')} --timeout 2 --url ${url}`);
  expect([code, err]).toEqual([0, expect.stringMatching(/(?:of the snapshot written.*){3}/s)]);
});

test('a backup fails after --timeout if the snapshot does not grow', { tags: 'extended' }, async () => {
  const url = await nodeThat(
    () => undefined,
    () => ({ snapshotWrittenBytes: 7 }),
  );
  const { code, err } = await dsys(`raft backup never.backup --timeout 0.2 --url ${url}`);
  expect([code, err]).toEqual([3, expect.stringMatching(/no (?:progress|answer) for 0.2 s\n.*raise --timeout/)]);
});

test('a backup fails after --timeout if the download stops, and leaves no file', async () => {
  const url = await nodeThat((_, response) => void response.writeHead(200, { 'content-length': 99 }).write('a'));
  const { code, err } = await dsys(`raft backup ${join(nodes.folder, 'stuck.backup')} --timeout 0.2 --url ${url}`);
  expect([code, err]).toEqual([3, expect.stringMatching(/no (?:data|answer) for 0.2 s/)]);
  expect(readdirSync(nodes.folder).join()).not.toContain('stuck');
});

test('a backup waits for a node that does not respond for more than 5 s', {
  tags: 'extended',
  timeout: 60_000,
}, async () => {
  const bytes = new Uint8Array(await (await fetch(`${nodes.urls}/backup`)).arrayBuffer());
  const url = await nodeThat((_, response) => {
    servers[0]!.removeAllListeners('request');
    setTimeout(() => response.end(bytes), 6_500);
  });
  expect((await dsys(`raft backup ${join(nodes.folder, 'blocked.backup')} --url ${url}`)).code).toBe(0);
});

test('a backup without a quorum fails with the reason', async () => {
  const url = await nodeThat((_, response) => response.writeHead(503).end('{"outcome":"unknown"}'));
  const { code, err } = await dsys(`raft backup never.backup --url ${url}`);
  expect([code, err]).toEqual([3, expect.stringContaining('returned no backup: it timed out waiting for a quorum')]);
});

test('status exits with 1 for two leaders, two clusters or different voters', async () => {
  const n2 = { id: 'n2', incarnation: 1, address: '' };
  const members = { voters: [{ ...n2, id: 'n1' }, n2], outgoing: null, learners: [] };
  const url = await nodeThat(
    () => undefined,
    () => ({ id: 'n2', term: 9, clusterUid: 7, members }),
  );
  await until(async () => (await dsys(`raft status --url ${nodes.urls}`)).code === 0);
  const { code, out } = await dsys(`raft status --url ${nodes.urls},${url}`);
  expect(code).toBe(1);
  expect(out).toMatch(
    /^TWO CLUSTERS have this name, and their data differ: n1 belongs to number \d+; n2 belongs to number 7$/m,
  );
  expect(out).toMatch(/^n1 \(term \d+\) and n2 \(term 9\) each claim to be the leader$/m);
  expect(out).toMatch(/^the nodes name different voters: n1 names n1; n2 names n1, n2$/m);
});

test('the retry hint for a lagging new disk keeps its incarnation', async () => {
  const [n1, n2, n3] = ['n1', 'n2', 'n3'].map((id) => ({ id, incarnation: 1, address: `${id}:7000` }));
  let members: object = { voters: [n1, n2, n3], outgoing: null, learners: [] };
  const asked: { voters: object[] }[] = [];
  const url = await nodeThat(
    async (request, response) => {
      let text = '';
      for await (const chunk of request) text += chunk;
      asked.push(JSON.parse(text) as (typeof asked)[number]);
      members = { voters: [n1, n2], outgoing: null, learners: [{ ...n3, incarnation: 2 }] };
      response.end(JSON.stringify({ outcome: 'not-caught-up', members: ['n3'] }));
    },
    () => ({ members }),
  );
  const { err } = await dsys(`raft replace n3 n3=n3:7000 --yes --url ${url}`);
  const [, advice] = /dsys (raft .*)\n/.exec(err)!;
  await dsys(`${advice} --url ${url}`);
  expect(asked).toHaveLength(2);
  for (const { voters } of asked) expect(voters).toContainEqual({ ...n3, incarnation: 2 });
});

test('prints the reason from the leader when a node cannot catch up', async () => {
  const reasons = { n2: "n2 can't be reached at n2:7000: getaddrinfo ENOTFOUND n2" };
  const url = await nodeThat((_, response) =>
    response.end(JSON.stringify({ outcome: 'not-caught-up', members: ['n2'], reasons })),
  );
  const { code, err } = await dsys(`raft add n2=n2:7000 --url ${url}`);
  expect([code, err]).toEqual([
    1,
    `dsys: n2 can't catch up, and remains a learner: ${reasons.n2}. Then repeat the command\n`,
  ]);
});

test('a refused removal names the remaining voter that is at fault, and does not call it a learner', async () => {
  const voters = ['n1', 'n2', 'n3'].map((id) => ({ id, incarnation: 1, address: `${id}:7000` }));
  const reasons = { n3: "n3 can't be reached at n3:7000" };
  const url = await nodeThat(
    (_, response) => response.end(JSON.stringify({ outcome: 'not-caught-up', members: ['n3'], reasons })),
    () => ({ members: { voters, outgoing: null, learners: [] } }),
  );
  const { code, err } = await dsys(`raft remove n2 --yes --url ${url}`);
  expect([code, err]).toEqual([
    1,
    `dsys: the voters were not changed, because they would have no majority without n3, which is down or can't write (${reasons.n3}). Repair or replace n3 first. Then repeat the command\n`,
  ]);
});

test('status: prints each warning once with its nodes', async () => {
  const warnings = [
    { code: 'claimed-twice', detail: 'Two processes say that they are n3: from 10.0.0.3 and 10.0.0.9' },
  ];
  const health = { live: true, ready: true, reasons: [], warnings: [] };
  const never = () => undefined;
  const urls = [
    await nodeThat(never, () => ({ id: 'n1', health: { ...health, warnings } })),
    await nodeThat(never, () => ({ id: 'n2', role: 'follower', health: { ...health, warnings } })),
    await nodeThat(never, () => ({ id: 'n4', role: 'follower', health })),
  ];
  const { code, out } = await dsys(`raft status --url ${urls.join()}`);
  expect(code).toBe(1);
  expect(out).toMatch(
    /ready\n\n {2}warning by n1, n2: Two processes say that they are n3: from 10\.0\.0\.3 and 10\.0\.0\.9\n$/,
  );
});

test('a concurrent backup to the same path does not alter a finished file', async () => {
  const bytes = new Uint8Array(await (await fetch(`${nodes.urls}/backup`)).arrayBuffer());
  let proceed = (): void => undefined;
  const url = await nodeThat((_, response) => {
    response.writeHead(200, { 'content-length': bytes.length }).write(bytes.subarray(0, 20));
    proceed = () => response.end(new Uint8Array(bytes.length - 20));
  });
  const file = join(nodes.folder, 'twice.backup');
  const slow = dsys(`raft backup ${file} --url ${url}`);
  const drafts = () => readdirSync(nodes.folder).filter((name) => name.endsWith('.part'));
  await until(() => drafts().some((name) => statSync(join(nodes.folder, name)).size === 20));
  expect((await dsys(`raft backup ${file} --url ${nodes.urls}`)).code).toBe(0);
  proceed();
  expect((await slow).code).toBe(3);
  for await (const _ of (await openBackup(createReadStream(file))).bytes) void _;
});

test('restore: gives the argument order if the folder is a file', async () => {
  const { err } = await dsys([
    'raft',
    'restore',
    'data',
    import.meta.filename,
    '--cluster=b',
    '--id=n1',
    '--address=n1:7000',
  ]);
  expect(err).toContain('restore <file> <folder>');
});

test('a rescue names the next step if the most advanced node has no state, and takes no older one', {
  tags: 'extended',
}, async () => {
  const url = await nodeThat(
    (_, response) => void response.writeHead(409).end('{"outcome":"no-state"}'),
    () => ({ id: 'n2', appliedIndex: 1_000 }),
  );
  const { code, err } = await dsys(`raft backup ${join(nodes.folder, 'older')} --rescue --url ${nodes.urls},${url}`);
  expect([code, err]).toEqual([3, expect.stringMatching(/remove this URL.*may lack acknowledged writes/s)]);
  expect(readdirSync(nodes.folder)).not.toContain('older');
});
