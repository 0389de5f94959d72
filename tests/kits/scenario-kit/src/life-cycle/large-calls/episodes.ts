/** Large calls at bad moments. Each episode ends with small calls, which must all succeed. */
import { between, chance, pick } from '@dsys/core';
import type { Episode, Member } from '../types.ts';
import { type Caller, expectSmallCalls, expectUpload, machineOf, type StoreOperator, upload } from './steps.ts';
import type { Store, StoreService } from './store.ts';

export type StoreEpisode = Episode<Member & Store, Store>;

export const callersOf = ({ connect }: StoreService): readonly Caller[] =>
  connect === undefined ? ['leader', 'follower'] : ['leader', 'follower', 'client'];

const episode = (outcome: string, steps: (operator: StoreOperator) => Promise<void>): StoreEpisode => ({
  cases: [outcome],
  async run(operator) {
    await steps(operator);
    await expectSmallCalls(operator, `after ${outcome}`);
    operator.covered(outcome);
  },
});

export function episodesOf(service: StoreService): StoreEpisode[] {
  const { maxUploadBytes } = service;
  const sizeOf = ({ random }: StoreOperator) =>
    chance(random, 0.5) ? maxUploadBytes : between(random, 20_000, maxUploadBytes);
  const anyMachine = (operator: StoreOperator) => machineOf(operator, pick(operator.random, callersOf(service)));

  const healthyUpload = async (operator: StoreOperator): Promise<void> => {
    await expectSmallCalls(operator, 'before a large call');
    await expectUpload(operator, await anyMachine(operator), sizeOf(operator));
  };

  return [
    episode('a large call completes on a healthy network', healthyUpload),

    episode('large calls meet random faults', async (operator) => {
      const one = async () => upload(operator, await anyMachine(operator), sizeOf(operator));
      await Promise.all(Array.from({ length: between(operator.random, 1, 2) }, one));
    }),

    episode('the leader dies during a large call', async (operator) => {
      const leader = await machineOf(operator, 'leader');
      const uploading = upload(operator, await anyMachine(operator), sizeOf(operator));
      await operator.sleep(1, 2_500);
      await operator.stop(leader, 'kill');
      await uploading;
      await expectSmallCalls(operator, `while ${leader} is down`);
      await operator.start(leader);
    }),

    episode('a member catches up on a large call', async (operator) => {
      const follower = await machineOf(operator, 'follower');
      await operator.stop(follower, pick(operator.random, ['kill', 'wipe'] as const));
      await healthyUpload(operator);
      await operator.start(follower);
    }),

    // The leader now tolerates a long silence, during which its lease must end as usual.
    episode('the leader is cut off after a large call', async (operator) => {
      await healthyUpload(operator);
      const { run, members } = operator.cluster;
      const leader = await machineOf(operator, 'leader');
      const links = members.filter((id) => id !== leader).flatMap((id) => [`${leader}>${id}`, `${id}>${leader}`]);
      for (const link of links) run.inject(`cut ${link}`);
      operator.impaired.add(leader);
      await expectSmallCalls(operator, `while ${leader} is cut off`);
      await operator.sleep(1, 1_000);
      for (const link of links) run.inject(`heal ${link}`);
      operator.impaired.delete(leader);
    }),
  ];
}
