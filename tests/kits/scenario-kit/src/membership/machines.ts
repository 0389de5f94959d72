/** The machines of a membership simulation, and the configuration with which each starts its node. */
import { nextUint32 } from '@dsys/core';
import { onAbort } from '@dsys/core/service/internal';
import type { ServiceEnv, ServiceRun } from '@dsys/sim';
import { hasCode, isDiskError } from '../life-cycle/process.ts';
import type { Call, Member, Protocol, Voter } from './types.ts';

export const POOL: readonly string[] = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'];
export const INITIAL_VOTERS: readonly string[] = POOL.slice(0, 3);

/** A machine's configuration file. Nothing but the operator updates it. */
export interface Deployment {
  readonly firstStart: 'bootstrap' | 'join';
  readonly incarnation: number;
  /** The peers with which the transport is opened. */
  readonly peers: readonly string[];
}

/** One lifetime of a machine's program. `member` is null if the machine is not in use. */
export interface Process {
  readonly env: ServiceEnv;
  readonly member: Member | null;
}

export class Machines {
  readonly deployments: Map<string, Deployment> = new Map(
    INITIAL_VOTERS.map((id) => [id, { firstStart: 'bootstrap', incarnation: 1, peers: INITIAL_VOTERS }]),
  );
  private readonly run: ServiceRun<Process>;
  private readonly protocol: Protocol;

  constructor(run: ServiceRun<Process>, protocol: Protocol) {
    this.run = run;
    this.protocol = protocol;
  }

  /** The program of every machine. */
  async boot(env: ServiceEnv): Promise<Process> {
    const { id, transport, storage, clock } = env;
    const deployment = this.deployments.get(id);
    if (deployment === undefined) return { env, member: null };

    const { firstStart, incarnation, peers } = deployment;
    transport.setPeers!(new Map(peers.filter((peer) => peer !== id).map((peer) => [peer, peer])));
    const options = { cluster: 'sim', id, incarnation, transport, storage, clock, seed: nextUint32(env.random) };
    const members = INITIAL_VOTERS.map((each) => ({ id: each, incarnation: 1, address: each }));
    const member = await this.protocol('restart', options).catch((error: unknown) => {
      if (!hasCode(error, 'not-begun', 'raft-not-begun')) throw error;
      return this.protocol(firstStart, firstStart === 'join' ? options : { ...options, members });
    });

    member.node.on('failed', (error) => {
      if (!isDiskError(error)) throw error;
      env.exit(String(error));
    });
    return { env, member };
  }

  voter(id: string): Voter {
    return { id, incarnation: this.deployments.get(id)!.incarnation, address: id };
  }

  /** Returns a machine's member, unless it is down, paused or starting. */
  member(id: string): Member | null {
    const machine = this.run.nodes.get(id)!;
    return machine.isReady ? machine.service!.member : null;
  }

  /** Calls a member from a timer in that member's process. Resolves with null if it is not running, or crashes first. */
  call<T>(id: string, timeoutMs: number, use: (member: Member, call: Call) => Promise<T>): Promise<T | null> {
    const member = this.member(id);
    if (member === null) return Promise.resolve(null);

    const { clock, signal } = this.run.nodes.get(id)!.service!.env;
    return new Promise((resolve, reject) => {
      onAbort(signal, () => resolve(null));
      clock.nextTurn(() => use(member, { signal: clock.timeout(timeoutMs) }).then(resolve, reject));
    });
  }

  /** Restarts a machine's program, on an empty disk with `wipe`. */
  reboot(id: string, action: 'restart' | 'wipe' = 'restart'): void {
    this.run.inject(`crash ${id} 0`);
    this.run.inject(`${action} ${id}`);
  }
}
