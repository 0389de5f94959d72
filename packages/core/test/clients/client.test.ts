import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { connect } from 'node:net';
import { codecLaws } from '@dsys/codec/testing';
import {
  createClientHandler,
  decodeReply,
  decodeRequest,
  encodeReply,
  encodeRequest,
  listenForClients,
  type NodeAnswer,
  type NodeForClients,
  openClient,
  type Reply,
  rpcTransport,
  type WireRequest,
} from '@dsys/core/clients';
import { ManualClock } from '@dsys/core/driver';
import { encodeResult, type SessionOptions, type SynchronousMachine, sessionMachine } from '@dsys/core/sessions';
import { Authority, OPENSSL, testWith } from '@dsys/machine-kit';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { bytes, text } from '../driver/puppet.ts';

/** Three mock nodes that share one reliable log. Only requests and responses can be lost. */
class Cluster {
  leader: string | null = 'n1';
  words: string[] = [];
  proposals = 0;
  /** Overrides for the next responses, each used once: lose the response, or replace it. */
  answers: ('lose' | NodeAnswer)[] = [];
  private index = 0;
  private readonly machine: SynchronousMachine;

  constructor(options: SessionOptions = { maxSessions: 2 }) {
    const { words } = this;
    const plain = {
      apply: (entries: readonly { bytes: Uint8Array }[]) =>
        entries.map((entry) => bytes(`${words.push(text(entry.bytes))}`)),
      snapshot: () => new Uint8Array(0),
      restore: () => undefined,
      clone: () => plain,
      fingerprint: () => '',
    };
    this.machine = sessionMachine(plain as never, options);
  }

  /** Returns a function that rolls the sessions and the index back to this moment, like restoring a backup. */
  backUp(): () => void {
    const { index } = this;
    const snapshot = this.machine.snapshot();
    return () => {
      this.index = index;
      this.machine.restore(snapshot);
    };
  }

  node(id: string): NodeForClients {
    const astray = (): NodeAnswer | null => (id === this.leader ? null : { outcome: 'not-leader', hint: this.leader });
    return {
      propose: async (command) => {
        const refusal = astray();
        if (refusal !== null) return refusal;
        this.proposals++;
        const index = ++this.index;
        const [answer] = this.machine.apply([{ index, bytes: command, timeMs: index } as never]);
        const instead = this.answers.shift();
        if (instead === 'lose') await new Promise(() => undefined);
        return (instead as NodeAnswer | undefined) ?? { outcome: 'applied', answer: answer! };
      },
      read: async () => astray() ?? { outcome: 'readable' },
    };
  }
}

const opened: { close(): unknown }[] = [];
afterEach(async () => {
  for (const each of opened.splice(0)) await each.close();
});

async function serve(cluster: Cluster, ids = ['n1', 'n2', 'n3']): Promise<Record<string, string>> {
  const query = (asked: Uint8Array) => bytes(`${text(asked)} ${cluster.words.join()}`);
  const nodes: Record<string, string> = {};
  for (const id of ids) {
    const listener = await listenForClients({ node: cluster.node(id), query });
    opened.push(listener);
    nodes[id] = listener.url;
  }
  return nodes;
}

/** Uses long timeouts on the real clock, because a busy machine may take seconds for one response. */
const client = (options: Parameters<typeof openClient>[0]) => {
  const patient = options.clock === undefined && { timeoutMs: 300_000, attemptTimeoutMs: 300_000 };
  const made = openClient({ ...patient, ...options });
  opened.push(made);
  return made;
};

/** A client of the same nodes without a network, on a manual clock that the test fast-forwards. */
function quick(cluster: Cluster, options: Partial<Parameters<typeof openClient>[0]> = {}) {
  const ids = ['n1', 'n2', 'n3'];
  const doors = new Map(
    ids.map((id) => [id, createClientHandler(cluster.node(id), { query: () => bytes(cluster.words.join()) })]),
  );
  const transport = rpcTransport({
    request: (to, body, { signal }) =>
      Promise.race([
        doors.get(to)!(body, { signal }),
        new Promise<never>((_, reject) => signal.addEventListener('abort', () => reject(signal.reason))),
      ]),
  });
  const clock = new ManualClock();
  const one = client({ nodes: Object.fromEntries(ids.map((id) => [id, ''])), transport, clock, ...options });
  const during = async <T>(work: Promise<T>): Promise<T> => {
    let isDone = false;
    const done = work.finally(() => (isDone = true));
    done.catch(() => undefined);
    while (!isDone) {
      await new Promise((resolve) => setImmediate(resolve));
      if (!isDone) clock.advance(10);
    }
    return done;
  };
  return {
    one,
    clock,
    during,
    propose: (word: string) => during(one.propose(bytes(word))),
    read: () => during(one.read(bytes(''))),
  };
}

