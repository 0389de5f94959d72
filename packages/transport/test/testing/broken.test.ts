/**
 * Tests the conformance suite with transports that each violate one guarantee, and names the test that must detect it.
 */
import { expect, test } from 'vitest';
import type { Flushable, WatchedTransport } from '../../src/index.ts';
import { type Lane, memoryNetwork, type NodeId, type SendResult, type Transport } from '../../src/index.ts';
import { type TransportHarness, transportCases } from '../../src/testing/index.ts';
import { MEMORY, memoryHarness } from '../memory/harness.ts';

type OnFrame = (from: NodeId, frame: Uint8Array) => void;

/** Overrides the faulty methods. The others come from the in-memory transport. */
type Break = (sound: Transport, harness: TransportHarness) => Partial<Transport & Flushable>;

interface Broken {
  readonly fault: string;
  readonly noticedBy: string;
  readonly breakIt: Break;
}

const WHOLE = 'frames of any size arrive intact, with the ID of their sender';
const ORDER = 'frames of a lane arrive in order, at most once, none of them merged or split';
const KEPT = 'a received frame is not modified by later frames';
const SENDERS = 'the sender’s bytes are neither changed nor detached, and one frame may go to several peers';
const BOUNDED = 'the queue for a stalled peer is bounded in bytes, and drains in order when the peer resumes';
const FRAMES = 'the queue is also bounded in the number of frames';
const RECONNECT = 'a broken connection is re-established, and its queued frames are dropped';
const CLOSED = 'after close nothing is sent or received, and close may be called again';

/** Intercepts each frame before the receiver gets it. */
const receiving = (sound: Transport, through: (onFrame: OnFrame) => OnFrame): Partial<Transport> => ({
  receive: (onFrame) => sound.receive(through(onFrame)),
});

/** Buffers and retries the frames that the correct transport rejects, which makes the queue unbounded. */
function hoard(sound: Transport, isHoarded: (result: SendResult) => boolean): Partial<Transport> {
  const kept: [NodeId, Uint8Array, Lane | undefined][] = [];
  const flush = (): void => {
    while (kept.length > 0 && sound.send(...kept[0]!) === 'queued') kept.shift();
  };
  return {
    send(to, frame, lane) {
      if (kept.length > 0) flush();
      const result = kept.length > 0 ? 'full' : sound.send(to, frame, lane);
      if (!isHoarded(result)) return result;
      kept.push([to, frame, lane]);
      void sound.writable(to, lane).then(flush);
      return 'queued';
    },
  };
}

/** Calls `offline` in place of `send` while the peer is disconnected. */
function whileCut(sound: Transport, offline: Transport['send']): Partial<Transport> {
  const down = new Set<NodeId>();
  (sound as WatchedTransport).on('down', ({ peer }) => down.add(peer));
  (sound as WatchedTransport).on('up', ({ peer }) => down.delete(peer));
  return { send: (to, frame, lane) => (down.has(to) ? offline(to, frame, lane) : sound.send(to, frame, lane)) };
}

const alwaysFlushed: Break = (sound) => ({
  flushAndClose: (options) => (sound as Transport & Flushable).flushAndClose(options).then(() => true),
});

