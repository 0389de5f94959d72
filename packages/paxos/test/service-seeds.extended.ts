import { testLifeCycle } from '@dsys/scenario-kit/seeds';
import type { HistoryEvent } from '@dsys/sim';
import { expect, test } from 'vitest';
import * as deploy from '../sim/paxos-deploy.system.ts';
import * as service from '../sim/paxos-service.system.ts';
import { systems as peers } from '../sim/peers.systems.ts';

testLifeCycle(service);
testLifeCycle(deploy);
for (const each of Object.values(peers)) testLifeCycle(each);

test.each([
  ['ok', '0 1 2 ', 'ok'],
  ['ok', '0 2 ', 'illegal'],
  ['ok', '0 2 1 ', 'illegal'],
  ['info', '2 0 ', 'ok'],
  ['info', '2 0 2 ', 'illegal'],
  ['fail', '0 ', 'illegal'],
] as const)('after three appends that end with %s, a read of "%s" is %s', (type, value, verdict) => {
  const appends = [0, 1, 2].flatMap((process): HistoryEvent[] => [
    { process, type: 'invoke', f: 'append', key: 'a', value: `${process} ` },
    { process, type, f: 'append', key: 'a' },
  ]);
  const read = { process: 3, f: 'get', key: 'a' };
  const history: HistoryEvent[] = [...appends, { ...read, type: 'invoke' }, { ...read, type: 'ok', value }];
  expect(service.judge!(history).verdict).toBe(verdict);
});
