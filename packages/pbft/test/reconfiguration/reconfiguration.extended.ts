/** Crashes replicas after each write and each message of a reconfiguration. */
import { expect, test } from 'vitest';
import { encodeRequest } from '../../src/index.ts';
import { all, approved, ROTATE_N2, started } from '../epochs.ts';

test.each([
  ['all replicas', ['n1', 'n2', 'n3']],
  ['the primary', ['n1']],
  ['the replica whose key changes', ['n2']],
])(
  'after a crash of %s at any step, the change completes without the fourth replica and nothing is lost',
  (_who, ids) => {
    for (let steps = 0, isDone = false; !isDone; steps++) {
      const cluster = started();
      cluster.stop('n4');
      const request = encodeRequest(approved(cluster.initial, ROTATE_N2));
      cluster.propose('n1', request);
      for (let i = 0; i < steps; i++) isDone = !cluster.next();
      for (const id of ids) cluster.restart(id);
      cluster.drop();
      cluster.propose('n1', request);
      cluster.run(600);
      cluster.askAll('b');
      cluster.run(300);
      expect([cluster.epochs(), cluster.ledgers()], `step ${steps}`).toEqual([all(1, 3), all('a b', 3)]);
    }
  },
);
