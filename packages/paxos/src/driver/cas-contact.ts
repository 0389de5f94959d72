/**
 * Detects a CASPaxos node that cannot reach a quorum, as when all the members that it knows were replaced. It has no
 * leader to miss, and sends nothing while it is idle. So the evidence is a request that timed out while no quorum was
 * heard from, or the transport's own warnings.
 */
import { type DriverStatus, type HealthWarning, stalePeersWarning, type TraceStep } from '@dsys/core/driver';
import type { NodeId } from '@dsys/transport';
import { hasQuorum } from '../cas/members.ts';
import type { CasState } from '../cas/state.ts';
import type { CasTypes } from '../cas/types.ts';

/** Time for which a timeout is reported. An idle node cannot see that its cause has ended. */
const REPORTED_MS = 30_000;

export class QuorumContact {
  private readonly heardAtMs = new Map<NodeId, number>();
  private timedOutAtMs = Number.NEGATIVE_INFINITY;

  stepped({ input, outputs, now }: Pick<TraceStep<CasTypes>, 'input' | 'outputs' | 'now'>, { nodes }: CasState): void {
    if (input?.type === 'receive' && nodes.includes(input.from)) this.heardAtMs.set(input.from, now);
    if (input?.type === 'timeout' && outputs.some(({ type }) => type === 'answer')) this.timedOutAtMs = now;
  }

  warnings(s: Readonly<CasState>, transportWarnings: DriverStatus['warnings'], now: number): HealthWarning[] {
    if (!s.nodes.includes(s.id)) return [];

    const hasTimedOut = now - this.timedOutAtMs < REPORTED_MS;
    const requestedAtMs = this.timedOutAtMs - s.settings.requestTimeoutMs;
    const isSilent = (id: NodeId): boolean =>
      (hasTimedOut && (this.heardAtMs.get(id) ?? Number.NEGATIVE_INFINITY) < requestedAtMs) ||
      transportWarnings.some(({ kind, peer }) => kind === 'unreachable' && peer === id);

    const silent = s.nodes.filter((id) => id !== s.id && isSilent(id));
    const reachable = s.nodes.filter((id) => !silent.includes(id));
    if (hasQuorum(s.members, reachable)) return [];
    return [stalePeersWarning(`this node has no quorum, because it gets no response from ${silent.join(', ')}`)];
  }
}
