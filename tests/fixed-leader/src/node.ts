/** A fixed-leader node: the common `LogNode` API plus admin routes. */
import { LogNode, type LogNodeOptions, type StartOptions, startLogDriver } from '@dsys/core/driver';
import { jsonReply, probes, type Routes } from '@dsys/core/operator';
import { type FixedLeaderCore, fixedLeader } from './core.ts';
import type { FixedLeaderOptions, FixedLeaderWords } from './types.ts';

export class FixedLeaderNode extends LogNode<FixedLeaderWords> {
  /** `bootstrap` for each node of a new log, `restart` for one that has run, `join` for a follower that has lost its disk. */
  static async start(
    how: StartOptions<FixedLeaderWords>['how'],
    options: FixedLeaderOptions & LogNodeOptions<FixedLeaderWords>,
  ): Promise<FixedLeaderNode> {
    if (how === 'join' && options.id === options.leader) throw new Error('Without its leader’s disk a log is over.');
    const isInitialized = (core: unknown) => (core as FixedLeaderCore).state.durable.baseIndex >= 0;
    const driver = await startLogDriver(options, {
      how,
      className: 'FixedLeaderNode',
      protocol: fixedLeader,
      options,
      isInitialized,
    });
    return new FixedLeaderNode({ driver, stateMachine: options.stateMachine, events: [] });
  }

  /** For `listenerFor` and `handlerFor` of `@dsys/core/operator`. */
  routes(): Routes {
    const { driver } = this;
    const status = () => {
      const { decidedIndex, appliedIndex, snapshot } = (driver.core as FixedLeaderCore).state;
      return jsonReply(200, { id: driver.id, decidedIndex, appliedIndex, snapshotIndex: snapshot?.index ?? 0 });
    };
    return { status: { GET: status }, ...probes(driver) };
  }
}
