import { holds, inbox, numbered, settle, until } from './harness.ts';
import type { CaseDraft } from './suite.ts';

/** Conformance tests for sender authentication and fencing. */
export const identityCases: readonly CaseDraft[] = [
  {
    name: 'a node that cannot prove its ID is rejected',
    of: 'authenticatedSender',
    async run(harness) {
      const a = await harness.open('a');
      const received = inbox(a);
      const impostor = await harness.openImpostor!('b');
      for (let n = 0; n < 10; n++) {
        impostor.send('a', numbered(n, 20));
        await harness.pass();
      }

      await settle(harness);
      holds(received.length === 0, 'nothing comes from an impostor', `got ${received.join()}`);
      await impostor.close();

      const b = await harness.open('b');
      await until(
        harness,
        () => {
          if (!received.includes('b 1/20')) b.send('a', numbered(1, 20));
          return received.includes('b 1/20');
        },
        'a node that proves its ID is admitted',
      );
    },
  },
  {
    name: 'if two processes claim one ID, the newer one is admitted and the older one is rejected',
    of: 'incarnations',
    async run(harness) {
      const a = await harness.open('a');
      const received = inbox(a);
      const runs = [
        { incarnation: 1, boot: 5 },
        { incarnation: 1, boot: 4 },
        { incarnation: 2, boot: 1 },
        { incarnation: 1, boot: 9 },
      ];

      const isLater = [true, false, true, false];
      const open = [];
      for (const [i, run] of runs.entries()) {
        const node = await harness.openLife!('b', run);
        open.push(node);
        const hasArrived = (): boolean => received.some((frame) => frame.startsWith(`b ${i}/`));

        const sendFrames = (): void => {
          node.send('a', numbered(i, 20));
        };

        if (isLater[i]) {
          await until(
            harness,
            () => {
              sendFrames();
              return hasArrived();
            },
            'a newer process is admitted',
          );
        } else {
          for (let n = 0; n < 20; n++) {
            sendFrames();
            await harness.pass();
          }
          holds(!hasArrived(), 'an older process is rejected');
        }

        received.length = 0;
        for (const [j, earlier] of open.entries()) if (j < i) earlier.send('a', numbered(j, 20));
        await settle(harness);

        const latest = isLater[i] ? i : i - 1;
        holds(
          received.every((frame) => frame.startsWith(`b ${latest}/`)),
          'frames from an older process are not delivered',
          `got ${received.join()}`,
        );
      }

      for (const node of open) await node.close();
    },
  },
];
