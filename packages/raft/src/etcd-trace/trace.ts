/**
 * Translates the steps of the core to the actions of etcd-io/raft's TLA+ model (`tla/etcdraft.tla`).
 *
 *     step of the core                  events
 *     start or restart                  InitState
 *     message received                  Receive…, then BecomeFollower if the term is later
 *     election started                  BecomeCandidate
 *     own vote is durable               SendRequestVoteResponse to itself, …Request to others, Ready, Receive…
 *     elected, or appending as leader   BecomeLeader; for each entry, Replicate and a response to itself
 *     leader's log is durable           Ready, ReceiveAppendEntriesResponse from itself
 *     leader commits                    Commit, then Ready
 *     message sent                      Send…, then Ready
 *
 * The model's commit index differs from the real one in two ways, so the trace keeps its own for each node: it survives
 * a restart, and a follower raises it only up to the last entry of the message that it is handling.
 */
import type { Output } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { Member } from '../membership/configuration.ts';
import type { RaftMessage } from '../message.ts';
import type { RaftTypes } from '../types.ts';
import { ModelAcknowledgements } from './acknowledgements.ts';
import { bare, type EtcdEvent, type EtcdMessage, messageOf, RPC } from './events.ts';
import type { EtcdStep, EtcdView } from './steps.ts';

/**
 * Converts the steps of all nodes to trace events. Pass the steps in the order in which they happened.
 *
 * @example
 * ```ts
 * import type { RaftCore } from '@dsys/raft';
 * import { EtcdTrace, etcdView } from '@dsys/raft/etcd-trace';
 *
 * declare const core: RaftCore;
 * const trace = new EtcdTrace();
 * const input = { type: 'timeout' } as const;
 * const before = etcdView(core.state);
 * const outputs = core.step(input, core.deadline());
 * console.log(trace.lines({ id: 'n1', input, outputs, before, after: etcdView(core.state) }));
 * ```
 */
export class EtcdTrace {
  /** Each node's commit index in the model. */
  readonly #committed = new Map<NodeId, number>();
  /** The highest index that each leader has been traced as acknowledging to itself. */
  readonly #ownMatch = new Map<NodeId, number>();
  /** The model's acknowledgements, by term and follower. */
  readonly #acknowledgements = new Map<string, ModelAcknowledgements>();
  /** The commit index with which each term's leader was elected. */
  readonly #commitAtElection = new Map<number, { real: number; model: number }>();

  /** Returns the events of one step. */
  step(step: EtcdStep): EtcdEvent[] {
    const { id, input, outputs, before, after } = step;
    const events: EtcdEvent[] = [];

    const emit = (name: string, view: EtcdView, msg?: EtcdMessage): void => {
      events.push(this.#event(name, id, view, msg));
    };

    if (input === null) {
      this.#ownMatch.delete(id);
      emit('InitState', after);
      return events;
    }

    if (input.type === 'receive') this.#receive(input.message, input.from, step, emit);

    const steppedDown = after.role === 'StateFollower' && before.role !== 'StateFollower';
    // In the model, the node first enters the new term without a vote, and grants the vote as part of receiving the
    // request.
    if (after.role === 'StateFollower' && (after.term > before.term || steppedDown)) {
      emit('BecomeFollower', {
        ...before,
        role: after.role,
        term: after.term,
        votedFor: after.term > before.term ? null : before.votedFor,
      });
    }

    const campaigned = after.role !== 'StateFollower' && (before.role === 'StateFollower' || after.term > before.term);
    if (campaigned) emit('BecomeCandidate', { ...before, role: 'StateCandidate', term: after.term, votedFor: id });

    const own = requestOf(outputs) ? this.#ownVote(id, outputs, after, emit) : false;
    if (after.role === 'StateLeader') this.#lead(id, before, after, campaigned, own, emit);
    let sent = false;
    for (const output of outputs) {
      if (output.type !== 'send' || output.message.type === 'requestVote') continue;
      for (const to of typeof output.to === 'string' ? [output.to] : output.to) {
        const message = this.#messageOf(output.message, id, to);
        if (message === null) continue;
        emit(`Send${RPC[message.type]}`, after, message);
        sent = true;
      }
    }

    if (sent || (input.type === 'persisted' && after.isDurable)) emit('Ready', after);
    return events;
  }

  /**
   * Returns the events of one step as newline-terminated JSON lines with the tag `trace`, which the specification
   * reads.
   */
  lines(step: EtcdStep): string {
    return this.step(step)
      .map((event) => `${JSON.stringify({ tag: 'trace', event })}\n`)
      .join('');
  }

  /** Traces a received message, unless the node ignored it or the model never sent it. */
  #receive(message: RaftMessage, from: NodeId, step: EtcdStep, emit: Emit): void {
    const received = this.#messageOf(message, from, step.id);
    if (received === null) return;

    // A node that has a leader ignores a vote request, but the model would adopt its term.
    if (message.type === 'requestVote' && message.term > step.after.term) return;

    const isAcknowledgement = received.type === 'MsgAppResp' && !received.reject;
    if (isAcknowledgement && !this.#acknowledgementsOf(message.term, from).receive(received.index)) return;

    emit(`Receive${RPC[received.type]}`, step.before, received);
    if (message.type === 'appendEntries' && !step.outputs.some(isRejection)) {
      this.#acceptEntries(received, message.commitIndex, step);
    }
  }

  /** Follows the model's action `AppendEntriesAlreadyDone`, in which a follower acknowledges and commits. */
  #acceptEntries(request: EtcdMessage, leaderCommit: number, { id, before, after }: EtcdStep): void {
    const commit = this.#committed.get(id)!;
    const startsBelowCommit = request.index < commit;
    const acknowledgements = this.#acknowledgementsOf(request.term, id);
    acknowledgements.send(startsBelowCommit ? commit : request.index + request.entries);

    const justified = Math.max(before.commitIndex, Math.min(leaderCommit, acknowledgements.highest));
    if (after.commitIndex > justified) {
      // This is a bug, which the model must see.
      this.#committed.set(id, after.commitIndex);
    } else if (!startsBelowCommit) {
      this.#committed.set(id, Math.max(commit, request.commit));
    }
  }