describe('a client', () => {
  test('finds the leader, and follows a leader change', async () => {
    const cluster = new Cluster();
    cluster.leader = 'n3';
    const one = client({ nodes: await serve(cluster) });
    const applied = await one.propose(bytes('a'));
    expect(applied.outcome === 'applied' && text(applied.answer)).toBe('1');
    cluster.leader = 'n2';
    expect(await one.propose(bytes('b'))).toMatchObject({ outcome: 'applied' });
    const read = await one.read(bytes('all:'));
    expect(read.outcome === 'answered' && text(read.answer)).toBe('all: a,b');
  });

  test('applies a command once despite lost and unknown responses', async () => {
    const cluster = new Cluster();
    const { propose } = quick(cluster);
    await propose('first');
    cluster.answers = ['lose', { outcome: 'unknown' }, { outcome: 'superseded' }];
    const applied = await propose('second');
    expect(applied.outcome === 'applied' && text(applied.answer)).toBe('2');
    expect(cluster.words).toEqual(['first', 'second']);
    expect(cluster.proposals).toBe(1 + 1 + 4);
  });

  test('opens a new session if its session was evicted, and handles concurrent requests', async () => {
    const cluster = new Cluster();
    const nodes = await serve(cluster);
    const [one, two, three] = [0, 1, 2].map(() => client({ nodes }));
    await one!.propose(bytes('one'));
    await two!.propose(bytes('two'));
    await three!.propose(bytes('three')); // Two sessions are kept.
    const more = await Promise.all(Array.from({ length: 50 }, (_, i) => one!.propose(bytes(`more ${i}`))));
    expect(new Set(more.map(({ outcome }) => outcome))).toEqual(new Set(['applied']));
    expect(new Set(cluster.words).size).toBe(53);
    expect(cluster.words.length).toBe(53);
  });

  test.each([
    ['higher', 0.75, 0.25],
    ['lower', 0.25, 0.75],
  ])(
    'loses no command if a restored log reuses its session ID for a client that counts %s',
    async (_, theirs, ours) => {
      const random = vi.spyOn(Math, 'random');
      opened.push({ close: () => random.mockRestore() });
      const cluster = new Cluster();
      const [old, young] = [quick(cluster), quick(cluster)];
      const restore = cluster.backUp();
      random.mockReturnValue(ours);
      await old.propose('a');
      restore();
      random.mockReturnValue(theirs);
      for (const word of ['b', 'c', 'd']) {
        expect(await young.propose(word)).toMatchObject({ outcome: 'applied' });
        expect(await old.propose(word.toUpperCase())).toMatchObject({ outcome: 'applied' });
      }
      expect(cluster.words.join('')).toBe('abBcCdD');
    },
  );

  test('returns failed if no node accepted the command, and unknown if one may have', async () => {
    const cluster = new Cluster();
    const { one, propose, read } = quick(cluster);
    await propose('a');
    cluster.leader = null;
    expect(await propose('b')).toEqual({ outcome: 'failed', reason: 'no node leads' });
    expect(await read()).toEqual({ outcome: 'failed', reason: 'no node leads' });
    cluster.leader = 'n1';
    cluster.answers = Array(100).fill('lose');
    expect((await propose('c')).outcome).toBe('unknown');
    one.close();
    expect(await propose('d')).toEqual({ outcome: 'failed', reason: 'the client is closed' });
    expect(await read()).toEqual({ outcome: 'failed', reason: 'the client is closed' });
    expect(cluster.words).toEqual(['a', 'c']);
  });

  test('applies thousands of concurrent commands', { tags: 'extended' }, async () => {
    const cluster = new Cluster();
    const { one, during } = quick(cluster);
    const words = Array.from({ length: 3000 }, (_, i) => `${i}`);
    const all = await during(Promise.all(words.map((word) => one.propose(bytes(word)))));
    expect(new Set(all.map(({ outcome }) => outcome))).toEqual(new Set(['applied']));
    expect(new Set(cluster.words)).toEqual(new Set(words));
    expect(cluster.words.length).toBe(3000);
  });

  test('makes progress if the nodes cache fewer results than its window', async () => {
    const cluster = new Cluster({ maxUnanswered: 3 });
    const { one, during } = quick(cluster);
    const words = Array.from({ length: 20 }, (_, i) => `${i}`);
    const all = await during(Promise.all(words.map((word) => one.propose(bytes(word)))));
    expect(new Set(all.map(({ outcome }) => outcome))).toEqual(new Set(['applied']));
    expect(cluster.words.length).toBe(20);
  });

  test('ends an aborted request immediately, in every phase', async () => {
    const cluster = new Cluster();
    const { one, propose } = quick(cluster);
    const aborted = (work: (signal: AbortSignal) => Promise<unknown>) => {
      const asked = new AbortController();
      const done = work(asked.signal);
      return new Promise((resolve) => setImmediate(resolve)).then(() => {
        asked.abort();
        return done;
      });
    };
    // The clock does not advance, so only the abort can end these requests.
    cluster.answers = ['lose'];
    expect(await aborted((signal) => one.propose(bytes('opening'), { signal }))).toMatchObject({ outcome: 'failed' });
    await propose('a');
    cluster.leader = null;
    expect(await aborted((signal) => one.propose(bytes('pause'), { signal }))).toMatchObject({ outcome: 'failed' });
    expect(await aborted((signal) => one.read(bytes('pause'), { signal }))).toMatchObject({ outcome: 'failed' });
    cluster.leader = 'n1';
    cluster.answers = Array(5000).fill('lose');
    const full = Array.from({ length: 1000 }, () => one.propose(bytes('full')));
    expect(await aborted((signal) => one.propose(bytes('no room'), { signal }))).toMatchObject({ outcome: 'failed' });
    one.close();
    await Promise.all(full);
    expect(cluster.words).not.toContain('no room');
  });

  test('resolves requests in flight immediately on close, and leaves no timer', async () => {
    const cluster = new Cluster();
    const { one, propose, clock } = quick(cluster);
    await propose('a');
    cluster.leader = null;
    const asked = [one.propose(bytes('b')), one.read(bytes(''))];
    await new Promise((resolve) => setImmediate(resolve));
    one.close();
    expect((await Promise.all(asked)).map(({ outcome }) => outcome)).toEqual(['failed', 'failed']);
    expect(clock.pending.wakers).toBe(0);
  });

  test('opens a single session for all requests that waited for a leader', async () => {
    const cluster = new Cluster();
    cluster.leader = null;
    const { one, clock, during } = quick(cluster, { timeoutMs: 1000 });
    const early = one.propose(bytes('early'));
    await during(new Promise<void>((resolve) => clock.wakeAfter(500, resolve)));
    const late = Array.from({ length: 20 }, (_, i) => one.propose(bytes(`${i}`)));
    expect(await during(early)).toEqual({ outcome: 'failed', reason: 'no node leads' });
    cluster.leader = 'n2';
    const all = await during(Promise.all(late));
    expect(new Set(all.map(({ outcome }) => outcome))).toEqual(new Set(['applied']));
    expect(cluster.proposals).toBe(1 + 20);
  });

  test('recovers once the nodes start supporting sessions', async () => {
    const cluster = new Cluster();
    const { propose } = quick(cluster);
    cluster.answers = [{ outcome: 'applied', answer: bytes('of another kind') }];
    await expect(propose('a')).rejects.toThrow('wrap the state machine in withSessions');
    expect((await propose('b')).outcome).toBe('applied');
  });

  test('never returns failed if a proxy lost the response', async () => {
    const cluster = new Cluster();
    const { n1 } = await serve(cluster, ['n1']);
    let passed = 0;
    // The proxy times out right after the node has applied the command. It then rejects the retry, which ends the
    // request.
    const proxy = createServer(async (asked, response) => {
      const chunks: Buffer[] = [];
      for await (const chunk of asked) chunks.push(chunk);
      const headers = { 'content-type': 'application/octet-stream' };
      const answer = await fetch(n1!, { method: 'POST', headers, body: Buffer.concat(chunks) });
      const reply = Buffer.from(await answer.arrayBuffer());
      passed++;
      if (passed === 1) response.end(reply);
      else if (passed === 2) response.writeHead(504).end('Gateway Timeout');
      else response.end(encodeReply({ type: 'refused', reason: 'enough' }));
    });
    proxy.listen(0, '127.0.0.1');
    await once(proxy, 'listening');
    opened.push(proxy);
    const { port } = proxy.address() as { port: number };
    const one = client({ nodes: { n1: `http://127.0.0.1:${port}/` }, timeoutMs: 60_000 });
    expect(await one.propose(bytes('a'))).toEqual({ outcome: 'unknown', reason: 'enough' });
    expect(cluster.words).toEqual(['a']);
  });

  test('distinguishes a failure to connect from a broken connection', async () => {
    const answers = { connect: 'failed', read: 'unknown' };
    for (const [syscall, outcome] of Object.entries(answers)) {
      const cause = Object.assign(new Error('no route'), { code: 'EHOSTUNREACH', syscall });
      const asked: Uint8Array[] = [];
      const fetch = async (_url: string, { body }: { body: Uint8Array }) => {
        const isFirst = asked.push(body) === 1;
        if (!isFirst) throw new TypeError('fetch failed', { cause });
        return new Response(encodeReply({ type: 'answered', bytes: encodeResult({ outcome: 'opened', session: 1 }) }));
      };
      const { one, during } = quick(new Cluster(), { transport: undefined, nodes: { n1: 'http://n1/' }, fetch });
      expect((await during(one.propose(bytes('a')))).outcome).toBe(outcome);
    }
  });

  test('works over an RPC transport', async () => {
    const cluster = new Cluster();
    const { propose, read } = quick(cluster);
    expect((await propose('a')).outcome).toBe('applied');
    expect(await read()).toEqual({ outcome: 'answered', answer: bytes('a') });
  });

  test('names an invalid option in the error', () => {
    expect(() => openClient({ nodes: {} })).toThrow('nodes must be one node or more');
    expect(() => openClient({ nodes: { n1: 7 as never } })).toThrow('nodes.n1 must be a URL');
    expect(() => openClient({ nodes: { n1: 'x' }, timeoutMs: 0 })).toThrow('timeoutMs');
    expect(() => openClient({ nodes: { n1: '127.0.0.1:8001' } })).toThrow('nodes.n1 must be a URL');
    expect(() => openClient({ nodes: { n1: 'localhost:8001' } })).toThrow('nodes.n1 must be a URL');
    expect(() => openClient({ nodes: { n1: 'http://[' } })).toThrow('nodes.n1 must be a URL');
  });
});

