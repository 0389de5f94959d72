/** A life-cycle simulation of `replicate()` in which the operator deploys faulty code. */
import { nextUint32, pick } from '@dsys/core';
import type { ServiceProtocol } from '@dsys/core/service';
import { addressesOf, Member, networkOver, serviceOf, settingsOf } from '@dsys/core/service/internal';
import type { Judge, SystemModule } from '@dsys/sim';
import { type Op, replicatedService } from '../service/application.ts';
import { stirring, withPausingReaders } from '../service/concurrent-reads.ts';
import type { LogNode } from '../service/definition.ts';
import { lifeCycleSystem, NODE_OPTIONS } from '../system.ts';
import type { Application } from '../types.ts';
import { type Client, type Db, definitionOf } from './definition.ts';
import { editedCommand, faultyMigration, uncheckedEdit } from './episodes.ts';
import { containment, observerOf } from './observer.ts';

/** Returns a scenario for `npm run sim`. */
export function faultyCodeSystem(name: string, protocol: ServiceProtocol<LogNode>, judge: Judge): SystemModule {
  const episodes = [editedCommand, uncheckedEdit, uncheckedEdit, faultyMigration];
  // The client and the history use only `append` and `get`, which both applications have.
  const base = replicatedService(protocol, () => Promise.reject(new Error('No episode restores a backup.')));
  const application: Application<Db, Client, Op> = {
    ...(base as unknown as Application<Db, Client, Op>),
    configure: (random) => ({ activation: pick(random, ['automatic', 'manual'] as const) }),
    async open(env, { members, release, activation, allowReplayMismatch = false }, run) {
      const { id, storage, clock, transport } = withPausingReaders(env);
      const observer = observerOf(run);
      const { probe, log, onSnapshotChunk } = observer.attach(env);
      const random = (): number => nextUint32(env.random);
      const settings = settingsOf({
        ...definitionOf(release, probe),
        name: 'test',
        id,
        members: addressesOf(members),
        activation,
        allowReplayMismatch,
        log,
        nodeOptions: NODE_OPTIONS,
        timeoutMs: 5_000,
      });

      const member = new Member<LogNode>(settings, {
        storage,
        clock,
        random,
        network: networkOver(transport, random()),
      });
      return serviceOf(member, await observer.repairs.start(env, member, protocol, onSnapshotChunk)) as unknown as Db;
    },
    // A repair, and a replay with a different result, are reported until the member restarts.
    isExpectedWarning(id, code, run) {
      const { keptReplays, replaced } = observerOf(run).repairs;
      return (code === 'state-replaced' && replaced.has(id)) || (code === 'replay-mismatch' && keptReplays.has(id));
    },
    refusals: ['replay-mismatch'],
    workloads: [containment, stirring<Db, Client>()],
    // All episodes start from the original release, so a run has only one.
    episodes: [
      {
        cases: [...new Set(episodes)].flatMap(({ cases }) => cases),
        run: (operator) => pick(operator.random, episodes).run(operator),
      },
    ],
  };

  const module = lifeCycleSystem(name, application, { judge });
  return { ...module, options: { ...module.options, maxUs: 10_000_000, clients: 2 } };
}