const BROKEN: readonly Broken[] = [
  {
    fault: 'throws while its connection is cut',
    noticedBy: 'send never throws in any state',
    breakIt: (sound) =>
      whileCut(sound, () => {
        throw new Error('not connected');
      }),
  },
  ...['a', 'b'].map(
    (id): Broken => ({
      fault: `keeps the frames that ${id} sends while offline`,
      noticedBy: 'both directions and both lanes flow again after a reconnect, in order',
      breakIt(sound) {
        const kept: Parameters<Transport['send']>[] = [];
        (sound as WatchedTransport).on('up', () => {
          for (const call of kept.splice(0)) sound.send(...call);
        });
        return whileCut(sound, (...call) => {
          if (sound.self === id) kept.push(call);
          return 'queued';
        });
      },
    }),
  ),
  { fault: 'has an address as its self', noticedBy: WHOLE, breakIt: ({ self }) => ({ self: `${self}:7000` }) },
  {
    fault: 'sends on the bulk lane by default',
    noticedBy: 'control never waits behind bulk',
    breakIt: (sound) => ({ send: (to, frame, lane = 'bulk') => sound.send(to, frame, lane) }),
  },
  {
    fault: 'waits for the bulk lane by default',
    noticedBy: 'control never waits behind bulk',
    breakIt: (sound) => ({ writable: (to, lane = 'bulk') => sound.writable(to, lane) }),
  },
  {
    fault: 'is writable before the rejected frame fits',
    noticedBy: BOUNDED,
    breakIt(sound) {
      let isEarly = false;
      return {
        writable: (to, lane) => sound.writable(to, lane).then(() => void (isEarly = true)),
        send: (to, frame, lane) => (isEarly && frame.length > 1000 ? 'full' : sound.send(to, frame, lane)),
      };
    },
  },
  {
    fault: 'leaves writable pending when it closes',
    noticedBy: 'close resolves pending writable calls',
    breakIt: (sound) => ({
      async writable(to, lane) {
        await sound.writable(to, lane);
        if (sound.send(sound.self, new Uint8Array(0)) === 'closed') await new Promise(() => undefined);
      },
    }),
  },
  {
    fault: 'still lists a removed peer',
    noticedBy: 'setPeers drops a removed peer and its queued frames, and the peer can be added again',
    breakIt: () => ({ peerAddresses: () => new Map(['b', 'c'].map((id) => [id, ''])) }),
  },
  {
    fault: 'reports a flush that timed out as complete',
    noticedBy: 'flushAndClose resolves to false at its deadline if the peer does not read',
    breakIt: alwaysFlushed,
  },
  {
    fault: 'reports a dropped frame as flushed',
    noticedBy: 'flushAndClose resolves to false if a frame was dropped for a disconnected peer',
    breakIt: alwaysFlushed,
  },
  {
    fault: 'turns text into zeros',
    noticedBy: 'text and other values that are not bytes are refused as wrong-type, and the connection keeps working',
    breakIt: (sound) => ({
      send: (to, frame, lane) => sound.send(to, typeof frame === 'string' ? Uint8Array.from(frame) : frame, lane),
    }),
  },
  {
    fault: 'closes without flushing',
    noticedBy: 'flushAndClose delivers the queued frames of both lanes before it resolves to true',
    breakIt: (sound) => ({ flushAndClose: () => sound.close().then(() => true) }),
  },
  {
    fault: 'delivers inside send',
    noticedBy: 'a receiver is never called from inside send, even if a receiver sends',
    breakIt(sound, harness) {
      const receivers = receiversOf(harness);
      return {
        receive(onFrame) {
          receivers.set(sound.self, onFrame);
          return sound.receive(onFrame);
        },
        send(to, frame, lane) {
          const receiver = receivers.get(to);
          if (receiver === undefined) return sound.send(to, frame, lane);
          receiver(sound.self, frame);
          return 'queued';
        },
      };
    },
  },
  {
    fault: 'delivers a frame twice now and then',
    noticedBy: ORDER,
    breakIt(sound) {
      let count = 0;
      return receiving(sound, (onFrame) => (from, frame) => {
        onFrame(from, frame);
        if (++count % 50 === 0) onFrame(from, frame);
      });
    },
  },
  {
    fault: 'lets a frame overtake another',
    noticedBy: ORDER,
    breakIt(sound) {
      let held: Uint8Array | null = null;
      let count = 0;
      return receiving(sound, (onFrame) => (from, frame) => {
        if (++count === 1000) held = frame;
        else onFrame(from, frame);
        if (count === 1002) onFrame(from, held!);
      });
    },
  },
  {
    fault: 'silently loses a frame in the middle',
    noticedBy: ORDER,
    breakIt(sound) {
      let count = 0;
      return receiving(sound, (onFrame) => (from, frame) => {
        if (++count !== 1500) onFrame(from, frame);
      });
    },
  },
  {
    fault: 'cuts frames at 65,535 bytes',
    noticedBy: WHOLE,
    breakIt: (sound) => receiving(sound, (onFrame) => (from, frame) => onFrame(from, frame.subarray(0, 65_535))),
  },
  {
    fault: 'merges two frames that come together',
    noticedBy: ORDER,
    breakIt(sound) {
      let first: Uint8Array | null = null;
      return receiving(sound, (onFrame) => (from, frame) => {
        if (first !== null) {
          onFrame(from, Uint8Array.from([...first, ...frame]));
          first = null;
        } else if (frame.length === 4 + ((100 * 7919) % 700)) first = frame;
        else onFrame(from, frame);
      });
    },
  },
  {
    fault: 'swallows empty frames',
    noticedBy: WHOLE,
    breakIt: (sound) =>
      receiving(sound, (onFrame) => (from, frame) => {
        if (frame.length > 0) onFrame(from, frame);
      }),
  },
  {
    fault: 'alters a byte of large frames',
    noticedBy: WHOLE,
    breakIt: (sound) =>
      receiving(sound, (onFrame) => (from, frame) => {
        const altered = frame.slice();
        if (frame.length > 200_000) altered[150_000]! ^= 0x20;
        onFrame(from, altered);
      }),
  },
  {
    fault: 'hands out one buffer for all frames',
    noticedBy: KEPT,
    breakIt(sound) {
      const buffer = new Uint8Array(sound.maxFrameBytes);
      return receiving(sound, (onFrame) => (from, frame) => {
        buffer.set(frame);
        onFrame(from, buffer.subarray(0, frame.length));
      });
    },
  },
  {
    fault: 'detaches the sender’s buffer, as a transfer to a worker does',
    noticedBy: SENDERS,
    breakIt: (sound) => ({
      send(to, frame, lane) {
        const { byteOffset, length } = frame;
        return sound.send(
          to,
          new Uint8Array(
            structuredClone(frame.buffer, { transfer: [frame.buffer as ArrayBuffer] }),
            byteOffset,
            length,
          ),
          lane,
        );
      },
    }),
  },
  {
    fault: 'sends all of the buffer that a frame is a view into',
    noticedBy: SENDERS,
    breakIt: (sound) => ({ send: (to, frame, lane) => sound.send(to, new Uint8Array(frame.buffer), lane) }),
  },
  {
    fault: 'masks the bytes in place',
    noticedBy: SENDERS,
    breakIt: (sound) => ({
      send(to, frame, lane) {
        const copy = frame.slice();
        for (let i = 0; i < frame.length; i++) frame[i]! ^= 0x55;
        return sound.send(to, copy, lane);
      },
    }),
  },
  {
    fault: 'throws instead of returning unknown-peer',
    noticedBy: 'sending to an unknown peer or to the node itself returns unknown-peer, and writable does not wait',
    breakIt: (sound) => ({
      send(to, frame, lane) {
        const result = sound.send(to, frame, lane);
        if (result === 'unknown-peer') throw new Error(`no peer ${to}`);
        return result;
      },
    }),
  },
  {
    fault: 'throws when it is closed',
    noticedBy: 'send never throws in any state',
    breakIt: (sound) => ({
      send(to, frame, lane) {
        const result = sound.send(to, frame, lane);
        if (result === 'closed') throw new Error('closed');
        return result;
      },
    }),
  },
  {
    fault: 'returns a promise from send',
    noticedBy: 'send never throws in any state',
    breakIt: (sound) => ({
      send: (to, frame, lane) => Promise.resolve(sound.send(to, frame, lane)) as unknown as SendResult,
    }),
  },
  {
    fault: 'delivers after close what had come before',
    noticedBy: CLOSED,
    breakIt(sound) {
      let late: (() => void) | null = null;
      return {
        receive(onFrame) {
          late = () => onFrame('a', new Uint8Array(1));
          return sound.receive(onFrame);
        },
        async close() {
          await sound.close();
          await null;
          late?.();
        },
      };
    },
  },
  {
    fault: 'keeps calling a removed receiver',
    noticedBy: 'a removed receiver is not called, and frames are dropped while there is no receiver',
    breakIt(sound) {
      let current: OnFrame | null = null;
      let isOn = false;
      return {
        receive(onFrame) {
          current = onFrame;
          if (!isOn) sound.receive((from, frame) => current!(from, frame));
          isOn = true;
          return () => undefined;
        },
      };
    },
  },
  {
    fault: 'takes a second receiver in place of the first',
    noticedBy: 'a second receiver is rejected, and the first keeps receiving',
    breakIt(sound) {
      let stop: (() => void) | null = null;
      return {
        receive(onFrame) {
          stop?.();
          stop = sound.receive(onFrame);
          return stop;
        },
      };
    },
  },
  {
    fault: 'keeps frames for whoever receives next',
    noticedBy: 'a removed receiver is not called, and frames are dropped while there is no receiver',
    breakIt(sound) {
      const kept: [NodeId, Uint8Array][] = [];
      let receiver: OnFrame | null = null;
      sound.receive((from, frame) => {
        if (receiver === null) kept.push([from, frame]);
        else receiver(from, frame);
      });
      return {
        receive(onFrame) {
          if (receiver !== null) throw new TypeError('there is one');
          receiver = onFrame;
          for (const [from, frame] of kept.splice(0)) onFrame(from, frame);
          let isIn = true;
          return () => {
            if (isIn) receiver = null;
            isIn = false;
          };
        },
      };
    },
  },
  {
    fault: 'has a writable that never resolves',
    noticedBy: BOUNDED,
    breakIt: () => ({ writable: () => new Promise(() => undefined) }),
  },
  {
    fault: 'has a writable that always resolves',
    noticedBy: BOUNDED,
    breakIt: () => ({ writable: async () => undefined }),
  },
  {
    fault: 'has queues without bounds',
    noticedBy: BOUNDED,
    breakIt: (sound) => hoard(sound, (result) => result === 'full'),
  },
  {
    fault: 'counts bytes and not frames',
    noticedBy: FRAMES,
    breakIt(sound) {
      const small = hoard(sound, (result) => result === 'full');
      return {
        send: (to, frame, lane) => (frame.length < 8 ? small.send!(to, frame, lane) : sound.send(to, frame, lane)),
      };
    },
  },
  {
    fault: 'puts control behind bulk',
    noticedBy: 'control never waits behind bulk',
    breakIt: (sound) => ({
      send: (to, frame) => sound.send(to, frame, 'bulk'),
      writable: (to) => sound.writable(to, 'bulk'),
    }),
  },
  {
    fault: 'keeps frames over a reconnect',
    noticedBy: RECONNECT,
    breakIt(sound) {
      const recent: Uint8Array[] = [];
      (sound as unknown as { on(name: 'down' | 'up', then: () => void): void }).on('up', () => {
        for (const frame of recent.splice(0)) sound.send('b', frame);
      });
      return {
        send(to, frame, lane) {
          if (to === 'b' && recent.length < 100) recent.push(frame);
          return sound.send(to, frame, lane);
        },
      };
    },
  },
  {
    fault: 'takes every frame to be from the same peer',
    noticedBy: WHOLE,
    breakIt(sound) {
      let first: NodeId | null = null;
      return receiving(sound, (onFrame) => (from, frame) => {
        first ??= from;
        onFrame(first, frame);
      });
    },
  },
  {
    fault: 'accepts oversized frames',
    noticedBy: 'a frame of the maximum size arrives, and a larger one is rejected as too-large',
    breakIt: (sound) => ({
      send(to, frame, lane) {
        const result = sound.send(to, frame, lane);
        if (result !== 'too-large') return result;
        return sound.send(to, frame.subarray(0, sound.maxFrameBytes), lane);
      },
    }),
  },
  {
    fault: 'keeps delivering frames from a removed peer',
    noticedBy: 'setPeers drops a removed peer and its queued frames, and the peer can be added again',
    breakIt(sound) {
      let named: ReadonlyMap<NodeId, string> | null = null;
      return {
        setPeers(peers) {
          named = peers;
        },
        send: (to, frame, lane) => (named?.has(to) === false ? 'unknown-peer' : sound.send(to, frame, lane)),
      };
    },
  },
];

