import { NodeClosed } from '@dsys/core/driver';
import type { Transport } from '@dsys/transport';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { describe, expect, test } from 'vitest';
import { bytes, failuresOf, logged, type PuppetTypes, type Stage, stage, text } from './puppet.ts';

const perform = async ({ driver, clock }: Stage, outputs: Extract<PuppetTypes['input'], { type: 'do' }>['outputs']) => {
  driver.tell({ type: 'do', outputs });
  await clock.settle();
};

test.each([
  [1_000_000, 8, 10],
  [10, 0, 10],
  [70_000, 0, 70_000],
])(
  'in a Buffer of %i bytes, a command at %i of length %i is copied, and retains nothing else',
  async (size, offset, length) => {
    const { driver, clock, puppet } = await stage();
    const buffer = Buffer.alloc(size, 1);
    void driver.propose(buffer.subarray(offset, offset + length));
    buffer.fill(2);
    await clock.settle();
    const [command] = puppet.steps.flatMap(({ input }) => input.commands ?? []);
    expect([command.bytes.length, command.bytes.buffer.byteLength, command.bytes[0]]).toEqual([length, length, 1]);
  },
);

describe('starting a node', () => {
  test('recovers from storage, and passes the boot number, snapshots and next position to the core', async () => {
    const first = await stage();
    await perform(first, [{ type: 'persist', id: 1, writes: ['term 1', 'vote b'] }]);
    const writer = await first.storage.snapshots.create('s1');
    await writer.write(bytes('state'));
    await writer.finish();
    await first.driver.close();

    const again = await stage({ disk: first.disk });
    expect(again.puppet.records.map((record) => text(record.bytes))).toEqual(['term 1', 'vote b']);
    expect(again.puppet.recovery).toEqual({
      id: 'a',
      boot: 2,
      appliedIndex: 0,
      nextPosition: 3,
      snapshots: ['s1'],
      damage: null,
    });
  });

  test('passes the applied index of a durable state machine', async () => {
    const { notebook: stateMachine } = await stage();
    const { puppet } = await stage({ stateMachine: Object.assign(stateMachine, { appliedIndex: () => 7 }) });
    expect(puppet.recovery!.appliedIndex).toBe(7);
  });

  test('performs the outputs of recover first', async () => {
    const one = await stage({
      arrange: (puppet) => {
        puppet.first = [{ type: 'persist', id: 1, writes: ['boot'] }];
      },
    });
    await one.clock.settle();
    expect(one.puppet.seen).toEqual(['persisted 1']);
  });

  test('works without storage and a state machine if the core does not use them', async () => {
    const one = await stage({ storage: undefined, stateMachine: undefined });
    expect(one.puppet.recovery).toMatchObject({ boot: 1, nextPosition: 1, snapshots: [] });
    await perform(one, [{ type: 'send', to: 'a', message: 'hello' }]);
    expect(one.puppet.seen).toEqual(['do', 'receive hello']);
    expect(one.driver.health()).toMatchObject({ live: true, ready: true });
    await one.driver.close();
  });

  test.each([
    [{ type: 'persist', id: 1, writes: ['term 1'] }, 'the core persists, and the node was started without a storage'],
    [{ type: 'apply', index: 1, entries: [{ index: 1, bytes: bytes('x') }], refs: [null] }, 'without a stateMachine'],
  ] as const)('without a component leads to a failure when the core uses it: %j', async (output, message) => {
    const one = await stage({ storage: undefined, stateMachine: undefined });
    const failures = failuresOf(one);
    await perform(one, [output]);
    expect(failures).toMatchObject([{ part: 'core', message: expect.stringContaining(message) }]);
  });

  test('reports log corruption to the core and in a log line', async () => {
    const first = await stage();
    for (const id of [1, 2, 3]) await perform(first, [{ type: 'persist', id, writes: [`w${id}`] }]);
    await first.driver.close();
    first.disk.damage(2);
    const { puppet, lines, driver } = await stage({ disk: first.disk });
    expect(puppet.records.map((record) => text(record.bytes))).toEqual(['w1']);
    expect(puppet.recovery!.damage).toEqual({ resumeAt: 4 });
    expect(lines[0]).toMatchObject({ level: 'error', fields: { node: 'a', first: 2, last: 2 } });
    expect(driver.health()).toMatchObject({ live: true, ready: false, reasons: [{ code: 'log-damaged' }] });
  });

  test('rejects invalid options by name, and leaves the transport and storage open', async () => {
    const network = memoryNetwork({ delivery: 'manual' });
    const good = { transport: network.join('a'), storage: openMemory() };
    await expect(stage({ ...good, id: 'b' })).rejects.toThrow('id must be "a", the ID of the transport, got "b"');
    await expect(stage({ ...good, stateMachine: {} as never })).rejects.toThrow(
      'stateMachine must be an object with apply',
    );
    await expect(stage({ ...good, limits: { lastInputs: 0 } })).rejects.toThrow(
      'limits.lastInputs must be an integer 1..',
    );
    await expect(stage({ ...good, limits: { commandBytes: 1 << 30 } })).rejects.toThrow('limits.commandBytes');
    await expect(
      stage({
        ...good,
        arrange: (puppet) => {
          puppet.first = [{ type: 'persist', id: 2, writes: [] }];
        },
      }),
    ).rejects.toThrow('persist IDs must be consecutive');
    const { driver } = await stage(good);
    await driver.close();
  });

  test('rejects if the signal aborts before or during loading', async () => {
    await expect(stage({ signal: AbortSignal.abort(new Error('enough')) })).rejects.toThrow('enough');
    const first = await stage();
    await perform(first, [{ type: 'persist', id: 1, writes: ['a', 'b'] }]);
    await first.driver.close();
    const storage = openMemory(first.disk);
    const controller = new AbortController();
    const { load } = storage;
    storage.load = async function* () {
      for await (const record of load.call(storage)) {
        controller.abort(new Error('enough'));
        yield record;
      }
    };
    await expect(stage({ storage, signal: controller.signal })).rejects.toThrow('enough');
    expect(storage.status().state).toBe('open');
  });

  test('can be aborted while the disk hangs', async () => {
    const storage = openMemory();
    storage.load = async function* () {
      await new Promise(() => undefined);
    };
    const controller = new AbortController();
    const starting = stage({ storage, signal: controller.signal });
    controller.abort(new Error('enough'));
    await expect(starting).rejects.toThrow('enough');
  });
});

