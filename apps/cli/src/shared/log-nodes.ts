/** Nodes that keep a log together. Requests that only the leader can answer go to the one that leads. */
import type { Context } from './context.js';
import { inputError } from './exit.js';
import { showText } from './key.js';
import { type Found, type OperatorOptions, Operators, type StatusAtLeast } from './operators.js';

/** The part of a status that every node of a log has. */
export interface LogStatus extends StatusAtLeast {
  readonly role: string;
  readonly leader: string | null;
  readonly health: { readonly ready: boolean };
  /** Null on a node that has not learned them yet. */
  readonly members: { readonly voters: readonly { readonly id: string }[] } | null;
}

/** A running node. */
export interface Reached<S extends LogStatus> {
  readonly url: string;
  readonly status: S;
}

/** The node that knows most: one of the latest epoch, if possible its leader. Null when no node was reached. */
export function bestOf<S extends LogStatus>(found: readonly Found<S>[], epochOf: (status: S) => number): S | null {
  const rank = (status: S): number => epochOf(status) * 2 + (status.role === 'leader' ? 1 : 0);
  return found.reduce<S | null>(
    (best, { status }) => (status !== null && (best === null || rank(status) > rank(best)) ? status : best),
    null,
  );
}

const reachedOf = <S extends LogStatus>(found: readonly Found<S>[]): Reached<S>[] =>
  found.flatMap(({ url, status }) => (status === null ? [] : [{ url, status }]));

/** The nodes of one protocol. */
export interface LogKind<S extends LogStatus> {
  /** The family of commands, such as `raft`. */
  readonly family: string;
  /** The protocol in the kind of a status, where that is not the family. */
  readonly status?: string;
  /** Tells a later leader from an earlier one. */
  epochOf(status: S): number;
}

export class LogOperators<S extends LogStatus, A extends object = object> extends Operators<S, A> {
  private readonly kind: LogKind<S>;

  /** Throws `CommandError` for invalid urls, and for files that can't be read. */
  constructor(context: Context, options: OperatorOptions, kind: LogKind<S>) {
    super(context, kind.family, options, kind.status === undefined ? [] : [kind.status]);
    this.kind = kind;
  }

  /** Finds the leader. Throws an input error when none of the named nodes leads. */
  async leader(): Promise<Reached<S>> {
    const found = await this.survey();
    const reached = reachedOf(found);
    const best = bestOf(found, this.kind.epochOf);
    if (best?.role === 'leader') return reached.find(({ status }) => status === best)!;
    if (reached.length === 0)
      throw inputError(
        `no node can be reached: ${found.map((each) => `${each.url}: ${'problem' in each ? each.problem : ''}`).join('; ')}`,
        'Is the operators’ face on, and are the urls right?',
      );
    const known = reached.find(
      ({ status }) => status.leader !== null && this.kind.epochOf(status) === this.kind.epochOf(best!),
    )?.status.leader;
    if (known == null)
      throw inputError(
        'the cluster has no leader just now',
        `Is a majority of the voters up? See dsys ${this.kind.family} status.`,
      );
    throw inputError(`${showText(known)} leads, and is not among the urls`, 'Name its url too.');
  }

  /** The node to ask for something large: a healthy follower, or else the leader. */
  async source(): Promise<Reached<S>> {
    const found = await this.survey();
    // A removed node may not know that it was removed, and would wait in vain for the leader.
    const members = bestOf(found, this.kind.epochOf)?.members?.voters.map((member) => member.id) ?? [];
    const follower = reachedOf(found).find(
      ({ status }) => status.role === 'follower' && status.health.ready && members.includes(status.id),
    );
    return follower ?? this.leader();
  }
}