  #acknowledgementsOf(term: number, follower: NodeId): ModelAcknowledgements {
    const key = `${term} ${follower}`;
    if (!this.#acknowledgements.has(key)) this.#acknowledgements.set(key, new ModelAcknowledgements());
    return this.#acknowledgements.get(key)!;
  }

  /** Converts a message. Until a leader first commits, its messages carry the commit index that it has in the model. */
  #messageOf(message: RaftMessage, from: NodeId, to: NodeId): EtcdMessage | null {
    const atElection = this.#commitAtElection.get(message.term);
    if (message.type === 'appendEntries' && message.commitIndex === atElection?.real) {
      return messageOf({ ...message, commitIndex: atElection.model }, from, to);
    }
    return messageOf(message, from, to);
  }

  /** A candidate requests votes once its own vote is durable. In the model, it also sends that vote to itself. */
  #ownVote(id: NodeId, outputs: readonly Output<RaftTypes>[], after: EtcdView, emit: Emit): boolean {
    const view: EtcdView = { ...after, role: 'StateCandidate' };
    const vote = bare('MsgVoteResp', after.term, id, id);
    emit('SendRequestVoteResponse', view, vote);

    for (const output of outputs) {
      if (output.type === 'send' && output.message.type === 'requestVote') {
        for (const to of typeof output.to === 'string' ? [output.to] : output.to) {
          emit('SendRequestVoteRequest', view, messageOf(output.message, id, to)!);
        }
      }
    }

    emit('Ready', view);
    emit('ReceiveRequestVoteResponse', view, vote);
    return true;
  }

  #lead(id: NodeId, before: EtcdView, after: EtcdView, campaigned: boolean, emittedOwnVote: boolean, emit: Emit): void {
    const isNew = before.role !== 'StateLeader' || after.term > before.term;
    if (isNew) {
      const view: EtcdView = { ...after, lastIndex: before.lastIndex };
      // A single voter sends no vote requests.
      if (!emittedOwnVote && (campaigned || after.configuration.voters.length === 1)) {
        const candidate: EtcdView = { ...view, role: 'StateCandidate' };
        const vote = bare('MsgVoteResp', after.term, id, id);
        emit('SendRequestVoteResponse', candidate, vote);
        emit('Ready', candidate);
        emit('ReceiveRequestVoteResponse', candidate, vote);
      }

      emit('BecomeLeader', view);
      this.#commitAtElection.set(after.term, { real: before.commitIndex, model: this.#committed.get(id)! });
      this.#ownMatch.set(id, before.lastIndex);
    }

    // The model acknowledges only a whole log to itself, and any of these entries may turn out to end a write.
    const ownMatch = (index: number): EtcdMessage => ({ ...bare('MsgAppResp', after.term, id, id), index });
    for (let index = before.lastIndex + 1; index <= after.lastIndex; index++) {
      emit('Replicate', { ...after, lastIndex: index - 1 });
      emit('SendAppendEntriesResponse', { ...after, lastIndex: index }, ownMatch(index));
    }

    const durableIndex = after.durableIndex ?? (after.isDurable ? after.lastIndex : 0);
    if ((this.#ownMatch.get(id) ?? 0) < durableIndex) {
      this.#ownMatch.set(id, durableIndex);
      emit('Ready', after);
      emit('ReceiveAppendEntriesResponse', after, ownMatch(durableIndex));
    }

    if (after.commitIndex > before.commitIndex) {
      this.#committed.set(id, after.commitIndex);
      emit('Commit', after);
      // This makes the model's commit index survive a restart.
      emit('Ready', after);
    }
  }

  #event(name: string, nid: NodeId, view: EtcdView, msg?: EtcdMessage): EtcdEvent {
    const commit = this.#committed.get(nid) ?? view.commitIndex;
    this.#committed.set(nid, commit);
    const { voters, outgoing } = view.configuration;
    return {
      name,
      nid,
      state: { term: view.term, vote: view.votedFor ?? '0', commit },
      role: view.role,
      log: view.lastIndex,
      conf: [voters.map(idOf), (outgoing ?? []).map(idOf)],
      ...(msg === undefined ? {} : { msg }),
    };
  }
}

type Emit = (name: string, view: EtcdView, msg?: EtcdMessage) => void;

const idOf = ({ id }: Member): NodeId => id;

const requestOf = (outputs: readonly Output<RaftTypes>[]): boolean =>
  outputs.some((output) => output.type === 'send' && output.message.type === 'requestVote');

const isRejection = (output: Output<RaftTypes>): boolean =>
  output.type === 'send' && output.message.type === 'appendEntriesResult' && !output.message.result.matched;
