/** What a member knows before its node starts. Every other part is built on it. */
import type { NodeId } from '@dsys/transport';
import { electionRangeOf } from '../../algorithms/timeout-backoff.ts';
import type { Clock } from '../../driver/time/clock.ts';
import { Admission } from '../client/admission.ts';
import type { Sender } from '../cluster/peer-queries.ts';
import { onAbort } from '../deadline.ts';
import { Emitter } from '../emitter.ts';
import type { Settings } from '../options.ts';
import { CallMetrics } from '../telemetry/call-metrics.ts';
import { MetricSet } from '../telemetry/metric-set.ts';
import type { ServiceEvents } from '../types.ts';
import type { BackgroundTasks } from './background-tasks.ts';

export interface MemberBasics {
  readonly settings: Settings;
  readonly clusterId: string;
  readonly clock: Clock;
  /** Aborted when the member stops. */
  readonly signal: AbortSignal;
  readonly sender: Sender;
  readonly tasks: BackgroundTasks;
}

export interface MemberContext extends MemberBasics {
  readonly id: NodeId;
  /** The protocol or service, by the name of its commands in the CLI. */
  readonly family: string;
  /** Time without a response after which a member counts as down, in milliseconds. */
  readonly silenceMs: number;
  readonly events: Emitter<ServiceEvents>;
  readonly admission: Admission;
  readonly metrics: MetricSet;
  readonly commandMetrics: CallMetrics;
  readonly queryMetrics: CallMetrics;
}

/** @param timeoutCause - Returns why calls time out, if that is known. */
export function memberContextOf(
  basics: MemberBasics,
  protocolFamily: string | undefined,
  timeoutCause: () => string | null,
): MemberContext {
  const { settings, clock, signal } = basics;
  const { id, name, nodeOptions } = settings;
  const metrics = new MetricSet(nodeOptions.metrics, { 'dsys.cluster': name, 'dsys.node': id });
  const commandMetrics = new CallMetrics(metrics, clock, 'dsys.service.command', 'command');
  const queryMetrics = new CallMetrics(metrics, clock, 'dsys.service.query', 'query');
  onAbort(signal, () => metrics.close());
  const admission = new Admission(clock, settings.maxQueuedBytes, timeoutCause);
  admission.observe(metrics);

  return {
    ...basics,
    id,
    admission,
    metrics,
    commandMetrics,
    queryMetrics,
    family: settings.stateCheck?.family ?? protocolFamily ?? 'raft',
    silenceMs: Math.max(2_000, 2 * (electionRangeOf(nodeOptions.electionTimeoutMs)?.max ?? 0)),
    events: new Emitter(['leader', 'members', 'applied', 'diverged', 'closed']),
  };
}