describe('requests and replies', () => {
  const questions: WireRequest[] = [
    { type: 'propose', bytes: bytes('x') },
    { type: 'read', bytes: bytes('a longer one') },
  ];
  const replies: Reply[] = [
    { type: 'answered', bytes: bytes('ok') },
    { type: 'elsewhere', leader: 'n2', url: 'https://n2/' },
    { type: 'elsewhere', leader: null, url: null },
    { type: 'later', reason: 'busy' },
    { type: 'unknown' },
    { type: 'refused', reason: 'too-large' },
  ];
  for (const law of codecLaws({ encode: encodeRequest, decode: decodeRequest, samples: questions, openEnded: true }))
    test(`requests: ${law.name}`, law.check);
  for (const law of codecLaws({ encode: encodeReply, decode: decodeReply, samples: replies, openEnded: true }))
    test(`replies: ${law.name}`, law.check);

  test('have a stable encoding', () => {
    expect([
      ...questions.map((each) => encodeRequest(each).toHex()),
      ...replies.map((each) => encodeReply(each).toHex()),
    ]).toEqual([
      '010178',
      '010261206c6f6e676572206f6e65',
      '01016f6b',
      '010201026e32010b68747470733a2f2f6e322f',
      '01020000',
      '01030462757379',
      '0104',
      '010509746f6f2d6c61726765',
    ]);
  });
});