const receiverMaps = new WeakMap<TransportHarness, Map<NodeId, OnFrame>>();

function receiversOf(harness: TransportHarness): Map<NodeId, OnFrame> {
  let receivers = receiverMaps.get(harness);
  if (receivers === undefined) receiverMaps.set(harness, (receivers = new Map()));
  return receivers;
}

test.each(BROKEN.map((one) => [one.fault, one] as const))(
  'the suite detects a transport that %s',
  async (_fault, { noticedBy, breakIt }) => {
    function makeHarness(): TransportHarness {
      const harness: TransportHarness = memoryHarness((sound) => {
        const broken = breakIt(sound, harness);
        return new Proxy(sound, {
          get(target, name) {
            const own = (broken as Record<string | symbol, unknown>)[name];
            if (own !== undefined) return own;
            const value: unknown = Reflect.get(target, name);
            return typeof value === 'function' ? value.bind(target) : value;
          },
        });
      });
      return harness;
    }
    const cases = transportCases({ capabilities: MEMORY, makeHarness, able: memoryHarness() });
    await expect(cases.find(({ name }) => name === noticedBy)!.run()).rejects.toMatchObject({
      name: 'ConformanceError',
    });
  },
);

/** An in-memory network without authentication or fencing: the last node to open an ID owns it. */
function credulous(): TransportHarness {
  const network = memoryNetwork({ delivery: 'manual' });
  const open = new Map<NodeId, Transport>();
  const join = async (id: NodeId): Promise<Transport> => {
    await open.get(id)?.close();
    const transport = network.join(id);
    open.set(id, transport);
    return transport;
  };
  return {
    open: join,
    openImpostor: join,
    openLife: join,
    async pass() {
      network.deliver();
      for (let i = 0; i < 5; i++) await null;
    },
    mostWaiting: { bytes: 32 << 20, frames: 65_536 },
  };
}

test.each([
  ['admits any node that presents an ID', 'authenticatedSender', 'a node that cannot prove its ID is rejected'],
  [
    'lets an older process evict a newer one',
    'incarnations',
    'if two processes claim one ID, the newer one is admitted and the older one is rejected',
  ],
] as const)('the suite detects a transport that %s', async (_fault, capability, noticedBy) => {
  const capabilities = {
    ...MEMORY,
    lanes: false,
    backPressure: false,
    peers: false,
    reconnects: false,
    flushes: false,
  };
  const underTest = {
    capabilities: { ...capabilities, [capability]: true },
    makeHarness: credulous,
    able: credulous(),
  };
  const failed: string[] = [];
  for (const { name, skipped, run } of transportCases(underTest))
    if (skipped === null) await run().catch((error: Error) => failed.push(`${error.name}: ${name}`));
  expect(failed).toEqual([`ConformanceError: ${noticedBy}`]);
});
