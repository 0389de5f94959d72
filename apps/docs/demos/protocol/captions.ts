/** Short captions for the ping counter. */
import type { PingState, PingWords } from '@dsys/examples/advanced/ping-counter/protocol.js';
import { stateOf } from '@dsys/examples/advanced/ping-counter/system.js';
import type { Act } from '../player/acts.ts';
import type { Brief } from '../player/captions.ts';
import { type Step, stepsBy } from '../player/states.ts';

type PingStep = Step<PingWords, Readonly<PingState>>;

export const brief: Brief<PingWords> = {
  headline(before, after, act) {
    const steps = stepsBy(before, after, ({ executor }) => stateOf(executor!.core), act);
    const step = steps.find(({ is, got }) => got !== null || ('node' in act && act.node === is.id));
    return step === undefined
      ? null
      : (milestone(step) ?? earlyVote(step, act) ?? received(step) ?? localEvent(step, act));
  },
};

function milestone({ was, is }: PingStep): string | null {
  if (is.role !== 'elected') return was.role === 'elected' ? `${is.id} steps down as leader.` : null;
  if (was.role !== 'elected') return `${is.id} has two of three votes, so it becomes the leader.`;
  const counted = was.pending[was.pending.length - is.pending.length - 1];
  return counted === undefined ? null : `A majority has number ${counted.index} on disk, so that ping is counted.`;
}

/** The hasty variant treats a write as durable as soon as it starts. */
function earlyVote({ was, is: { id, durable } }: PingStep, { type }: Act): string | null {
  if (type === 'flushed' || durable.votedFor === null) return null;
  if (durable.term === was.durable.term && durable.votedFor === was.durable.votedFor) return null;
  return `${id} votes for ${durable.votedFor === id ? 'itself' : durable.votedFor}, and announces it before the vote is on disk.`;
}

function received({ was, is: { id, saved }, got, from }: PingStep): string | null {
  if (got === null) return null;
  if (got.term < was.saved.term) return `${id} ignores a message from an earlier term.`;
  switch (got.type) {
    case 'ask':
      return saved.votedFor === from
        ? `${id} votes for ${from}, and must remember that vote on disk.`
        : `${id} has already voted in this term, so it ignores ${from}.`;
    case 'vote':
      return `${id} receives ${from}’s vote.`;
    case 'ping':
      return saved.count > was.saved.count
        ? `${id} receives number ${got.count} from the leader, and writes it to disk.`
        : `${id} receives a heartbeat from the leader, ${from}.`;
    case 'pong':
      return `${from} confirms to ${id} that its count is ${got.count}.`;
  }
}

function localEvent({ was, is: { id, role, saved, durable } }: PingStep, { type }: Act): string | null {
  switch (type) {
    case 'timeout':
      if (role === 'elected') return `${id} sends a heartbeat, so that the others start no election.`;
      return saved.term > was.saved.term
        ? `${id} times out, starts election round (term) ${saved.term}, and votes for itself.`
        : null;
    case 'flushed':
      if (durable === was.durable) return `Only now does ${id} have on disk what it has already announced.`;
      if (durable.count > was.durable.count) return `${id} now has number ${durable.count} on disk.`;
      if (durable.votedFor === null) return `${id} now has term ${durable.term} on disk.`;
      return `${id}’s vote is on disk, so it can safely ${durable.votedFor === id ? 'request the other votes' : `reply to ${durable.votedFor}`}.`;
    case 'ask':
      return role === 'elected'
        ? `A client pings ${id}, which assigns number ${saved.count} and sends it to the others.`
        : `${id} rejects the client’s ping, because it is not the leader.`;
    default:
      return null;
  }
}
