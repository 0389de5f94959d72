/** A command that is not deterministic runs all the time, so the members diverge again after each repair. */
import { expect } from 'vitest';
import { row, type Untyped, type Workbench, withCommands } from './workbench.ts';

const order = ({ items }: Untyped, number: number) => number > 0 && items.push({ number, id: crypto.randomUUID() });
const orderV2 = ({ items }: Untyped, number: number) => items.push({ number, id: number });
const CORRECTED = withCommands({ order: [order, orderV2] });
const MIGRATING = {
  ...CORRECTED,
  stateVersion: 2,
  previous: withCommands({ order }),
  migrate: (state: object) => state,
};

const repair = (bench: Workbench, timeoutMs = 20_000) => bench.cluster.member('n1').repair({ from: 'n1', timeoutMs });

async function expectRepairToWait(bench: Workbench): Promise<void> {
  await expect(repair(bench, 3_000)).rejects.toThrow(/waits for n2, n3.*deploy a new version/);
  await bench.reported('repaired', /stays excluded.*repair continues once all members have that version/);
}

const busyRow = (steps: string, operate: (bench: Workbench) => Promise<void>) =>
  row(`a busy command stores random IDs after its trials, and the operator ${steps}`, 'repaired', async (bench) => {
    const db = await bench.start(withCommands({ order }));
    await bench.useUpTrials((member) => member.call.order(0));
    const acknowledged: number[] = [];
    let number = 0;
    await bench.keepCalling(() => db.call.order(++number).then(() => acknowledged.push(number)));
    await bench.reported('repaired', /not deterministic.*deploy a new version/);
    await operate(bench);

    await bench.expectHealthy();
    const { items } = await db.query.all();
    expect(items.map((item: Untyped) => item.number)).toEqual(expect.arrayContaining(acknowledged));
    expect(items.at(-1).id).toBe(number);
  });

export const CORRECTION_ROWS = [
  busyRow('deploys, and then repairs', async (bench) => {
    await bench.deployCorrection(CORRECTED);
    await repair(bench);
  }),
  busyRow('repairs, and then deploys', async (bench) => {
    await expectRepairToWait(bench);
    await bench.deployCorrection(CORRECTED);
  }),
  busyRow('deploys a correction that has a migration', async (bench) => {
    await expectRepairToWait(bench);
    await bench.deployCorrection(MIGRATING);
    await bench.reported('repaired', /deploy the correction without its migration/);
    await bench.deployCorrection(CORRECTED);
    await repair(bench);
    await bench.sleep(1_000);
    await bench.deploy({ ...MIGRATING, previous: CORRECTED });
    expect(bench.cluster.member('n3').status().release.active.stateVersion).toBe(2);
  }),
];
