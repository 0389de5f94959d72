/**
 * A Byzantine replica that delays and replays requests. As the primary, it orders only the oldest request, once per
 * interval and just before the backups' timeout. In any role, it sends executed requests to all replicas again.
 */
import type { Input } from '@dsys/core';
import type { PbftCore, PbftTypes, Request } from '../src/index.ts';
import { isPrimary } from '../src/state.ts';
import type { Layer, Outputs } from './layer.ts';

/** The fraction of the view change timeout for which each request is held. */
const DELAY = 0.8;

const nameOf = ({ client, timestamp }: Request): string => `${client} ${timestamp}`;

export class SlowPrimary implements Layer {
  private held: readonly Request[] = [];
  /** The first requests that this replica has seen in a proposal. */
  private old: readonly Request[] = [];
  private actAt = 0;

  step(core: PbftCore, input: Input<PbftTypes>, now: number): Outputs {
    if (input.type === 'timeout' && now >= this.actAt) return [...this.act(core, now), ...core.step(input, now)];
    if (input.type !== 'receive') return core.step(input, now);
    const { message } = input;
    if (message.type === 'prePrepare') this.remember(core, message.batch);
    if (!('requests' in message) || !isPrimary(core.state)) return core.step(input, now);
    const known = new Set([...this.held, ...this.old].map(nameOf));
    this.held = [...this.held, ...message.requests.filter((request) => !known.has(nameOf(request)))];
    return [];
  }

  private act(core: PbftCore, now: number): Outputs {
    const { settings, peers } = core.state;
    this.actAt = now + DELAY * settings.viewChangeTimeoutMs;
    const out: Outputs = [];
    if (this.old.length > 0) out.push({ type: 'send', to: peers, message: { type: 'requests', requests: this.old } });
    const requests = this.held.slice(0, 1);
    this.held = isPrimary(core.state) ? this.held.slice(1) : [];
    this.remember(core, requests);
    return [...out, ...core.step({ type: 'receive', from: peers[0]!, message: { type: 'requests', requests } }, now)];
  }

  private remember({ state }: PbftCore, requests: readonly Request[]): void {
    const { batchRequests } = state.cluster;
    if (this.old.length < batchRequests) this.old = [...this.old, ...requests].slice(0, batchRequests);
  }

  clone(): Layer {
    return Object.assign(new SlowPrimary(), this);
  }

  fingerprint(): string {
    return JSON.stringify([this.held.map(nameOf), this.old.map(nameOf), this.actAt]);
  }
}