describe('frames', () => {
  test('that arrive between two turns are stepped in order, in one turn', async () => {
    const { puppet, clock, network } = await stage();
    const b = network.join('b');
    for (const message of ['one', 'two', 'three']) b.send('a', bytes(message));
    network.deliver();
    expect(puppet.seen).toEqual([]);
    expect(clock.pending.turns).toBe(1);
    clock.turn();
    expect(puppet.seen).toEqual(['receive one', 'receive two', 'receive three']);
  });

  test('that are invalid are counted, reported and dropped without stopping the node', async () => {
    const { puppet, clock, network, driver, lines } = await stage();
    const rejected: unknown[] = [];
    driver.on('rejected', (event) => rejected.push(event));
    const b = network.join('b');
    for (const message of ['bad', 'bug', 'good']) b.send('a', bytes(message));
    network.deliver();
    clock.turn();
    expect(puppet.seen).toEqual(['receive good']);
    expect(driver.status().counts.rejected).toEqual({ full: 0, unverified: 0, malformed: 2 });
    expect(rejected).toEqual([
      { from: 'b', reason: 'malformed', detail: 'message at byte 0: expected better, found bad' },
      { from: 'b', reason: 'malformed', detail: 'not a DecodeError: TypeError: a decoder with a fault' },
    ]);
    // The log has one line, regardless of the number of frames.
    expect(lines.filter(({ level }) => level === 'warn')).toHaveLength(1);
    clock.advance(1000);
    b.send('a', bytes('bad'));
    network.deliver();
    expect(lines.filter(({ level }) => level === 'warn').at(-1)!.fields).toMatchObject({ from: 'b', since: 2 });
  });

  test('above the inbox limit are dropped and counted', async () => {
    const { puppet, clock, network, driver } = await stage({ limits: { inboxFrames: 2 } });
    const b = network.join('b');
    for (const message of ['one', 'two', 'three']) b.send('a', bytes(message));
    network.deliver();
    expect(driver.status()).toMatchObject({ waitingFrames: 2, counts: { framesReceived: 3, rejected: { full: 1 } } });
    clock.turn();
    expect(puppet.seen).toEqual(['receive one', 'receive two']);
    b.send('a', bytes('four'));
    network.deliver();
    clock.turn();
    expect(puppet.seen).toHaveLength(3);
  });

  test('above the byte limit are dropped, unless the inbox is empty', async () => {
    const { puppet, clock, network } = await stage({ limits: { inboxBytes: 6 } });
    const b = network.join('b');
    for (const message of ['too large', 'no']) b.send('a', bytes(message));
    network.deliver();
    clock.turn();
    for (const message of ['two', 'x', 'no']) b.send('a', bytes(message));
    network.deliver();
    clock.turn();
    expect(puppet.seen).toEqual(['receive too large', 'receive two', 'receive x']);
  });

  test('from a flooding peer leave inbox slots for other peers', async () => {
    const { puppet, clock, network, driver } = await stage({ limits: { inboxFrames: 10 } });
    const [b, c, d] = [network.join('b'), network.join('c'), network.join('d')];
    for (let i = 0; i < 20; i++) b.send('a', bytes(`b${i}`));
    for (const peer of [c, d]) peer.send('a', bytes('hello'));
    network.deliver();
    expect(driver.status().counts.rejected.full).toBe(15);
    clock.turn();
    expect(puppet.seen.filter((seen) => seen === 'receive hello')).toHaveLength(2);
    for (let i = 0; i < 20; i++) b.send('a', bytes('again'));
    network.deliver();
    expect(driver.status().waitingFrames).toBe(6);
  });

  test('from a flooding peer leave inbox bytes for other peers', async () => {
    const { puppet, clock, network } = await stage({ limits: { inboxBytes: 40 } });
    const [b, c] = [network.join('b'), network.join('c')];
    for (let i = 0; i < 20; i++) b.send('a', bytes('four'));
    c.send('a', bytes('hello'));
    network.deliver();
    clock.turn();
    expect(puppet.seen.filter((seen) => seen === 'receive four')).toHaveLength(5);
    expect(puppet.seen).toContain('receive hello');
  });

  test('to several peers are encoded once', async () => {
    const one = await stage();
    const [b, c] = [one.network.join('b'), one.network.join('c')];
    const got: string[] = [];
    b.receive((from, frame) => got.push(`b ${from} ${text(frame)}`));
    c.receive((from, frame) => got.push(`c ${from} ${text(frame)}`));
    await perform(one, [{ type: 'send', to: ['b', 'c'], message: 'hello' }]);
    one.network.deliver();
    expect(got).toEqual(['b a hello', 'c a hello']);
    expect(one.puppet.encodes).toBe(1);
    expect(one.driver.status().counts.sent).toMatchObject({ queued: 2 });
  });

  test('to the node itself pass through the codec, and are received in a later step', async () => {
    const one = await stage();
    one.puppet.play = (input) =>
      input.type === 'receive' && input.message === 'one' ? [{ type: 'send', to: 'a', message: 'two' }] : [];
    await perform(one, [{ type: 'send', to: ['a', 'b'], message: 'one' }]);
    expect(one.puppet.seen).toEqual(['do', 'receive one', 'receive two']);
    expect(one.puppet.steps.map(({ input }) => (input.type === 'receive' ? input.from : null))).toEqual([
      null,
      'a',
      'a',
    ]);
    expect(one.driver.status().counts.sent).toMatchObject({ 'unknown-peer': 1 });
    await perform(one, [{ type: 'send', to: 'a', message: 'bad' }]);
    expect(one.driver.status().state).toBe('running');
  });

  test('to an unknown peer or through a throwing transport count as lost', async () => {
    const { network } = await stage();
    const transport = network.join('x');
    const odd: Transport = Object.assign(Object.create(transport) as Transport, { self: 'a' });
    const one = await stage({ transport: odd });
    await perform(one, [{ type: 'send', to: 'nobody', message: 'hello' }]);
    odd.send = () => {
      throw new Error('a transport never throws');
    };
    await perform(one, [{ type: 'send', to: 'b', message: 'hello' }]);
    expect(one.driver.status().counts.sent).toMatchObject({ queued: 0, full: 1, 'unknown-peer': 1 });
    expect(one.driver.status().state).toBe('running');
  });
});