describe('the client listener', () => {
  const post = (url: string, headers: Record<string, string>, body: Uint8Array = bytes('')) =>
    new Promise<{ status: number; text: string }>((resolve, reject) => {
      const asked = request(url, { method: 'POST', headers }, async (response) => {
        let all = '';
        for await (const chunk of response) all += chunk;
        resolve({ status: response.statusCode!, text: all });
      });
      asked.on('error', reject);
      asked.end(body);
    });
  const octets = { 'content-type': 'application/octet-stream' };

  test('listens only on loopback unless authorize is set', async () => {
    const node = new Cluster().node('n1');
    await expect(listenForClients({ node, listen: '0.0.0.0:0' })).rejects.toThrow('unless tls or authorize is set');
    const asked: unknown[] = [];
    const listener = await listenForClients({
      node,
      authorize: ({ headers, address }) => {
        asked.push(address);
        return headers['authorization'] === 'Bearer of good news';
      },
    });
    opened.push(listener);
    expect((await post(listener.url, octets)).status).toBe(403);
    expect((await post(listener.url, { ...octets, authorization: 'Bearer of good news' })).status).toBe(200);
    expect(asked).toEqual(['127.0.0.1', '127.0.0.1']);
  });

  test('rejects requests that a cross-origin page could send', async () => {
    const { n1 } = await serve(new Cluster(), ['n1']);
    expect((await post(n1!, { 'content-type': 'text/plain' })).status).toBe(415);
    expect((await post(n1!, { ...octets, host: 'rebound.example' })).status).toBe(421);
  });

  test('rejects reads if it has no query function', async () => {
    const reply = await createClientHandler(new Cluster().node('n1'))(
      encodeRequest({ type: 'read', bytes: bytes('x') }),
      {
        signal: new AbortController().signal,
      },
    );
    expect(decodeReply(reply)).toEqual({ type: 'refused', reason: 'this node answers no queries' });
  });

  test('rejects oversized and malformed requests', async () => {
    const listener = await listenForClients({ node: new Cluster().node('n1'), maxRequestBytes: 10 });
    opened.push(listener);
    expect(await post(listener.url, octets, new Uint8Array(13))).toEqual({
      status: 413,
      text: 'a request has at most 10 bytes\n',
    });
    expect((await post(listener.url, octets, Uint8Array.of(9))).text).toContain('version');
  });

  test('closes despite an idle connection, but only after requests in flight complete', async () => {
    const cluster = new Cluster();
    const { n1 } = await serve(cluster, ['n1']);
    const listener = opened[0]!;
    const silent = connect(Number(new URL(n1!).port), '127.0.0.1');
    await once(silent, 'connect');
    const one = client({ nodes: { n1: n1! } });
    await one.propose(bytes('a'));
    await listener.close();
    await once(silent.resume(), 'close');
  });

  testWith([OPENSSL], 'closes although a TLS client never starts the handshake', async () => {
    const authority = new Authority();
    const tls = authority.issue({ names: ['DNS:n1'] });
    authority.dispose();
    const listener = await listenForClients({ node: new Cluster().node('n1'), tls });
    const silent = connect(Number(new URL(listener.url).port), '127.0.0.1');
    silent.on('error', () => undefined);
    await once(silent, 'connect');
    // Once a second connection gets a response, the listener has accepted the first.
    const plain = request({ port: new URL(listener.url).port, host: '127.0.0.1' });
    await once(plain.end(), 'error');
    await listener.close();
    await once(silent.resume(), 'close');
  });

  test('closes although a client never finishes its request', async () => {
    let arrive = (): void => undefined;
    const arrived = new Promise<void>((resolve) => (arrive = resolve));
    const authorize = () => {
      arrive();
      return true;
    };
    const listener = await listenForClients({ node: new Cluster().node('n1'), authorize });
    const half = request(listener.url, { method: 'POST', headers: { ...octets, 'content-length': '10' } });
    const ended = once(half, 'error');
    half.write('half');
    await arrived;
    await listener.close();
    await ended;
  });

  test('rejects options that would weaken its access control or limits', async () => {
    const node = new Cluster().node('n1');
    const pem = { cert: 'x', key: 'x' };
    for (const ca of [undefined, '', []])
      await expect(listenForClients({ node, tls: { ...pem, ca: ca as never } })).rejects.toThrow('tls.ca must be PEM');
    for (const limit of ['maxRequestBytes', 'maxOpen'])
      await expect(listenForClients({ node, [limit]: Number.NaN })).rejects.toThrow(`${limit} must be`);
    for (const listen of ['[::]:0', '[::ffff:127.0.0.1]:0', '0:0', '127.0.0.1.example:0'])
      await expect(listenForClients({ node, listen })).rejects.toThrow('unless tls or authorize is set');
  });

  test('signals overload with a reply that cannot be confused with a proxy error', async () => {
    const node: NodeForClients = { ...new Cluster().node('n1'), propose: () => new Promise(() => undefined) };
    const listener = await listenForClients({ node, maxOpen: 1, query: () => bytes('') });
    const ask = (type: WireRequest['type'], signal?: AbortSignal) =>
      fetch(listener.url, {
        method: 'POST',
        headers: octets,
        body: encodeRequest({ type, bytes: bytes('x') }),
        signal,
      });
    const first = new AbortController();
    const hanging = ask('propose', first.signal).catch(() => undefined);
    let reply: Reply;
    do reply = decodeReply(new Uint8Array(await (await ask('read')).arrayBuffer()));
    while (reply.type === 'answered'); // The first request has not arrived yet.
    expect(reply).toEqual({ type: 'later', reason: 'the limit of 1 concurrent requests is reached' });
    first.abort();
    await hanging;
    await listener.close();
  });
});
