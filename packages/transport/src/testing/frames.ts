import { describeFrame, holds, inbox, numbered, sendWhenPossible, settle, until } from './harness.ts';
import type { CaseDraft } from './suite.ts';

const LANES = ['control', 'bulk'] as const;

/** Conformance tests for frame delivery. */
export const frameCases: readonly CaseDraft[] = [
  {
    name: 'frames of any size arrive intact, with the ID of their sender',
    async run(harness) {
      const [a, b, c] = [await harness.open('a'), await harness.open('b'), await harness.open('c')];
      holds(a.self === 'a' && b.self === 'b', 'self is the ID of the node', `got ${a.self} and ${b.self}`);

      const maxBytes = Math.min(a.maxFrameBytes, b.maxFrameBytes);
      const sizes = [0, 1, 2, 3, 4, 126, 127, 128, 255, 256, 257, 1000, 16_384, 65_535, 65_536, 65_537, 200_000]
        .filter((size) => size < maxBytes)
        .concat(maxBytes);
      const inboxFrames = inbox(b);
      const receivedByA = inbox(a);

      for (const lane of LANES) {
        for (const size of sizes) await sendWhenPossible(harness, a, 'b', numbered(size, size), lane);
      }

      await sendWhenPossible(harness, b, 'a', numbered(1, 300));
      await sendWhenPossible(harness, c, 'a', numbered(2, 300));
      await until(harness, () => inboxFrames.length >= 2 * sizes.length, 'frames arrive');
      await until(harness, () => receivedByA.length >= 2, 'frames arrive in the other direction');
      await settle(harness);

      const expected = [...sizes, ...sizes].map((size) => `a ${describeFrame(numbered(size, size))}`).sort();
      holds(
        [...inboxFrames].sort().join() === expected.join(),
        'a frame arrives intact, with the ID of its sender',
        `sent ${expected.join()}, got ${inboxFrames.join()}`,
      );
      const named = [...receivedByA].sort().join();
      holds(named === 'b 1/300,c 2/300', 'a frame arrives with the ID of its sender', `got ${named}`);
    },
  },
  {
    name: 'a frame of the maximum size arrives, and a larger one is rejected as too-large',
    async run(harness) {
      const [a, b] = [await harness.open('a'), await harness.open('b')];
      const inboxFrames = inbox(b);
      const size = Math.min(a.maxFrameBytes, b.maxFrameBytes);
      holds(a.send('b', new Uint8Array(size + 1)) === 'too-large', 'a frame above maxFrameBytes is too-large');
      await sendWhenPossible(harness, a, 'b', numbered(1, size));
      await until(harness, () => inboxFrames.length > 0, 'a frame of maxFrameBytes arrives');
      await settle(harness);
      holds(inboxFrames.join() === `a 1/${size}`, 'no part of an oversized frame arrives', `got ${inboxFrames.join()}`);
    },
  },
  {
    name: 'frames of a lane arrive in order, at most once, none of them merged or split',
    async run(harness) {
      const [a, b] = [await harness.open('a'), await harness.open('b')];
      const inboxFrames = inbox(b);
      const expected: Record<'control' | 'bulk', string[]> = { control: [], bulk: [] };
      const count = 3000;
      for (let n = 0; n < count; n++) {
        const lane = n % 3 === 0 ? 'bulk' : 'control';
        const frame = numbered(n, Math.min(4 + ((n * 7919) % 700), a.maxFrameBytes));
        await sendWhenPossible(harness, a, 'b', frame, lane);
        expected[lane].push(`a ${describeFrame(frame)}`);
        if (n % 500 === 0) await harness.pass();
      }

      const received = (): number => inboxFrames.length;
      await until(harness, () => received() >= count, 'frames queued for a reading peer arrive', received);
      await settle(harness);

      for (const lane of LANES) {
        const known = new Set(expected[lane]);
        const other = new Set(expected[lane === 'bulk' ? 'control' : 'bulk']);
        const ofLane = inboxFrames.filter((frame) => known.has(frame) || !other.has(frame));
        const at = ofLane.findIndex((frame, i) => frame !== expected[lane][i]);
        holds(
          at < 0 && ofLane.length === expected[lane].length,
          'frames of a lane arrive in the order in which they were sent, each once',
          `frame ${at} on ${lane} is ${ofLane[at]}, sent was ${expected[lane][at]}; ${ofLane.length} of ${expected[lane].length}`,
        );
      }
    },
  },
  {
    name: 'a receiver is never called from inside send, even if a receiver sends',
    async run(harness) {
      const [a, b] = [await harness.open('a'), await harness.open('b')];
      let sending = 0;
      let arrived = 0;
      let isInside = false;

      const send = (from: typeof a, to: string): void => {
        sending++;
        from.send(to, numbered(1, 10));
        sending--;
      };

      a.receive(() => {
        isInside ||= sending > 0;
        arrived++;
        if (arrived < 100) send(a, 'b');
      });
      b.receive(() => {
        isInside ||= sending > 0;
        arrived++;
        send(b, 'a');
      });
      send(a, 'b');
      send(a, 'b');
      await until(harness, () => arrived >= 100, 'replies sent from inside a receiver arrive');
      holds(!isInside, 'a receiver is never called from inside send');
    },
  },
  {
    name: 'the sender’s bytes are neither changed nor detached, and one frame may go to several peers',
    async run(harness) {
      const [a, b, c] = [await harness.open('a'), await harness.open('b'), await harness.open('c')];
      const [receivedByB, receivedByC] = [inbox(b), inbox(c)];
      const around = new Uint8Array(1000).fill(0xee);
      const frame = around.subarray(100, 400);
      frame.set(numbered(5, 300));

      // Checked after every send, because sending a detached frame again may throw an error that hides the cause.
      const checkAttached = (): void =>
        holds(around.length === 1000 && frame.length === 300, 'the bytes of a frame are not detached');

      for (let i = 0; i < 3; i++) {
        await sendWhenPossible(harness, a, 'b', frame);
        checkAttached();
        await sendWhenPossible(harness, a, 'c', frame, 'bulk');
        checkAttached();
      }

      await until(
        harness,
        () => receivedByB.length >= 3 && receivedByC.length >= 3,
        'a frame that goes to several peers arrives',
      );
      checkAttached();
      holds(describeFrame(frame) === '5/300', 'the bytes of a frame are not changed');
      holds(
        around.every((byte, i) => (i >= 100 && i < 400) || byte === 0xee),
        'the bytes around a frame are not changed',
      );
      holds(
        [...receivedByB, ...receivedByC].every((one) => one === 'a 5/300'),
        'only the viewed bytes of a larger buffer arrive',
        `got ${[...receivedByB, ...receivedByC].join()}`,
      );
    },
  },
  {
    name: 'a received frame is not modified by later frames',
    async run(harness) {
      const [a, b] = [await harness.open('a'), await harness.open('b')];
      const kept: Uint8Array[] = [];
      b.receive((_from, frame) => kept.push(frame));

      const size = (n: number): number => Math.min(20 + ((n * 131) % 3000), a.maxFrameBytes);
      for (let n = 0; n < 300; n++) {
        await sendWhenPossible(harness, a, 'b', numbered(n, size(n)));
        if (n % 10 === 0) await harness.pass();
      }

      await until(harness, () => kept.length >= 300, 'frames queued for a reading peer arrive');
      const changed = kept.findIndex((frame, n) => describeFrame(frame) !== `${n}/${size(n)}`);
      holds(
        changed < 0,
        'a frame that was received does not change',
        `frame ${changed} is ${changed < 0 ? '' : describeFrame(kept[changed]!)}`,
      );
    },
  },
  {
    name: 'both sides may send at once',
    async run(harness) {
      const [a, b] = [await harness.open('a'), await harness.open('b')];
      const [receivedByA, receivedByB] = [inbox(a), inbox(b)];
      for (let n = 0; n < 200; n++) {
        await sendWhenPossible(harness, a, 'b', numbered(n, 50));
        await sendWhenPossible(harness, b, 'a', numbered(n, 60));
      }
      await until(
        harness,
        () => receivedByA.length >= 200 && receivedByB.length >= 200,
        'frames from both sides arrive',
      );
      const all = (from: string, size: number): string =>
        Array.from({ length: 200 }, (_, n) => `${from} ${n}/${size}`).join();
      holds(
        receivedByA.join() === all('b', 60) && receivedByB.join() === all('a', 50),
        'each direction keeps its order',
      );
    },
  },
];
