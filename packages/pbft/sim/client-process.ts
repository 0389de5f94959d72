/**
 * A client process next to each replica. All processes share one key, as in a rolling restart that never ends, and
 * follow the timestamp rules of `PbftClient`. A process restarts with its replica and at random, each time with a
 * clock that is up to an hour off.
 *
 * The workload marks an operation for a process with the client name `SHARED`. It cannot know the timestamp, so it
 * passes a random seed in that field.
 */
import { below, type Input, type Random, type Ref, seededRandom } from '@dsys/core';
import { PROBE_TIMESTAMP } from '../src/clients/probe.ts';
import { Timestamps } from '../src/clients/timestamps.ts';
import { decodeRequest, type PbftCore, type PbftTypes } from '../src/index.ts';
import { decodeOutcome } from '../src/reply-cache/results.ts';
import { MAX_CACHED_REQUESTS } from '../src/reply-cache/table.ts';
import type { Layer, Outputs } from './layer.ts';
import { FILLER } from './store.ts';
import { askedAs } from './symbolic.ts';

export const SHARED = 'shared';

const HOUR_MS = 3_600_000;
const START_MS = 1_000 * HOUR_MS;
/** No process's clock gives a higher first timestamp than this. */
export const LATEST_START: number = new Timestamps(START_MS + HOUR_MS).tryNext()!;

/** An operation in progress. `timestamp` is null until it is signed. */
interface Call {
  readonly ref: Ref;
  readonly operation: Uint8Array;
  readonly timestamp: number | null;
  /** If not null, the reply is lost, and the request is sent again at this time. */
  readonly resendAt: number | null;
}

type Answer = Extract<Outputs[number], { type: 'answer' }>['answer'];

/** The process's own requests have negative references. Replies to `IGNORED` are dropped. */
const IGNORED = -1;

export class ClientProcess implements Layer {
  private timestamps: Timestamps | null = null;
  /** The reference of the probe in flight. `done` once the last timestamp is known. */
  private probe: Ref | 'done' | null = null;
  /** By the reference of the current attempt. */
  private calls = new Map<Ref, Call>();
  private lastRef = IGNORED;
  private seed = 0;

  step(core: PbftCore, input: Input<PbftTypes>, now: number): Outputs {
    const out: Outputs = [];
    const request = input.type === 'propose' ? decodeRequest(input.commands[0]!.bytes) : null;
    if (input.type === 'propose' && request?.client === SHARED) {
      this.seed = request.timestamp;
      this.begin(core, input.commands[0]!.ref, request.operation, now, out);
    } else this.take(core.step(input, now), out);
    this.send(core, now, out);
    return out;
  }

  private random(): Random {
    return seededRandom(this.seed++);
  }

  private begin(core: PbftCore, ref: Ref, operation: Uint8Array, now: number, out: Outputs): void {
    const random = this.random();
    if (this.timestamps === null || below(random, 12) === 0) {
      this.failAll(out);
      this.timestamps = new Timestamps(START_MS + (below(random, 3) - 1) * HOUR_MS);
      this.probe = null;
    }
    const resendAt = below(random, 4) === 0 ? now + below(random, core.state.settings.viewChangeTimeoutMs) : null;
    this.calls.set(--this.lastRef, { ref, operation, timestamp: null, resendAt });
    if (below(random, 30) === 0) this.fillReplyCache(core, START_MS + (2 + below(random, 100)) * HOUR_MS, now, out);
  }

  /** Acts as another process with a fast clock, whose requests evict all earlier ones from the reply cache. */
  private fillReplyCache(core: PbftCore, clockMs: number, now: number, out: Outputs): void {
    const first = new Timestamps(clockMs).tryNext()!;
    const commands = Array.from({ length: MAX_CACHED_REQUESTS }, (_, i) => ({
      ref: IGNORED,
      bytes: askedAs(core.state.cluster, { client: SHARED, timestamp: first + i, operation: FILLER }),
    }));
    this.take(core.step({ type: 'propose', commands }, now), out);
  }

  /** Sends the probe, and then the requests that are due. */
  private send(core: PbftCore, now: number, out: Outputs): void {
    if (this.calls.size === 0) return;
    const propose = (ref: Ref, timestamp: number, operation: Uint8Array) => {
      const bytes = askedAs(core.state.cluster, { client: SHARED, timestamp, operation });
      this.take(core.step({ type: 'propose', commands: [{ ref, bytes }] }, now), out);
    };
    if (this.probe === null) {
      this.probe = --this.lastRef;
      propose(this.probe, PROBE_TIMESTAMP, new TextEncoder().encode(`${this.seed}`));
    }
    if (this.probe !== 'done') return;
    for (const [ref, call] of [...this.calls]) {
      const isResent = call.timestamp !== null && call.resendAt !== null && now >= call.resendAt;
      const timestamp = call.timestamp ?? this.timestamps!.tryNext();
      if (timestamp === null || (call.timestamp !== null && !isResent)) continue;
      const resendAt = isResent ? null : call.resendAt;
      this.calls.set(ref, { ...call, timestamp, resendAt });
      propose(resendAt === null ? ref : IGNORED, timestamp, call.operation);
    }
  }

  /** Passes the core's outputs on, except for the answers to this process. */
  private take(outputs: Outputs, out: Outputs): void {
    for (const output of outputs)
      if (output.type !== 'answer' || output.ref >= 0) out.push(output);
      else if (output.ref === this.probe) this.onProbeAnswer(output.answer, out);
      else this.onAnswer(output.ref, output.answer, out);
  }

  private onProbeAnswer(answer: Answer, out: Outputs): void {
    const outcome = answer.outcome === 'applied' ? decodeOutcome(answer.result) : null;
    this.probe = outcome?.outcome === 'passed-over' ? 'done' : null;
    if (outcome?.outcome === 'passed-over') this.timestamps!.skipPast(outcome.last, this.gap());
    else this.failAll(out);
  }

  private onAnswer(ref: Ref, answer: Answer, out: Outputs): void {
    const call = this.calls.get(ref);
    if (call === undefined) return;
    this.calls.delete(ref);
    this.timestamps!.done(call.timestamp!);
    if (answer.outcome !== 'applied') out.push({ type: 'answer', ref: call.ref, answer: { outcome: 'unknown' } });
    else if (this.timestamps!.mustSignAgain(decodeOutcome(answer.result), this.gap()))
      this.calls.set(--this.lastRef, { ...call, timestamp: null });
    else out.push({ type: 'answer', ref: call.ref, answer });
  }

  /** Two possible gaps make the processes' timestamps collide often. */
  private gap(): number {
    return below(this.random(), 2) / 2;
  }

  private failAll(out: Outputs): void {
    for (const { ref } of this.calls.values()) out.push({ type: 'answer', ref, answer: { outcome: 'unknown' } });
    this.calls.clear();
  }

  clone(): Layer {
    const timestamps = this.timestamps && Object.assign(new Timestamps(0), structuredClone(this.timestamps));
    return Object.assign(new ClientProcess(), this, { timestamps, calls: new Map(this.calls) });
  }

  fingerprint(): string {
    return JSON.stringify(this, (_, value) => (value instanceof Map || value instanceof Set ? [...value] : value));
  }
}
