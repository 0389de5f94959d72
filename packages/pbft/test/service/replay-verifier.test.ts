import { ManualClock, NodeFailed } from '@dsys/core/driver';
import { expect, test, vi } from 'vitest';
import { ReplayVerifier } from '../../src/service/replay-verifier.ts';
import { pbftHandlersOf } from '../../src/service/replicated/definition.ts';
import { Executor } from '../../src/service/replicated/executor.ts';
import { encodeOperation } from '../../src/service/replicated/operation.ts';
import type { StateChecksum } from '../../src/service/replicated/state-machine.ts';

const SHARED: unknown[] = [];
const original = (state: unknown[]) => state.push(SHARED);
const edited = (state: unknown[]) => state.push(1);
const MISMATCH = { code: 'replay-mismatch' };
const IDLE_NODE = { on: () => undefined, status: () => ({ lag: { entries: 0 } }) };

/** Returns a function that starts a member, always on the same file. */
function disk() {
  let saved: readonly StateChecksum[] = [];
  const write = async (checksums: typeof saved) => void (saved = checksums);
  return async (add: typeof original) => {
    const clock = new ManualClock(0);
    const handlers = pbftHandlersOf({ state: [], commands: { add } });
    const executor = new Executor({ handlers, accept: () => true, clusterName: 'test' });
    const file = { path: 'file', saved, write };
    const verifier = new ReplayVerifier(executor, { id: 'n1', file, clock, log: () => undefined });
    await Promise.all([verifier.start(IDLE_NODE as never, undefined, () => false), clock.settle()]);
    const bytes = encodeOperation('commands', 'add', []);
    /** Also lets the background checksum run. */
    async function apply(...indexes: number[]) {
      const results = verifier.machine.apply(indexes.map((index) => ({ index, bytes })));
      void Promise.allSettled([results]);
      await clock.settle();
      clock.advance(100);
      await clock.settle();
      return results;
    }
    const checkpoint = () => verifier.machine.snapshot()[Symbol.asyncIterator]().next();
    return { verifier, apply, checkpoint, clock };
  };
}

test('after a crash, edited code stops, and leaves the checksum for the old code', async () => {
  const start = disk();
  await (await start(original)).apply(1, 2);
  const { apply, verifier } = await start(edited);
  await apply(1);
  await expect(apply(2, 3)).rejects.toMatchObject(MISMATCH);
  await verifier.close(new Error('stopped'));
  expect(await (await start(original)).apply(1, 2, 3)).toHaveLength(3);
});

test('a mismatch names the slot, and a remedy for code that was not edited', async () => {
  const start = disk();
  await (await start(original)).apply(2_048);
  const cause = await (await start(edited)).apply(2_048).catch((error) => error);
  const { message } = new NodeFailed({ node: 'n1', part: 'state-machine', cause, inputs: [] });
  expect(message).toMatch(/at slot 2 .*previous code fails too.*module constant.*other results\.$/);
});

test('a replay across a checkpoint passes with shared references, and edited code stops before it', async () => {
  const start = disk();
  for (const _ of [1, 2]) {
    const { apply, checkpoint } = await start(original);
    await apply(1, 2);
    await checkpoint();
    await apply(3, 4);
  }
  await expect((await start(edited)).apply(1, 2)).rejects.toMatchObject(MISMATCH);
});

test('the partial state of a command that overflowed the stack is not recorded', async () => {
  const start = disk();
  const overflow = (state: unknown[]): number => state.push(0) + overflow(state);
  const { apply, verifier } = await start((state) => (state.length === 0 ? original(state) : overflow(state)));
  await expect(apply(1, 2)).rejects.toThrow('call stack');
  await verifier.close(new Error('stopped'));
  expect(await (await start(original)).apply(1, 2)).toHaveLength(2);
});

test('a member that was outvoted starts with the correct code', async () => {
  const start = disk();
  const { apply, verifier } = await start(edited);
  await apply(1);
  await verifier.close(new Error('stopped', { cause: { code: 'state-diverged' } }));
  expect(await (await start(original)).apply(1)).toHaveLength(1);
});

test('only two slow checksums delay the next, by at most ten minutes, and a fast one ends that', async () => {
  const { verifier, apply, clock } = await disk()(original);
  const report = vi.spyOn(verifier.machine, 'reportChecksum');
  const delaysMs = [100, 100, 32_000, 32_000, 600_000, 100];
  for (const [i, costMs] of [60_000, 1_000, 60_000, 60_000, 0, 0].entries()) {
    report.mockImplementationOnce(async () => clock.stall(await costMs));
    await apply(i + 1);
    expect(report).toHaveBeenCalledTimes(delaysMs[i] === 100 ? i + 1 : i);
    clock.advance(delaysMs[i]! - 100);
    await clock.settle();
    expect(report).toHaveBeenCalledTimes(i + 1);
  }
});
