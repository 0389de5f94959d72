/**
 * A replica that joins in epoch 1. An operator would start it with the cluster's history. Here it waits until a member
 * contacts it, and fetches the history from that member.
 */
import type { CoreOf, Input, Protocol, Recovered } from '@dsys/core';
import { type PbftCluster, type PbftCore, type PbftTypes, pbft, type Transition } from '../src/index.ts';
import { replay } from '../src/storage/replay.ts';
import type { Outputs } from './layer.ts';

export function withJoiner(of: PbftCluster, id: string): Protocol<PbftTypes> {
  const protocol = pbft(of);
  return {
    ...protocol,
    recover(options, recovery, records, now) {
      if (recovery.id !== id || replay(records).history.length > 0)
        return protocol.recover(options, recovery, records, now);
      const start: Start = (history, at) => pbft(of, { history }).recover(options, recovery, records, at);
      return { core: new Joiner(start, null), outputs: [] };
    },
  };
}

type Start = (history: readonly Transition[], now: number) => Recovered<PbftTypes>;

class Joiner implements CoreOf<PbftTypes> {
  private readonly start: Start;
  private core: PbftCore | null;

  constructor(start: Start, core: PbftCore | null) {
    this.start = start;
    this.core = core;
  }

  /** Undefined until the replica has joined. */
  get state(): PbftCore['state'] | undefined {
    return this.core?.state;
  }

  step(input: Input<PbftTypes>, now: number): Outputs {
    if (this.core !== null) return this.core.step(input, now);
    if (input.type !== 'receive') return [];
    const { from, message } = input;
    if (message.type !== 'transition' || message.transition.epoch !== 0)
      return [{ type: 'send', to: from, message: { type: 'status', view: 0, isActive: true, executed: 0, stable: 0 } }];
    const { core, outputs } = this.start([message.transition], now);
    this.core = core as PbftCore;
    return [...outputs];
  }

  deadline(): number | null {
    return this.core?.deadline() ?? null;
  }

  clone(): this {
    return new Joiner(this.start, this.core?.clone() ?? null) as this;
  }

  fingerprint(now: number): string {
    return this.core?.fingerprint(now) ?? '';
  }
}
