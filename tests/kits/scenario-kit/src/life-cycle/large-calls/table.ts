/** Tests a call of the maximum size on lossless links, in virtual time. */
import { type Judge, NO_FAULTS, reportOf, type ServiceSystem, simulateService } from '@dsys/sim';
import { expect, test } from 'vitest';
import { type LinkShape, mbits } from '../../narrow-links.ts';
import { callersOf } from './episodes.ts';
import { type Caller, expectSmallCalls, expectUpload, machineOf, type StoreOperator, upload } from './steps.ts';
import type { StoreService, Tuning } from './store.ts';
import { largeCallsSystem } from './system.ts';

interface Row {
  readonly title: string;
  readonly rate: number;
  readonly tuning?: Tuning;
  readonly mayTimeOut?: boolean;
}

const ROWS: readonly Row[] = [
  { title: 'completes at 100 Mbit/s', rate: 100 },
  { title: 'completes at 10 Mbit/s', rate: 10 },
  { title: 'completes at 1 Mbit/s with a longer timeout', rate: 1, tuning: { timeoutMs: 120_000 } },
  { title: 'leaves small calls working at 1 Mbit/s', rate: 1, mayTimeOut: true },
];

/** The time for two copies of the largest call at 1 Mbit/s. */
const DRAIN_MS = 25_000;

const TRANSPORTS: Readonly<Record<string, Omit<LinkShape, 'bytesPerMs'>>> = {
  'one lane': { lanes: 1 },
  'two lanes': { lanes: 2 },
  'two lanes that report activity': { lanes: 2, reportsActivity: true },
};

/** Defines the tests for one service. */
export function testLargestCall(name: string, service: StoreService, judge: Judge): void {
  async function check({ tuning = {}, mayTimeOut }: Row, links: LinkShape, caller: Caller): Promise<void> {
    let roleChanges = 0;

    async function run(operator: StoreOperator): Promise<void> {
      await expectSmallCalls(operator, 'before the large call');
      for (const id of operator.healthy()) operator.cluster.member(id)!.node.on('role', () => roleChanges++);
      const send = mayTimeOut ? upload : expectUpload;
      await send(operator, await machineOf(operator, caller), service.maxUploadBytes);

      // On one lane, each new leader sends the entry again, and a small call can wait behind all of those copies.
      if (mayTimeOut && links.lanes === 1) await operator.sleep(DRAIN_MS, DRAIN_MS);
      await expectSmallCalls(operator, 'after the large call');
    }

    const { system, options } = largeCallsSystem(name, service, judge, { links, tuning, episode: { cases: [], run } });
    const settings = { ...options, seed: 1, profile: NO_FAULTS, clients: 1 };
    expect(reportOf(await simulateService(system as ServiceSystem<unknown>, settings), judge).violation).toBeNull();
    if (links.reportsActivity) expect(roleChanges).toBe(0);
  }

  const callers = callersOf(service);
  // To save time, the callers take turns at the other rates.
  for (const [i, row] of ROWS.entries()) {
    for (const [j, [transport, shape]] of Object.entries(TRANSPORTS).entries()) {
      for (const caller of row.rate === 10 ? callers : [callers[(i + j) % callers.length]!]) {
        test(`${name}: the largest call of a ${caller} ${row.title}, on ${transport}`, () =>
          check(row, { ...shape, bytesPerMs: mbits(row.rate) }, caller));
      }
    }
  }
}