describe('a frame authenticator', () => {
  const sealed = (to: string, frame: Uint8Array) => bytes(`${to}!${text(frame)}`);
  const opened = (frame: Uint8Array) => {
    const [to, message] = text(frame).split('!');
    return to === 'a' ? bytes(message!) : null;
  };

  test('seals each receiver’s frame, and frames that it rejects are never decoded', async () => {
    const one = await stage({ guard: { open: (_from, frame) => opened(frame), seal: sealed } });
    const b = one.network.join('b');
    const got: string[] = [];
    b.receive((_from, frame) => got.push(text(frame)));
    await perform(one, [{ type: 'send', to: ['b'], message: 'hello' }]);
    for (const frame of ['a!yes', 'c!no', 'a!bad']) b.send('a', bytes(frame));
    one.network.deliver();
    await one.clock.settle();
    expect(got).toEqual(['b!hello']);
    expect(one.puppet.seen.slice(1)).toEqual(['receive yes']);
    expect(one.driver.status().counts.rejected).toEqual({ full: 0, unverified: 1, malformed: 1 });
  });

  test('that is asynchronous keeps each peer’s frames in order without delaying other peers', async () => {
    const open = new Map<string, (frame: Uint8Array | null) => void>();
    const guard = {
      seal: sealed,
      open: (_from: string, frame: Uint8Array) =>
        text(frame).startsWith('slow')
          ? new Promise<Uint8Array | null>((resolve) => open.set(text(frame), resolve))
          : frame,
    };
    const { puppet, clock, network, driver } = await stage({ guard });
    const [b, c] = [network.join('b'), network.join('c')];
    for (const frame of ['slow1', 'quick', 'slow2']) b.send('a', bytes(frame));
    c.send('a', bytes('other'));
    network.deliver();
    await clock.settle();
    expect(puppet.seen).toEqual(['receive other']);
    open.get('slow2')!(bytes('slow2'));
    await clock.settle();
    expect(driver.status().waitingFrames).toBe(3);
    open.get('slow1')!(null);
    await clock.settle();
    expect(puppet.seen).toEqual(['receive other', 'receive quick', 'receive slow2']);
    expect(driver.status()).toMatchObject({ waitingFrames: 0, counts: { rejected: { unverified: 1 } } });
  });
});

