import { counted } from '../kit/format.ts';
import { linkOf, type Member, PROTOCOLS, type ProtocolName, type View } from './model.ts';

/** Describes the state of a running cluster, and suggests what to try next. */
export function narrate(view: View, protocol: ProtocolName): string {
  const { members, calls, cutLinks, warning } = view;
  const { quorum, leaderTitle } = PROTOCOLS[protocol];
  const running = members.filter(({ status }) => status === 'up' || status === 'starting');
  const reach = (from: Member): number => running.filter(({ id }) => !cutLinks.includes(linkOf(from.id, id))).length;
  const leader = members.find(({ isLeader }) => isLeader);
  const failed = members.find(({ status }) => status === 'failed');
  const crashed = members.find(({ status }) => status === 'crashed');
  const starting = members.find(({ status }) => status === 'starting');
  const byzantine = running.filter(({ isLying }) => isLying);
  const pending = calls.find(({ outcome }) => outcome === 'pending');

  if (members.some(({ agreement }) => agreement === 'differs')) return explainDivergence(protocol);
  if (failed) return `${failed.id} has stopped by itself. The log below gives the reason.`;
  if (!running.some((member) => reach(member) >= quorum))
    return `No quorum: a call needs ${counted(quorum, 'connected member')}. ${running.length < quorum ? 'Restart a member' : 'Restore a link'}.`;
  if (pending)
    return leader
      ? `The call is on its way. It needs ${quorum} of the ${counted(members.length, 'member')}.`
      : `The call waits for a new ${leaderTitle}.`;
  if (warning) return warning;
  if (!leader && protocol === 'PBFT')
    return 'There is no primary. PBFT replaces one only when a call is stuck, so make a call.';
  if (!leader) return `There is no ${leaderTitle}. Make a call, and see whether it gets through.`;
  if (starting && cutLinks.includes(linkOf(starting.id, leader.id)))
    return `${starting.id} is starting, but cannot reach the ${leaderTitle}. Restore the link ${linkOf(starting.id, leader.id)}.`;
  if (byzantine.length > 1)
    return 'Two liars are more than four members tolerate. If their replies come first, the client accepts a false result.';
  if (byzantine.length > 0) return explainByzantine(view, byzantine[0]!.id);
  if (crashed)
    return `${crashed.id} is down, but the others are a quorum. Make a call, then restart ${crashed.id} to see it catch up.`;
  if (cutLinks.length > 0)
    return 'A link that is cut loses all its messages. Make a call, and see which members apply it.';
  if (calls.length === 0) return `The cluster is ready, and ${leader.id} is the ${leaderTitle}. Call a command.`;
  if (calls.at(-1)!.outcome === 'failed')
    return 'The call failed, but the cluster still runs. Read the error below, and call again.';
  return `Now crash the ${leaderTitle}, ${leader.id}, and call again. Or choose another protocol, and compare the costs.`;
}

function explainDivergence(protocol: ProtocolName): string {
  const cause =
    'The states have diverged, so the code is not deterministic. Avoid crypto, performance.now() and outside variables.';
  // PBFT has no agreed clock, so a command that reads it fails.
  if (protocol === 'PBFT') return `${cause} Use Math.random(), and pass the time as an argument.`;
  return `${cause} Use Math.random() and Date. Members stop serving unless a majority shares their state.`;
}

/** A PBFT client first asks only f + 1 members, so a liar may have no opportunity to reply. */
function explainByzantine({ repliers, members, calls }: View, byzantineId: string): string {
  if (repliers.length === 0 || calls.at(-1)?.outcome !== 'returned')
    return `${byzantineId} will lie if the client asks it for a result. Make a call.`;
  if (repliers.includes(byzantineId))
    return `${byzantineId} replied 'a lie', but the client accepts only a result that two members give.`;

  const backup = members.find(({ id, isLeader }) => !isLeader && repliers.includes(id));
  const advice =
    backup && members.every(({ status }) => status === 'up')
      ? ` To see its lie, crash ${backup.id} and call again.`
      : '';
  return `${repliers.join(' and ')} gave the same result, so the client needed no reply from ${byzantineId}.${advice}`;
}
