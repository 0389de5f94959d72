/** A life-cycle simulation of `replicate()` in which the operator deploys faulty code. */
import { pick } from '@dsys/core';
import { type ServiceNodeOptions, type ServiceProtocol, startSimulated } from '@dsys/core/service';
import type { Judge, SystemModule } from '@dsys/sim';
import { type Op, replicatedService } from '../service/application.js';
import type { LogNode } from '../service/definition.js';
import { lifeCycleSystem, NODE_OPTIONS } from '../system.js';
import type { Application } from '../types.js';
import { type Client, type Db, definitionOf } from './definition.js';
import { editedCommand, faultyMigration } from './episodes.js';
import { containment, observerOf } from './observer.js';

/** Calls back with each chunk that the node reads from an offset of a snapshot, which it does only to send it. */
function observingTransfers(protocol: ServiceProtocol<LogNode>, onChunk: () => void): ServiceProtocol<LogNode> {
  const observed = (options: ServiceNodeOptions): ServiceNodeOptions => {
    const { storage } = options;
    const read: typeof storage.snapshots.read = async function* (name, range) {
      for await (const chunk of storage.snapshots.read(name, range)) {
        if (range !== undefined) onChunk();
        yield chunk;
      }
    };
    return { ...options, storage: { ...storage, snapshots: { ...storage.snapshots, read } } };
  };
  return {
    bootstrap: (options) => protocol.bootstrap(observed(options)),
    join: (options) => protocol.join(observed(options)),
    restart: (options) => protocol.restart(observed(options)),
  };
}

/** Returns a scenario for `npm run sim`. */
export function faultyCodeSystem(name: string, protocol: ServiceProtocol<LogNode>, judge: Judge): SystemModule {
  const episodes = [editedCommand, editedCommand, faultyMigration];
  // The client and the history use only `append` and `get`, which both applications have.
  const base = replicatedService(protocol, () => Promise.reject(new Error('No episode restores a backup.')));
  const application: Application<Db, Client, Op> = {
    ...(base as unknown as Application<Db, Client, Op>),
    configure: (random) => ({ activation: pick(random, ['automatic', 'manual'] as const) }),
    open(env, { members, release, activation }, run) {
      const { probe, log, onSnapshotChunk } = observerOf(run).attach(env);
      return startSimulated(observingTransfers(protocol, onSnapshotChunk), env, {
        ...definitionOf(release, probe),
        activation,
        members,
        log,
        nodeOptions: NODE_OPTIONS,
        timeoutMs: 5_000,
      });
    },
    refusals: ['replay-mismatch'],
    workloads: [containment],
    // Both episodes start from the original release, so a run has only one.
    episodes: [
      {
        cases: [...editedCommand.cases, ...faultyMigration.cases],
        run: (operator) => pick(operator.random, episodes).run(operator),
      },
    ],
  };
  const module = lifeCycleSystem(name, application, { judge });
  return { ...module, options: { ...module.options, maxUs: 10_000_000, clients: 2 } };
}
