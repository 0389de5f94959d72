/** Steps without which a member or a client would wait forever, or refuse needlessly. */
import { expect, test } from 'vitest';
import { NotApplied } from '../../src/replicated/errors.ts';
import { Admission } from '../../src/service/client/admission.ts';
import { Caller } from '../../src/service/client/caller.ts';
import { ReplaceableMachine } from '../../src/service/divergence/replaceable-machine.ts';
import { resetClock } from '../../src/service/member/calls/clock-reset.ts';
import { DryRuns } from '../../src/service/releases/dry-runs.ts';
import { manualTime, observed } from './fakes.ts';

const DEADLINE = { atMs: 1_000, signal: undefined };

test('if the session is refused, the waiting calls get that refusal before their deadline', async () => {
  const { clock, advance } = manualTime();
  const submit = () =>
    new Promise<never>((_, reject) => clock.wakeAfter(10, () => reject(new NotApplied('diverged', 'Excluded.'))));
  const caller = new Caller({ submit }, new Admission(clock), { maxBytes: 10, explanation: '' });
  const calls = [false, true].map((isInternal) => observed(caller.call(Uint8Array.of(1), DEADLINE, { isInternal })));
  await advance(10);
  expect(calls.map((outcome) => outcome())).toEqual(['NotApplied diverged', 'NotApplied diverged']);
});

test('the wait for the dry run of a slow member doubles after each timeout, four times per migration', async () => {
  const { clock } = manualTime();
  const attempt = { number: 1, vote: null, target: { stateVersion: 2 } };
  const registry = {
    releases: { deployments: [{ id: 'n1' }, { id: 'slow' }] },
    migrations: { attempt, reports: [{ id: 'n1' }] },
  };
  const log = { registry: () => registry, append: async () => void attempt.number++ };
  const context = { id: 'n1', leader: 'n1', clock, settings: { log() {} } };
  const dryRuns = new DryRuns(context, {} as never, log as never);
  const waitsSeconds: number[] = [];
  for (let number = 1; number <= 7; number++) {
    if (number === 7) attempt.target.stateVersion++;
    const startMs = clock.now();
    for (await dryRuns.tick(); attempt.number === number; await dryRuns.tick()) clock.advance(1_000);
    waitsSeconds.push((clock.now() - startMs) / 1_000);
  }
  expect(waitsSeconds).toEqual([3, 6, 12, 24, 48, 48, 3]);
});

test('a member catches up before it resets the clock', async () => {
  const machine = { now: 0, registry: { clockEpoch: 0 } };
  const context = {
    runner: {},
    machine,
    async barrier() {
      await manualTime().advance();
      machine.now = 7;
    },
    system: async () => void machine.registry.clockEpoch++,
  };
  expect(await resetClock(context as never, DEADLINE)).toEqual({ now: 7, clockEpoch: 1 });
});

test('the replacement of a state pauses after each recorded batch, so that the protocol keeps running', async () => {
  const steps: string[] = [];
  const machine = {
    apply: (entries: readonly { index: number }[]) => [steps.push(`apply ${entries[0]!.index}`)],
    async restore() {},
  };
  const replaceable = new ReplaceableMachine(machine as never, { onReplaced() {} } as never, () => undefined);
  replaceable.open();
  replaceable.startRecording();
  for (const index of [1, 2]) await replaceable.apply([{ index } as never]);
  steps.length = 0;
  const pause = () =>
    manualTime()
      .advance()
      .then(() => void steps.push('paused'));
  await replaceable.replace({ index: 0, chunks: (async function* () {})() }, () => true, pause);
  expect(steps).toEqual(['apply 1', 'paused', 'apply 2', 'paused']);
});
