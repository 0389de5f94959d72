/**
 * Asks the leader whether this node is still a member, because a removed or replaced one may never receive the log entry
 * that says so. During the start, the answers also explain the wait.
 */
import { memberIn } from '../../../replicated/registry.ts';
import type { LifeCycle } from '../../cluster/life-cycle.ts';
import { hasTwoVoters, lostMajorityRemedy } from '../../cluster/lost-majority.ts';
import { checkAccepted, problemsIn } from '../../cluster/peer-queries.ts';
import type { Startup } from '../../cluster/startup.ts';
import { removed } from '../../cluster/startup-errors.ts';
import type { WaitLog } from '../../cluster/wait-log.ts';
import { configuredMembers } from '../../protocol.ts';
import type { Part } from '../part.ts';
import type { Replica } from '../replica.ts';

export interface MembershipHost {
  readonly lifeCycle: Pick<LifeCycle, 'isClosing' | 'isReady' | 'stop'>;
  readonly startup: Startup;
  readonly waits: WaitLog;
}

const LEADER = 'a leader, which requires a majority of the members';

/** @param isWaitExplained - Whether another step of the start logs what a member that has caught up is waiting for. */
export function membershipCheckOf(
  context: Pick<
    Replica,
    'family' | 'id' | 'leader' | 'node' | 'quarantine' | 'registry' | 'settings' | 'unlistedPeers'
  >,
  { lifeCycle, startup, waits }: MembershipHost,
  isWaitExplained: () => boolean,
): Part {
  const { id, family, node, quarantine, registry, settings, unlistedPeers } = context;

  function isKnownMember(): boolean {
    const isSettled =
      memberIn(registry(), id)?.state === 'active' && configuredMembers(node).some((member) => member.id === id);
    return context.leader === id || (lifeCycle.isReady && isSettled && context.leader !== null);
  }

  async function tick(): Promise<void> {
    if (isKnownMember()) return;

    const { answer, all } = await startup.askLeader([...configuredMembers(node), ...unlistedPeers.list()]);
    if (answer?.type === 'refused' && answer.reason === 'removed') return lifeCycle.stop('removed', removed(id));
    if (lifeCycle.isReady || lifeCycle.isClosing) return;

    checkAccepted(settings.name, all);
    if (answer?.type === 'member' && (quarantine.isExcluded || isWaitExplained())) return;

    if (answer?.type === 'member') {
      const lag = node.health().reasons.find(({ code }) => code === 'lagging');
      return waits.expecting('this node to catch up from the leader', lag?.detail);
    }

    const problems = problemsIn(all);
    const remedy = context.leader === null && hasTwoVoters(node) ? lostMajorityRemedy(family) : '';
    if (problems === '') {
      waits.expecting(LEADER, '', remedy); // All members respond, so an election is probably in progress.
    } else {
      waits.waitingFor(LEADER, problems, remedy);
    }
  }

  return { intervalMs: 1_000, tick, isPending: () => !isKnownMember() };
}
