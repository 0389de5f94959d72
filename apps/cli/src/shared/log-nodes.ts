/** Admin API client for a replicated log. Routes leader-only requests to the leader. */
import type { Context } from './context.ts';
import { inputError } from './exit.ts';
import { showText } from './key.ts';
import { type Found, noneReached, type OperatorOptions, Operators, type StatusAtLeast } from './operators.ts';
import type { Health } from './status.ts';

/** The part of a status that every node of a log has. */
export interface LogStatus extends StatusAtLeast {
  readonly role: string;
  readonly cluster: string;
  readonly appliedIndex: number;
  readonly leader: string | null;
  readonly health: Pick<Health, 'ready' | 'warnings'>;
  /** Null on a node that has not learned them yet. */
  readonly members: {
    readonly voters: readonly { readonly id: string }[];
    readonly learners?: readonly { readonly id: string }[];
  } | null;
}

/** A running node. */
export interface Reached<S extends LogStatus> {
  readonly url: string;
  readonly status: S;
}

/** Returns the most up-to-date node: one in the latest epoch, preferably the leader. Null if no node was reached. */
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
  /** The protocol name in the status's `kind` field, if it differs from the family name. */
  readonly status?: string;
  /** Returns the term or ballot round, which is higher for a later leader. */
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
    if (reached.length === 0) throw noneReached(found);

    const known = reached.find(
      ({ status }) => status.leader !== null && this.kind.epochOf(status) === this.kind.epochOf(best!),
    )?.status.leader;
    if (known == null) {
      throw inputError(
        'none of the nodes that responded knows a leader',
        `Is a majority of the voters up? If so, list all of them in --url. See dsys ${this.kind.family} status.`,
      );
    }

    throw inputError(`the leader is ${showText(known)}, which is not among the URLs`, 'Add its URL to --url.');
  }

  /** Chooses the node for a rescue backup, and warns if another node may have applied more. */
  async mostApplied(warn: (message: string) => void): Promise<Reached<S>> {
    const found = await this.survey();
    const reached = reachedOf(found).sort((a, b) => b.status.appliedIndex - a.status.appliedIndex);
    const [best] = reached;
    if (best === undefined) throw noneReached(found);

    if (reached.some(({ status }) => status.cluster !== best.status.cluster)) {
      throw inputError('the URLs belong to different clusters', 'Rescue one cluster or shard at a time.');
    }

    const { voters = [], learners = [] } = best.status.members ?? {};
    const absent = [...voters, ...learners].filter(({ id }) => !reached.some(({ status }) => status.id === id));
    if (absent.length > 0) {
      const ids = absent.map(({ id }) => showText(id)).join(', ');
      warn(`no status from ${ids}, so the backup may lack acknowledged writes; pass all running members with --url`);
    }
    return best;
  }

  /** Chooses the node for an expensive request: a healthy follower, or else the leader. */
  async source(): Promise<Reached<S>> {
    const found = await this.survey();
    // A removed node may not know that it was removed, and would wait for the leader indefinitely.
    const members = bestOf(found, this.kind.epochOf)?.members?.voters.map((member) => member.id) ?? [];
    const follower = reachedOf(found).find(
      ({ status }) => status.role === 'follower' && status.health.ready && members.includes(status.id),
    );
    return follower ?? this.leader();
  }
}
