/** A member's health, and the metrics and log lines that its node does not have. */
import { maskMessage } from '@dsys/codec';
import type { Clock, Log } from '@dsys/core/driver';
import type { HealthIssue, ServiceHealth } from '@dsys/core/service';
import { type MetricSet, observeHealth, programmingErrorLog, type RunnerHost } from '@dsys/core/service/internal';
import { UPGRADE_VERSION } from '../codec/limits.ts';
import type { PbftNode } from '../driver/pbft-node.ts';
import { OUTVOTED_REMEDY, STORED_CONSTANT_REMEDY } from './remedies.ts';
import type { PbftMember } from './types.ts';

/**
 * @param stateError - The reason why the last checkpoint could not be encoded, if any.
 * @param more - The issues that the member's other parts report.
 */
export function memberHealth(
  node: PbftNode,
  stateError: string | null,
  more: Pick<ServiceHealth, 'reasons' | 'warnings'>,
): ServiceHealth {
  const health = node.health();
  const reasons: HealthIssue[] = health.reasons.map(({ code, detail }) => ({
    code,
    detail: code === 'state-diverged' ? `${detail}. ${divergenceHint(node)} ${STORED_CONSTANT_REMEDY}` : detail,
  }));
  const { ids, quorum } = node.configuration();
  const reachable = ids.length - health.warnings.filter(({ code }) => code === 'unreachable').length;

  // TCP reports a lost connection sooner than the node notices the silence.
  if (reachable < quorum && !reasons.some(({ code }) => code === 'no-quorum')) {
    reasons.push({ code: 'no-quorum', detail: `Only ${reachable} of the ${quorum} required members are reachable.` });
  }

  if (stateError !== null) {
    reasons.push({
      code: 'state-not-serializable',
      detail: `Checkpoints fail, so the service halts when its window is full: ${stateError} Correct the command so that it computes the same values as before, but stores them as plain data, and restart all members.`,
    });
  }

  if (health.live) reasons.push(...more.reasons);

  return {
    ...health,
    ready: health.ready && reasons.length === 0,
    reasons,
    warnings: [...health.warnings, ...more.warnings],
  };
}

const divergenceHint = ({ formatVersion }: PbftNode): string =>
  formatVersion < UPGRADE_VERSION
    ? 'Snapshots include the results and error messages of commands and queries, so use the same Node.js version, time zone and locale, or correct the code. Then upgrade all members.'
    : 'Snapshots include the results of commands, which must not depend on the Node.js version, time zone or locale.';

/** Refusals are logged too, at level `debug`, because a client gets no message on which the members disagree. */
export function errorLog(node: string, log: Log, clock: Clock): NonNullable<RunnerHost['onError']> {
  const logProgrammingError = programmingErrorLog(node, log, clock);
  return (command, thrown, original) => {
    log('debug', 'a call threw an error', { node, command, error: `${thrown.name}: ${maskMessage(thrown.message)}` });
    logProgrammingError(command, thrown, original);
  };
}

export function observeMember(member: PbftMember, metrics: MetricSet, log: Log): void {
  const { id, node } = member;
  observeHealth(metrics, member, member.health);
  const gauges = {
    view: 'The current view. It starts at 0 in each epoch.',
    epoch: 'Number of reconfigurations.',
    executed: 'The last slot that was executed.',
    stable: 'The slot of the last stable checkpoint.',
    queued: 'Number of requests and bundles that wait for admission.',
  };

  for (const [field, description] of Object.entries(gauges)) {
    metrics.observe('gauge', { name: `dsys.pbft.${field}`, description }, (put) =>
      put(node.status()[field as keyof typeof gauges]),
    );
  }

  const equivocations = metrics.counter({
    name: 'dsys.pbft.equivocations',
    unit: '{proof}',
    description: 'Proofs that another member has signed conflicting votes.',
  })();
  node.on('equivocation', ({ proof }) => {
    equivocations.value++;
    log('error', 'a member has signed conflicting votes; replace it', { node: id, member: proof.replica });
  });

  const logRemedy = (remedy: string) => log('error', 'a restart alone may not repair the state', { node: id, remedy });
  node.on('stateDiverged', () => logRemedy(STORED_CONSTANT_REMEDY));
  node.on('failed', ({ cause }) => {
    if (Object(cause).code === 'state-diverged') logRemedy(OUTVOTED_REMEDY);
  });
  node.on('view', ({ view, primary }) => log('info', 'the view has changed', { node: id, view, primary }));
}
