import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { type BufferedStateMachine, withBufferedSnapshots } from '../../src/index.ts';
import { withSessions } from '../../src/sessions/index.ts';

class Register implements BufferedStateMachine {
  value: Uint8Array;

  constructor(value: Uint8Array = Buffer.from('initial')) {
    this.value = value;
  }

  apply(): Uint8Array[] {
    return [this.value.fill(0)];
  }

  snapshot(): Uint8Array {
    return this.value;
  }

  restore(bytes: Uint8Array): void {
    this.value = bytes;
  }
}

test.each([0, 1, 65_535, 65_536, 65_537, 2 ** 20])(
  'a snapshot of %i bytes with sessions is restored whole',
  async (size) => {
    const [value, copy] = [Buffer.alloc(size, 'é€😀'), new Register()];
    const chunks = await Readable.from(withSessions(withBufferedSnapshots(new Register(value))).snapshot()).toArray();
    expect(Math.max(...chunks.map(({ length }) => length))).toBeLessThanOrEqual(65_536);
    await withSessions(withBufferedSnapshots(copy)).restore(Readable.from(chunks));
    expect(value.equals(copy.value)).toBe(true);
  },
);

test('an entry that changes the buffer in place does not change a snapshot that is being written', async () => {
  const machine = withBufferedSnapshots(new Register());
  const chunks = machine.snapshot();
  expect(machine.apply([{ index: 1, bytes: new Uint8Array() }])).toEqual([Buffer.alloc(7)]);
  expect(`${await buffer(chunks)}`).toBe('initial');
});

test('a read error leaves the state unchanged', async () => {
  const register = new Register();
  async function* damaged() {
    yield Uint8Array.of(1);
    throw new Error('damaged');
  }
  await expect(withBufferedSnapshots(register).restore(damaged())).rejects.toThrow('damaged');
  expect(`${register.value}`).toBe('initial');
});

test('the error of an asynchronous restore is passed on', async () => {
  const failing = Object.assign(new Register(), { restore: () => Promise.reject(new Error('disk full')) });
  await expect(withBufferedSnapshots(failing).restore(Readable.from([]))).rejects.toThrow('disk full');
});

test('a durable state machine receives the position of each snapshot, and reports its applied index', async () => {
  const durable = {
    index: 0,
    apply: () => [],
    snapshot: (point: { index: number }) => Uint8Array.of(point.index),
    restore(_: Uint8Array, point: { index: number }) {
      this.index = point.index;
    },
    appliedIndex() {
      return this.index;
    },
  };
  const machine = withBufferedSnapshots(durable);
  expect([...(await buffer(machine.snapshot({ index: 3 })))]).toEqual([3]);
  await machine.restore(Readable.from([]), { index: 7 });
  expect(machine.appliedIndex!()).toBe(7);
});

test.each(['apply', 'snapshot', 'restore'])('a state machine without %s is refused', (method) => {
  const incomplete = Object.assign(new Register(), { [method]: undefined });
  expect(() => withBufferedSnapshots(incomplete)).toThrow(`stateMachine.${method} must be a function`);
});

test.each([
  ['a string', () => '{}'],
  ['a promise', async () => Uint8Array.of(1)],
  ['a stream', async function* () {}],
])('a snapshot that is %s is refused, and not stored as an empty one', (_, snapshot) => {
  const machine = withBufferedSnapshots(Object.assign(new Register(), { snapshot }));
  expect(() => machine.snapshot()).toThrow('stateMachine.snapshot() must be a Uint8Array');
});
