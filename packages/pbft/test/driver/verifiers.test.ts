/** Signature verification with and without worker threads. */
import { ed25519 } from '@noble/curves/ed25519.js';
import { bytesToNumberLE, numberToBytesLE } from '@noble/curves/utils.js';
import { sha512 } from '@noble/hashes/sha2.js';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { type Signed, Verifiers } from '../../src/driver/verifiers.ts';
import { PublicKey, SigningKey } from '../../src/keys/index.ts';

const keys = [1, 2, 3].map((fill) => SigningKey.from(new Uint8Array(32).fill(fill)));
/** Returns `count` signatures. The ones at the indexes in `bad` are invalid. */
const signatures = (count: number, bad: readonly number[] = []): Signed[] =>
  Array.from({ length: count }, (_, i) => {
    const key = keys[i % keys.length]!;
    const message = new TextEncoder().encode(`message ${i}`);
    return { key: key.publicKey, message, signature: key.sign(bad.includes(i) ? new Uint8Array(1) : message) };
  });

const open: Verifiers[] = [];
const verifiers = (options: ConstructorParameters<typeof Verifiers>[0]) => {
  open.push(new Verifiers(options));
  return open.at(-1)!;
};
afterEach(() => {
  for (const each of open.splice(0)) each.close();
});

describe.each([0, 1, 2])('with %i threads', (threads) => {
  test('each of many queued frames gets its own verdict', async () => {
    const some = verifiers({ threads });
    const frames = [
      signatures(70),
      signatures(1),
      signatures(33, [32]),
      signatures(0),
      signatures(1, [0]),
      signatures(20),
    ];
    const verdicts = await Promise.all(frames.map((frame) => some.verify(frame)));
    expect(verdicts).toEqual([true, true, false, true, false, true]);
    expect(await some.verify(signatures(3))).toBe(true);
  });

  test('a signature whose R is the neutral point is invalid', async () => {
    const { BASE, ZERO, Fn } = ed25519.Point;
    const [key, message] = [PublicKey.from(BASE.multiply(7n).toBytes()), Uint8Array.of(1)];
    const k = bytesToNumberLE(sha512(Buffer.concat([ZERO.toBytes(), key.bytes, message])));
    const signature = Buffer.concat([ZERO.toBytes(), numberToBytesLE((7n * k) % Fn.ORDER, 32)]);
    expect(await verifiers({ threads }).verify([{ key, message, signature }])).toBe(false);
  });

  test('a large frame does not delay a small one', async () => {
    const some = verifiers({ threads });
    const order: string[] = [];
    const long = some.verify(signatures(300)).then(() => order.push('long'));
    const short = some.verify(signatures(2)).then(() => order.push('short'));
    await Promise.all([long, short]);
    expect(order).toEqual(['short', 'long']);
  });

  test('close resolves pending verifications with false', async () => {
    const some = verifiers({ threads });
    const waiting = [some.verify(signatures(100)), some.verify(signatures(1))];
    await Promise.resolve();
    some.close();
    expect(await Promise.all([...waiting, some.verify(signatures(1))])).toEqual([false, false, false]);
  });
});

describe('a thread that crashes', () => {
  const threads = process.getBuiltinModule('node:worker_threads');
  const made: InstanceType<typeof threads.Worker>[] = [];
  class Watched extends threads.Worker {
    constructor(...args: ConstructorParameters<typeof threads.Worker>) {
      super(...args);
      made.push(this);
    }
  }
  afterEach(() => {
    vi.restoreAllMocks();
    made.length = 0;
  });
  const watched = () => {
    vi.spyOn(process, 'getBuiltinModule').mockImplementation((name) =>
      name === 'node:worker_threads' ? { ...threads, Worker: Watched } : process.getBuiltinModule(name),
    );
    const deaths: unknown[] = [];
    return { deaths, some: verifiers({ threads: 1, onDeath: (error) => deaths.push(error) }) };
  };

  test('loses no signatures and is replaced', async () => {
    const { deaths, some } = watched();
    expect(await some.verify(signatures(3))).toBe(true);
    const waiting = [some.verify(signatures(100)), some.verify(signatures(100, [99]))];
    await Promise.resolve();
    await made[0]!.terminate();
    expect(await Promise.all(waiting)).toEqual([true, false]);
    expect([deaths.length, made.length]).toEqual([1, 2]);
    expect(await some.verify(signatures(40))).toBe(true);
  });

  test('is not needed for a lone frame, which the main thread verifies', async () => {
    const { some } = watched();
    const posted = vi.spyOn(made[0]!, 'postMessage');
    expect([await some.verify(signatures(2)), await some.verify(signatures(2, [1]))]).toEqual([true, false]);
    expect(posted).not.toHaveBeenCalled();
    expect(await Promise.all([some.verify(signatures(2)), some.verify(signatures(1))])).toEqual([true, true]);
    expect(posted).toHaveBeenCalled();
  });

  test('before verifying anything is not replaced, and the main thread takes over', async () => {
    const { deaths, some } = watched();
    await made[0]!.terminate();
    expect(await Promise.all([some.verify(signatures(20)), some.verify(signatures(20, [3]))])).toEqual([true, false]);
    expect([deaths.length, made.length]).toEqual([1, 1]);
  });
});

describe('if worker threads are forbidden', () => {
  const denied = new Error('Access to this API has been restricted');
  class Forbidden {
    constructor() {
      throw denied;
    }
  }
  afterEach(() => {
    vi.restoreAllMocks();
    Reflect.deleteProperty(process, 'permission');
  });

  test.each([
    ['by default, without a warning', {}, []],
    ['with a warning if threads were requested', { threads: 1 }, [denied]],
  ])('the main thread verifies %s', async (_what, options, warnings) => {
    vi.spyOn(process, 'getBuiltinModule').mockImplementation((name) =>
      name === 'node:worker_threads' ? { Worker: Forbidden } : undefined,
    );
    Object.assign(process, { permission: { has: () => false } });
    const errors: unknown[] = [];
    const some = verifiers({ ...options, onDeath: (error) => errors.push(error) });
    expect(await Promise.all([some.verify(signatures(2)), some.verify(signatures(2, [1]))])).toEqual([true, false]);
    expect(errors).toEqual(warnings);
  });
});

test.each([-1, 1.5, 65, Number.NaN])('threads: %d is rejected', (threads) => {
  expect(() => new Verifiers({ threads })).toThrow(expect.objectContaining({ code: 'bad-option', option: 'threads' }));
});