describe('proposals', () => {
  test('of one turn are one input and one flush, and each gets its own result', async () => {
    const { puppet, clock, driver, storage } = await stage();
    puppet.play = logged();
    const answers = ['x', 'y', 'z'].map((command) => driver.propose(bytes(command)));
    await clock.settle();
    expect(puppet.seen).toEqual(['propose x y z', 'persisted 1', 'applied 3']);
    expect(storage.status().flushes).toBe(1);
    expect(await Promise.all(answers)).toEqual(
      [1, 2, 3].map((index) => ({ outcome: 'applied', index, result: bytes(`#${index}`) })),
    );
  });

  test('are stepped after the frames of their turn, and before other requests', async () => {
    const { puppet, clock, driver, network } = await stage();
    void driver.ask((ref) => ({ type: 'read', ref }));
    void driver.propose(bytes('x'));
    network.join('b').send('a', bytes('hello'));
    network.deliver();
    await clock.settle();
    expect(puppet.seen).toEqual(['receive hello', 'propose x', 'read']);
  });

  test('made during a flush share the next flush', async () => {
    const { puppet, clock, driver, storage } = await stage();
    puppet.play = logged();
    storage.hang();
    const first = driver.propose(bytes('x'));
    await clock.settle();
    const more = [driver.propose(bytes('y'))];
    await clock.settle();
    more.push(driver.propose(bytes('z')));
    await clock.settle();
    expect(puppet.seen).toEqual(['propose x', 'propose y', 'propose z']);
    storage.unhang();
    await clock.settle();
    await Promise.all([first, ...more]);
    expect(puppet.seen.slice(3)).toEqual(['persisted 1', 'applied 1', 'persisted 3', 'applied 3']);
    expect(storage.status().flushes).toBe(2);
  });

  test('are rejected if they are too large, are not bytes, or the node is closed', async () => {
    const { driver } = await stage({ limits: { commandBytes: 3 } });
    await expect(driver.propose(bytes('four'))).rejects.toThrow(RangeError);
    await expect(driver.propose('x' as never)).rejects.toThrow('command must be a Uint8Array, got "x"');
    await driver.close();
    await expect(driver.propose(bytes('x'))).rejects.toThrow(NodeClosed);
    await expect(driver.ask((ref) => ({ type: 'read', ref }))).rejects.toMatchObject({ code: 'node-closed' });
  });

  test('that are aborted resolve with unknown, and are skipped if not yet stepped', async () => {
    const { puppet, clock, driver } = await stage();
    puppet.play = logged();
    const controller = new AbortController();
    const { signal } = controller;
    const stepped = driver.propose(bytes('x'), { signal });
    clock.turn();
    const waiting = [driver.propose(bytes('y'), { signal }), driver.ask((ref) => ({ type: 'read', ref }), { signal })];
    controller.abort();
    waiting.push(driver.propose(bytes('z'), { signal }));
    expect(await Promise.all([stepped, ...waiting])).toEqual(Array(4).fill({ outcome: 'unknown' }));
    await clock.settle();
    expect(puppet.seen).toEqual(['propose x', 'persisted 1', 'applied 1']);
    expect(driver.status().outstanding).toEqual({ count: 0, bytes: 0 });
    expect(driver.status().counts.answers).toEqual(new Map([['unknown', 3]]));
  });

  test('above the limits return busy immediately, until there is capacity', async () => {
    const { puppet, clock, driver, storage } = await stage({ limits: { outstanding: 2 } });
    puppet.play = logged();
    storage.hang();
    const first = [driver.propose(bytes('x')), driver.propose(bytes('y'))];
    expect(await driver.propose(bytes('z'))).toEqual({ outcome: 'busy' });
    expect(await driver.ask((ref) => ({ type: 'read', ref }))).toEqual({ outcome: 'busy' });
    expect(driver.health()).toMatchObject({ live: true, ready: false, reasons: [{ code: 'overloaded' }] });
    let hasRoom = false;
    const room = driver.waitForCapacity().then(() => (hasRoom = true));
    await clock.settle();
    expect(hasRoom).toBe(false);
    storage.unhang();
    await clock.settle();
    await room;
    await Promise.all(first);
    expect(driver.health().ready).toBe(true);
  });

  test('share the byte limit with protocol-specific requests', async () => {
    const { puppet, driver, storage } = await stage({ limits: { outstandingBytes: 100 } });
    puppet.play = logged();
    storage.hang();
    const read = (bytes) => driver.ask((ref) => ({ type: 'read', ref }), { bytes });
    void read(99);
    void read(1);
    expect(driver.status().outstanding).toEqual({ count: 2, bytes: 100 });
    expect(await read(1)).toEqual({ outcome: 'busy' });
    await expect(read(-1)).rejects.toThrow(/bytes must be 0 or more/);
  });

  test('have capacity only once the protocol’s own limits have capacity too', async () => {
    const { puppet, clock, driver } = await stage();
    let [isFree, hasRoom] = [false, false];
    void driver.waitForCapacity(() => isFree).then(() => (hasRoom = true));
    await clock.settle();
    expect(hasRoom).toBe(false);
    puppet.play = () => {
      isFree = true;
      return [];
    };
    void driver.propose(bytes('a'));
    await clock.settle();
    expect(hasRoom).toBe(true);
  });

  test('leave nothing pending if building the input throws', async () => {
    const { driver } = await stage();
    const making = driver.ask(() => {
      throw new Error('no such member');
    });
    await expect(making).rejects.toThrow('no such member');
    expect(driver.status().outstanding.count).toBe(0);
  });

  test('wait for the core, which must respond to each request once', async () => {
    const one = await stage();
    one.puppet.play = (input) =>
      input.type === 'read' ? [{ type: 'answer', ref: input.ref, answer: { outcome: 'said', what: 'hi' } }] : [];
    const answer = one.driver.ask((ref) => ({ type: 'read', ref }));
    await one.clock.settle();
    expect(await answer).toEqual({ outcome: 'said', what: 'hi' });
    const failures = failuresOf(one);
    await perform(one, [{ type: 'answer', ref: 1, answer: { outcome: 'unknown' } }]);
    expect(failures).toMatchObject([
      { part: 'core', message: expect.stringContaining('must respond to each ref once') },
    ]);
  });
});

