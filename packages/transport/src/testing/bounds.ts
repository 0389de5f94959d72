import { fill, holds, inbox, numbered, resolves, sendWhenPossible, settle, until } from './harness.ts';
import type { CaseDraft } from './suite.ts';

/** Conformance tests for bounded queues and lane independence. */
export const boundCases: readonly CaseDraft[] = [
  {
    name: 'the queue for a stalled peer is bounded in bytes, and drains in order when the peer resumes',
    of: 'backPressure',
    async run(harness) {
      const [a, b] = [await harness.open('a'), await harness.open('b')];
      const received = inbox(b);
      await harness.stall!('b', true);

      const size = Math.min(a.maxFrameBytes, 64 << 10);
      const taken = await fill(harness, a, 'b', numbered(1, size));
      let isWritable = false;
      const writable = a.writable('b').then(() => {
        isWritable = true;
        return a.send('b', numbered(1, size));
      });
      await settle(harness);
      holds(!isWritable, 'writable waits while the queue is full');
      await harness.stall!('b', false);
      holds(await resolves(harness, writable), 'writable resolves once the peer has read');
      holds((await writable) === 'queued', 'the rejected frame fits when writable resolves');
      await sendWhenPossible(harness, a, 'b', numbered(2, 20));
      await until(harness, () => received.at(-1) === 'a 2/20', 'a peer that resumes reading receives new frames');
      holds(received.length <= taken + 2, 'nothing arrives twice, and no frame that was rejected as full');
      holds(
        received.slice(0, -1).every((frame) => frame === `a 1/${size}`),
        'queued frames arrive intact and in order',
      );
    },
  },
  {
    name: 'the queue is also bounded in the number of frames',
    of: 'backPressure',
    async run(harness) {
      const [a, b] = [await harness.open('a'), await harness.open('b')];
      inbox(b);
      await harness.stall!('b', true);
      await fill(harness, a, 'b', new Uint8Array(1));
      await harness.stall!('b', false);
      holds(await resolves(harness, a.writable('b')), 'writable resolves once the peer has read');
    },
  },
  {
    name: 'a stalled peer does not fill other peers’ queues',
    of: 'backPressure',
    async run(harness) {
      const [a, b, c] = [await harness.open('a'), await harness.open('b'), await harness.open('c')];
      inbox(b);
      const received = inbox(c);
      await harness.stall!('b', true);
      await fill(harness, a, 'b', numbered(1, Math.min(a.maxFrameBytes, 64 << 10)));
      for (let n = 0; n < 100; n++) await sendWhenPossible(harness, a, 'c', numbered(n, 100));
      await until(harness, () => received.length === 100, 'other peers receive their frames');
    },
  },
  {
    name: 'close resolves pending writable calls',
    of: 'backPressure',
    async run(harness) {
      const [a, b] = [await harness.open('a'), await harness.open('b')];
      inbox(b);
      await harness.stall!('b', true);
      await fill(harness, a, 'b', numbered(1, Math.min(a.maxFrameBytes, 64 << 10)));
      const writable = a.writable('b');
      holds(await resolves(harness, a.close()), 'close does not wait for a stalled peer');
      holds(await resolves(harness, writable), 'writable resolves on close');
    },
  },
  {
    name: 'control never waits behind bulk',
    of: 'lanes',
    async run(harness) {
      const [a, b] = [await harness.open('a'), await harness.open('b')];
      const received = inbox(b);
      await harness.stall!('b', true);

      const size = Math.min(a.maxFrameBytes, 64 << 10);
      const bulk = await fill(harness, a, 'b', numbered(1, size), 'bulk');
      holds(bulk >= 2, 'more than one frame may wait');
      holds(
        a.send('b', numbered(2, 20), 'control') === 'queued',
        'a full bulk lane does not reduce the capacity of the control lane',
      );
      holds(await resolves(harness, a.writable('b', 'control')), 'a full bulk lane leaves control writable');
      holds(await resolves(harness, a.writable('b')), 'the default lane of writable is control');
      holds(a.send('b', numbered(3, 20)) === 'queued', 'the default lane of send is control');
      await harness.stall!('b', false);
      await until(harness, () => received.includes('a 2/20'), 'control frames arrive during a bulk transfer');

      const before = received.indexOf('a 2/20');
      await until(harness, () => received.length >= bulk + 2, 'bulk arrives too');
      holds(before < bulk, 'control never waits behind bulk', `${before} of ${bulk} bulk frames came before it`);
    },
  },
];
