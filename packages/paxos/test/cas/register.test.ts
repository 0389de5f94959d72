/** Tests of `CasRegister` with an in-memory network and storage. */
import { type MemoryNetwork, memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { afterEach, describe, expect, test } from 'vitest';
import { CasRegister, type CasRegisterOptions, type CasResult } from '../../src/driver/index.ts';
import { operatorHandler } from '../../src/operator/index.ts';

const IDS = ['n1', 'n2', 'n3'];
const bytes = (text: string) => new TextEncoder().encode(text);
/** A result with its value as text. */
const shown = (result: CasResult) =>
  'value' in result ? `${result.outcome} ${result.value && new TextDecoder().decode(result.value)}` : result.outcome;

/** Nodes to close, and the transports and storage left open by failed starts. */
const open: { close: () => Promise<void> }[] = [];
afterEach(async () => {
  for (const each of open.splice(0)) await each.close();
});

function partsOf(id: string, network = memoryNetwork(), disk = new MemoryDisk()): CasRegisterOptions {
  const [transport, storage] = [network.join(id), openMemory(disk)];
  open.push(transport, storage);
  const members = IDS.map((member) => ({ id: member }));
  return { cluster: 'flags', members, id, transport, storage, tombstoneGcIntervalMs: 5 };
}

async function begin(
  options: CasRegisterOptions,
  how: 'bootstrap' | 'join' | 'restart' = 'bootstrap',
): Promise<CasRegister> {
  const node = await CasRegister[how](options);
  open.unshift(node);
  return node;
}

async function three(more: Partial<CasRegisterOptions> = {}, network: MemoryNetwork = memoryNetwork()) {
  const nodes = await Promise.all(IDS.map((id) => begin({ ...partsOf(id, network), ...more })));
  return nodes as [CasRegister, CasRegister, CasRegister];
}

describe('every node accepts requests', () => {
  test('and sees the changes made on other nodes', async () => {
    const [first, second, third] = await three();
    expect(shown(await first.get('a'))).toBe('applied null');
    expect(shown(await first.set('a', bytes('1')))).toBe('applied 1');
    expect(shown(await second.compareAndSet('a', bytes('1'), bytes('2')))).toBe('applied 2');
    expect(shown(await third.compareAndSet('a', bytes('1'), bytes('3')))).toBe('refused 2');
    expect(shown(await third.add('a', 40))).toBe('applied 42');
    expect(shown(await first.delete('a'))).toBe('applied null');
    expect(shown(await second.compareAndSet('a', null, bytes('new')))).toBe('applied new');
    expect(shown(await third.compareAndSet('a', bytes('new'), null))).toBe('applied null');
  });

  test('and applies each change once under contention', async () => {
    const nodes = await three();
    const results = await Promise.all(Array.from({ length: 90 }, (_, i) => nodes[i % 3]!.add('count', 1)));
    expect(new Set(results.map(shown)).size).toBe(90);
    expect(shown(await nodes[0].get('count'))).toBe('applied 90');
  });
});

test('modifying or transferring a result does not affect the register or later calls', async () => {
  const [first, second] = await three();
  const value = bytes('ab');
  const results = [first.set('a', value), first.change('b', 'set')];
  value.fill(0);
  for (const result of await Promise.all(results)) {
    const { value: given } = result as { value: Uint8Array<ArrayBuffer> };
    given.fill(1);
    structuredClone(given, { transfer: [given.buffer] });
  }
  for (const node of [first, second]) {
    expect(shown(await node.get('a'))).toBe('applied ab');
    expect(shown(await node.get('b'))).toBe('applied ');
  }
});

test('overwriting the result of a get does not affect a value that was set as a Buffer', async () => {
  const nodes = await three();
  await nodes[0].set('a', Buffer.from('ab'));
  for (const node of nodes) ((await node.get('a')) as { value: Uint8Array }).value.fill(1);
  for (const node of nodes) expect(shown(await node.get('a'))).toBe('applied ab');
});

test('add accepts only decimal integers within the safe range', async () => {
  const [node] = await three();
  await node.set('a', bytes('many'));
  expect(shown(await node.add('a', 1))).toBe('refused many');
  await node.set('a', bytes(`${Number.MAX_SAFE_INTEGER}`));
  expect(shown(await node.add('a', 1))).toBe(`refused ${Number.MAX_SAFE_INTEGER}`);
  expect(shown(await node.add('a', -1))).toBe(`applied ${Number.MAX_SAFE_INTEGER - 1}`);
  await node.set('a', Uint8Array.of(0xef, 0xbb, 0xbf, 0x35)); // a byte order mark, and 5
  expect((await node.add('a', 1)).outcome).toBe('refused');
});

test('a tombstone is collected once all nodes have accepted it', async () => {
  const nodes = await three();
  await nodes[0].set('a', bytes('1'));
  await nodes[1].delete('a');
  await expect.poll(() => nodes.map((node) => node.status().keys)).toEqual([0, 0, 0]);
  expect(shown(await nodes[2].get('a'))).toBe('applied null');
});

test('the admin API reports status and health', async () => {
  const node = await begin({ ...partsOf('n1'), members: [{ id: 'n1' }] });
  const ask = operatorHandler(node, { insecure: true });
  await node.set('a', bytes('1'));
  const status = await (await ask(new Request('http://localhost/status'))).json();
  expect(status).toMatchObject({
    kind: 'dsys-cas-register-status',
    version: 2,
    cluster: 'flags',
    keys: 1,
    isVoter: true,
  });
  expect((await ask(new Request('http://localhost/ready'))).status).toBe(200);
});

test('registers survive a restart of all nodes', async () => {
  const [network, disks] = [memoryNetwork(), IDS.map(() => new MemoryDisk())];
  const nodes = await Promise.all(IDS.map((id, i) => begin(partsOf(id, network, disks[i]))));
  await nodes[0]!.set('a', bytes('kept'));
  for (const node of nodes) await node.close();
  const back = await Promise.all(IDS.map((id, i) => begin(partsOf(id, network, disks[i]), 'restart')));
  expect(shown(await back[2]!.get('a'))).toBe('applied kept');
});

describe('custom change functions', () => {
  const changes = {
    twice: (value: Uint8Array | null) => new Uint8Array([...(value ?? []), ...(value ?? [])]),
    spoils(value: Uint8Array | null) {
      value?.fill(0);
      return false as const;
    },
    throws() {
      throw new Error('no such luck');
    },
    throwsNothing() {
      throw Object.create(null);
    },
    later: async () => bytes('x'),
    nothing: () => undefined,
  };
  test('affect the register only through their return value', async () => {
    const [node] = await three({ changes: changes as never });
    await node.set('a', bytes('ab'));
    expect(shown(await node.change('a', 'twice'))).toBe('applied abab');
    expect(shown(await node.change('a', 'spoils'))).toBe('refused abab');
    expect(shown(await node.get('a'))).toBe('applied abab');
  });

  test('cannot modify the register through retained arrays, and neither can callers', async () => {
    const shared = Buffer.from('ab');
    const [node] = await three({ changes: { shared: () => shared } });
    const { value } = (await node.change('a', 'shared')) as { value: Uint8Array };
    shared.fill(0);
    value.fill(0);
    expect(shown(await node.get('a'))).toBe('applied ab');
  });

  test('can receive any argument, and built-in ones refuse malformed input', async () => {
    const [node] = await three();
    await expect(node.change('a', 'compareAndSet', Uint8Array.of(1))).rejects.toMatchObject({ code: 'change-failed' });
    expect(shown(await node.change('a', 'add', bytes('1e3')))).toBe('refused null');
  });

  test('that are async and throw cause no unhandled rejection', async () => {
    const unhandled: unknown[] = [];
    const listener = (reason: unknown) => unhandled.push(reason);
    process.on('unhandledRejection', listener);
    try {
      const failing = async () => {
        throw new Error('no such luck');
      };
      const [node] = await three({ changes: { failing: failing as never } });
      await expect(node.change('a', 'failing')).rejects.toMatchObject({ code: 'change-failed' });
      await new Promise((resolve) => setImmediate(resolve));
    } finally {
      process.off('unhandledRejection', listener);
    }
    expect(unhandled).toEqual([]);
  });

  test.each([
    ['throws', 'it threw no such luck'],
    ['throwsNothing', 'it threw'],
    ['later', 'must return a Uint8Array, null or false, got object'],
    ['nothing', 'must return a Uint8Array, null or false, got undefined'],
    ['twice', 'must return at most 3 bytes'],
  ])('%s: the call rejects, and the register is unchanged', async (name, message) => {
    const [node] = await three({ changes: changes as never, valueBytes: 3 });
    await node.set('a', bytes('ab'));
    await expect(node.change('a', name)).rejects.toMatchObject({
      code: 'change-failed',
      message: expect.stringContaining(message),
    });
    expect(shown(await node.get('a'))).toBe('applied ab');
  });
});

describe('without a majority', () => {
  test('a request times out, and its change is never applied', async () => {
    const network = memoryNetwork();
    const alone = await begin({ ...partsOf('n1', network), requestTimeoutMs: 30, ballotTimeoutMs: 10 });
    expect(shown(await alone.set('a', bytes('1')))).toBe('unavailable');
    await begin(partsOf('n2', network));
    // The short timeouts can also expire on a busy machine, so retry until the read is decided.
    let read = await alone.get('a');
    while (read.outcome === 'unavailable') read = await alone.get('a');
    expect(shown(read)).toBe('applied null');
  });

  test('a signal aborts the request', async () => {
    const alone = await begin(partsOf('n1'));
    const control = new AbortController();
    const waiting = alone.set('a', bytes('1'), { signal: control.signal });
    control.abort();
    expect(shown(await waiting)).toBe('unknown');
  });

  test('requests beyond the limits are rejected', async () => {
    const alone = await begin({ ...partsOf('n1'), maxPendingRequests: 2, maxKeys: 1 });
    const control = new AbortController();
    const waiting = [1, 2].map(() => alone.get('a', { signal: control.signal }));
    expect(shown(await alone.get('b'))).toBe('busy');
    control.abort();
    await Promise.all(waiting);
    const other = await begin({ ...partsOf('n1'), maxKeys: 1, members: [{ id: 'n1' }] });
    await other.set('a', bytes('1'));
    expect(shown(await other.set('b', bytes('1')))).toBe('too-many-keys');
    expect(other.health()).toMatchObject({
      ready: false,
      reasons: [{ code: 'too-many-keys', detail: expect.stringContaining('maxKeys is 1') }],
    });
    expect(shown(await other.get('b'))).toBe('applied null');
    await other.delete('a');
    expect(other.health().ready).toBe(true);
  });
});

test('a value that exceeds a peer’s record limit stops no node', async () => {
  const network = memoryNetwork();
  const small = { ...partsOf('n3', network) };
  Object.defineProperty(small.storage, 'maxRecordBytes', { value: 20_000 });
  const [large] = await Promise.all([begin(partsOf('n1', network)), begin(partsOf('n2', network)), begin(small)]);
  expect((await large.set('a', new Uint8Array(50_000))).outcome).toBe('applied');
  expect((await large.set('b', new Uint8Array(5))).outcome).toBe('applied');
  await expect.poll(() => open.slice(0, 3).every((node) => (node as CasRegister).health().live)).toBe(true);
});

test('oversized compareAndSet values are rejected with an error that names the argument', async () => {
  const options = { ...partsOf('n1'), members: [{ id: 'n1' }] };
  Object.defineProperty(options.storage, 'maxRecordBytes', { value: 20_000 });
  const node = await begin(options);
  const large = new Uint8Array(11_000);
  expect((await node.set('a', large)).outcome).toBe('applied');
  await expect(node.compareAndSet('a', large, large)).rejects.toMatchObject({ code: 'bad-option', option: 'argument' });
});

describe('invalid input causes a clear error and no write', () => {
  test.each([
    ['a list without the node itself', { members: [{ id: 'n2' }] }, { option: 'id' }],
    ['a member twice', { members: [{ id: 'n1' }, { id: 'n1' }] }, { option: 'members' }],
    ['no members', { members: [] }, { option: 'members' }],
    ['a change that is not a function', { changes: { wish: 'more' } }, { option: 'changes.wish' }],
    ['a change with a built-in name', { changes: { set: () => null } }, { option: 'changes' }],
    ['retryMs.max below retryMs.min', { retryMs: { min: 50, max: 5 } }, { option: 'retryMs.max' }],
  ])('%s', async (_what, more, expected) => {
    const options = { ...partsOf('n1'), ...more } as CasRegisterOptions;
    await expect(CasRegister.bootstrap(options)).rejects.toMatchObject({ code: 'bad-option', ...expected });
    expect(options.storage.status()).toMatchObject({ state: 'open', nextPosition: 1 });
  });

  test('invalid keys, values and amounts', async () => {
    const node = await begin({ ...partsOf('n1'), members: [{ id: 'n1' }], valueBytes: 3 });
    const four = bytes('four');
    for (const call of [
      () => node.get(''),
      () => node.get('ä'.repeat(600)),
      () => node.get('\ud800'),
      () => node.get(7 as never),
      () => node.add('a', 0.5),
      () => node.change('a', 'unheard'),
      () => node.set('a', four),
      () => node.set('a', 'x' as never),
      () => node.compareAndSet('a', null, four),
      () => node.compareAndSet('a', 'x' as never, null),
    ])
      await expect(call()).rejects.toMatchObject({ code: 'bad-option' });
  });

  test('storage that has another cluster, has other members, is empty, or is already initialized', async () => {
    const used = new MemoryDisk();
    const start = (how: 'bootstrap' | 'restart', on: MemoryDisk, more: Partial<CasRegisterOptions> = {}) =>
      CasRegister[how]({ ...partsOf('n1', memoryNetwork(), on), members: [{ id: 'n1' }], ...more });
    const node = await start('bootstrap', used);
    await node.set('a', bytes('1'));
    await node.close();
    const refusal = async (starting: Promise<CasRegister>) => {
      const code = await starting.then(
        () => 'none',
        (error) => error.code,
      );
      for (const each of open.splice(0)) await each.close();
      return code;
    };
    expect(await refusal(start('restart', used, { cluster: 'other' }))).toBe('wrong-disk');
    expect(await refusal(start('restart', used, { members: [{ id: 'n1' }, { id: 'n2' }] }))).toBe('other-quorums');
    expect(await refusal(start('bootstrap', used))).toBe('already-begun');
    expect(await refusal(start('restart', new MemoryDisk()))).toBe('not-begun');
  });
});

describe('membership changes', () => {
  const NEW = ['n4', 'n5', 'n6'];
  const voters = NEW.map((id) => ({ id }));

  test('replace all three nodes while serving clients', { tags: 'extended' }, async () => {
    const network = memoryNetwork();
    const nodes: CasRegister[] = await three({}, network);
    let isOver = false;
    const clients = nodes.map(async (_, own) => {
      let count = 0;
      while (!isOver) {
        // A client retries on another node after a failure.
        const { outcome } = await nodes[(own + count) % nodes.length]!.add(`count ${own}`, 1);
        expect(['applied', 'unavailable', 'unknown']).toContain(outcome);
        if (outcome === 'applied') count++;
        else await new Promise((resolve) => setImmediate(resolve));
      }
      return count;
    });
    const fresh: CasRegister[] = [];
    for (const id of NEW) fresh.push(await begin(partsOf(id, network), 'join'));
    expect(fresh[0]!.status().members).toBeNull();
    expect(fresh[0]!.health()).toMatchObject({ live: true, ready: false, reasons: [{ code: 'not-a-member' }] });
    const { outcome } = await nodes[0]!.changeMembers({ voters });
    expect(outcome).toBe('changed');
    const former = nodes.splice(0, 3, ...fresh);
    isOver = true;
    const counts = await Promise.all(clients);
    expect(former[1]!.health().ready).toBe(false);
    for (const node of former) await node.close();
    for (const [i, count] of counts.entries()) {
      const { value } = (await nodes[i]!.get(`count ${i}`)) as { value: Uint8Array | null };
      expect(Number(value && new TextDecoder().decode(value))).toBeGreaterThanOrEqual(count);
    }
    expect(nodes[0]!.status().members).toMatchObject({ era: 3, voters, next: null });
  });

  test('work through the admin API, unless the membership has changed since it was read', async () => {
    const network = memoryNetwork();
    const [node] = await three({}, network);
    await begin(partsOf('n4', network), 'join');
    const ask = async (body: object) => {
      const request = new Request('http://n1/members', {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
      });
      const response = await operatorHandler(node, { insecure: true })(request);
      return [response.status, ((await response.json()) as { outcome?: string }).outcome];
    };
    const from = node.status().members;
    const target = ['n1', 'n2', 'n4'].map((id) => ({ id }));
    expect(await ask({ voters: target, from })).toEqual([200, 'changed']);
    expect(await ask({ voters: [{ id: 'n1' }], from })).toEqual([409, 'members-changed']);
    expect(await ask({ voters: 'n1' })).toEqual([409, 'refused']);
  });
});

test('the members from status() are a valid target', async () => {
  const [n1] = await three();
  expect(await n1.changeMembers(n1.status().members!)).toMatchObject({ outcome: 'changed' });
});