describe('shutdown', () => {
  test('resolves all pending requests, closes the transport and storage, and leaves no timer or turn', async () => {
    const { puppet, clock, driver, storage, network } = await stage();
    puppet.wakeAt = 5000;
    puppet.play = logged();
    storage.hang(1);
    await perform({ driver, clock } as Stage, []);
    const answers = [driver.propose(bytes('x'))];
    await clock.settle();
    storage.hang();
    answers.push(driver.propose(bytes('y')));
    clock.turn();
    const asked = driver.ask((ref) => ({ type: 'read', ref }));
    const closing = driver.close();
    expect(driver.close()).toBe(closing);
    expect(await Promise.all([...answers, asked])).toEqual([
      { outcome: 'applied', index: 1, result: bytes('#1') },
      { outcome: 'unknown' },
      { outcome: 'unknown' },
    ]);
    expect(driver.status().state).toBe('closing');
    storage.unhang();
    await closing;
    expect(driver.status().state).toBe('closed');
    expect(driver.health()).toMatchObject({ live: false, ready: false, reasons: [{ code: 'closed' }] });
    expect(storage.status().state).toBe('closed');
    expect(network.ids).toEqual([]);
    expect(clock.pending).toEqual({ wakers: 0, turns: 0 });
    await driver[Symbol.asyncDispose]();
    expect(() => driver.tell({ type: 'do', outputs: [] })).toThrow('node a is closed');
  });

  test('with abandon does not wait for the disk, even after a waiting close', async () => {
    const { puppet, clock, driver, storage, lines } = await stage();
    puppet.play = logged();
    storage.hang();
    void driver.propose(bytes('x'));
    await clock.settle();
    const waits = driver.close();
    await driver.close({ abandon: true });
    await waits;
    expect(driver.status().state).toBe('closed');
    await clock.settle();
    expect(lines.filter(({ level }) => level === 'error')).toEqual([]);
  });

  test('completes and logs the error if the state machine fails meanwhile', async () => {
    const { puppet, clock, driver, notebook, lines } = await stage();
    puppet.play = logged();
    notebook.holds = true;
    void driver.propose(bytes('x'));
    await clock.settle();
    const closing = driver.close();
    notebook.notes = null as never; // Makes `apply` throw.
    notebook.release();
    await closing;
    expect(lines.at(-1)).toMatchObject({ level: 'error', fields: { part: 'state-machine' } });
    expect(driver.status().state).toBe('closed');
  });

  test('waits for the state machine’s work in flight', async () => {
    const { puppet, clock, driver, notebook } = await stage();
    puppet.play = logged();
    notebook.holds = true;
    void driver.propose(bytes('x'));
    await clock.settle();
    let isClosed = false;
    const closing = driver.close().then(() => (isClosed = true));
    await clock.settle();
    expect(isClosed).toBe(false);
    notebook.release();
    await closing;
    expect(notebook.notes).toEqual(['x']);
  });

  test('can be started by a listener in the middle of a step', async () => {
    const one = await stage();
    one.driver.on('event', () => void one.driver.close());
    one.driver.tell({
      type: 'do',
      outputs: [
        { type: 'event', event: { type: 'told', what: 'bye' } },
        { type: 'persist', id: 1, writes: ['never written'] },
      ],
    });
    await one.clock.settle();
    await one.driver.close();
    expect(one.disk.inspect()).toEqual([]);
    expect(one.lines.filter(({ level }) => level === 'error')).toEqual([]);
  });
});

describe('peers other than the node itself are passed to the transport', () => {
  const peer = (id: string, port = 1) => ({ id, address: `${id}:${port}` });

  async function withOdd() {
    const { network } = await stage();
    const taken: string[] = [];
    const odd: Transport = Object.assign(Object.create(network.join('x')) as Transport, { self: 'a' });
    odd.setPeers = (peers) => {
      for (const [id, address] of peers) if (address.endsWith(':0')) throw new RangeError(`no such address of ${id}`);
      taken.push([...peers.values()].sort().join(' '));
    };
    const one = await stage({ transport: odd });
    const tell = (...peers: { id: string; address: string }[]) => perform(one, [{ type: 'peers', peers }]);
    return { one, taken, tell };
  }

  test('in a single call if it accepts them', async () => {
    const { taken, tell } = await withOdd();
    await tell(peer('a'), peer('b'));
    expect(taken).toEqual(['b:1']);
  });

  test('a rejected address neither stops the node nor excludes other peers', async () => {
    const { one, taken, tell } = await withOdd();
    await tell(peer('b'), peer('c', 0), peer('d', 0), peer('e'));
    expect(taken.at(-1)).toBe('b:1 e:1');
    const errors = one.lines.filter(({ level }) => level === 'error').map(({ fields }) => fields?.['error']);
    expect(errors).toEqual(['RangeError: no such address of c', 'RangeError: no such address of d']);
    expect(one.driver.status().state).toBe('running');
  });

  test('remaining peers are never dropped temporarily, and a peer with an invalid new address keeps its old one', async () => {
    const { taken, tell } = await withOdd();
    await tell(peer('b'), peer('c'), peer('d'));
    const before = taken.length;
    await tell(peer('e', 0), peer('c', 0), peer('b'), peer('f'));
    expect(taken.at(-1)).toBe('b:1 c:1 f:1');
    expect(taken.slice(before).every((list) => list.startsWith('b:1 c:1'))).toBe(true);
  });

  describe('on a restart', () => {
    /** The log contains b, c and d. The transport is configured with other addresses for b and c. */
    async function again(...newcomers: string[]) {
      const first = await stage();
      await perform(first, [{ type: 'persist', id: 1, writes: ['begun'] }]);
      await first.driver.close();
      const transport: Transport = first.network.join('x');
      const taken: string[] = [];
      const opened = new Map([['b', 'new:1'], ['c', 'new:2'], ...newcomers.map((id) => [id, `${id}:1`] as const)]);
      const withAddresses = Object.assign(Object.create(transport) as Transport, {
        self: 'a',
        peerAddresses: () => opened,
      });
      withAddresses.setPeers = (peers) => taken.push([...peers].map(([id, address]) => `${id}@${address}`).join(' '));
      const outputs = (...peers: { id: string; address: string }[]) => [{ type: 'peers' as const, peers }];
      const one = await stage({
        transport: withAddresses,
        disk: first.disk,
        arrange: (puppet) => {
          puppet.first = outputs(peer('b'), peer('c'), peer('d'));
        },
      });
      return { one, taken, tell: (...peers: { id: string; address: string }[]) => perform(one, outputs(...peers)) };
    }

    test('the configured addresses take precedence, with a log line', async () => {
      const { one, taken } = await again();
      expect(taken).toEqual(['b@new:1 c@new:2 d@d:1']);
      expect(one.driver.status().peers).toEqual([
        { id: 'b', address: 'new:1' },
        { id: 'c', address: 'new:2' },
        peer('d'),
      ]);
      const said = one.lines.filter(({ level }) => level === 'warn').map(({ fields }) => fields);
      expect(said).toMatchObject([
        { peer: 'b', address: 'new:1', logged: 'b:1' },
        { peer: 'c', address: 'new:2', logged: 'c:1' },
      ]);
    });

    test('a configured peer that is not in the log remains a peer until the membership changes', async () => {
      const { taken, tell } = await again('e', 'a');
      expect(taken).toEqual(['e@e:1 b@new:1 c@new:2 d@d:1']);
      await tell(peer('b', 5), peer('c'), peer('d'));
      expect(taken.at(-1)).toBe('e@e:1 b@b:5 c@new:2 d@d:1');
      await tell(peer('b', 5), peer('c'));
      expect(taken.at(-1)).toBe('b@b:5 c@new:2');
    });

    test('a newer address in the log takes precedence from then on, even if it later reverts', async () => {
      const { one, taken, tell } = await again();
      await tell(peer('b', 5), peer('c'), peer('d'));
      expect(taken.at(-1)).toBe('b@b:5 c@new:2 d@d:1');
      await tell(peer('b'), peer('c'), peer('d'));
      expect(taken.at(-1)).toBe('b@b:1 c@new:2 d@d:1');
      const said = one.lines
        .filter(({ message }) => message.includes('address of a peer changed'))
        .map(({ fields }) => fields);
      expect(said).toMatchObject([
        { peer: 'b', address: 'b:5', before: 'new:1' },
        { peer: 'b', address: 'b:1', before: 'b:5' },
      ]);
    });
  });
});
