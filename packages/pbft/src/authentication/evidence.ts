/**
 * Proofs of equivocation. An honest replica votes for one batch per view and slot, and never omits a slot for which it
 * has sent a COMMIT. Two contradictory signed statements therefore prove that their signer is Byzantine, without any
 * trust in the accuser.
 *
 *     COMMIT  view 0, slot 7: a       and   COMMIT       view 0, slot 7: b                     conflicting votes
 *     COMMIT  view 0, slot 7: a       and   VIEW-CHANGE  view 1, nothing prepared in slot 7    omitted commit
 *
 * If two honest ledgers diverge, the quorums behind them share `f + 1` replicas, and each of these replicas has
 * equivocated in one of these two ways.
 */
import { wrongType } from '@dsys/codec';
import type { NodeId } from '@dsys/transport';
import { type Cluster, mustBeCluster, primaryOf } from '../cluster.ts';
import { decodeMessage, encodeMessage } from '../codec/messages.ts';
import {
  type Certificate,
  isSigned,
  type NewView,
  type PbftMessage,
  type Signature,
  type ViewChange,
  type Vote,
} from '../message.ts';
import type { PbftState } from '../state.ts';
import type { SignedPayload } from './signing.ts';
import { checkpointText, viewChangeText, voteText } from './statement.ts';

/** A vote, checkpoint or view change that a replica has signed, as plain data. */
export type Statement =
  | ({ readonly type: 'prePrepare' | 'prepare' | 'commit' } & Vote)
  | {
      readonly type: 'checkpoint';
      readonly sequence: number;
      readonly bytes: number;
      readonly digest: string;
      readonly replica: number;
      readonly signature: Uint8Array;
    }
  | ({ readonly type: 'viewChange' } & ViewChange);

/** Two contradictory statements signed by the same replica. An honest replica signs at most one of them. */
export interface EquivocationProof {
  /** The accused replica. */
  readonly replica: NodeId;
  /** The contradictory statements. */
  readonly statements: readonly [Statement, Statement];
}

/**
 * Returns the signed statements in a core's state, for the last two checkpoint intervals and for recent views. Archive
 * them if you want to audit ledgers later. With a running replica, use `PbftNode.statements`.
 *
 * @internal
 */
export function statementsOf(state: Readonly<PbftState>): readonly Statement[] {
  if (typeof state?.slots?.values !== 'function') throw wrongType('state', 'the state of a PbftCore', state);

  const { cluster, slots, viewChanges, pastNewViews, newView, checkpointVotes, stableCheckpoint } = state;
  const found: Statement[] = [];
  for (const { proposal, prepares, commits, prepared, decided } of slots.values()) {
    if (proposal !== null) found.push({ type: 'prePrepare', ...proposal });
    for (const vote of prepares) if (vote !== null) found.push({ type: kindOf(cluster, vote), ...vote });
    for (const vote of commits) if (vote !== null) found.push({ type: 'commit', ...vote });
    if (prepared !== null) found.push(...votesIn(cluster, prepared, null));
    if (decided !== null) found.push(...votesIn(cluster, decided, 'commit'));
  }

  for (const each of viewChanges) if (each !== null) found.push(...fromViewChange(cluster, each));
  for (const each of newView === null ? pastNewViews : [...pastNewViews, newView]) {
    found.push(...fromNewView(cluster, each));
  }
  for (const votes of checkpointVotes.values()) {
    for (const vote of votes) if (vote !== null) found.push({ type: 'checkpoint', ...vote });
  }

  if (stableCheckpoint !== null) {
    for (const signed of stableCheckpoint.signatures) {
      found.push({ type: 'checkpoint', ...stableCheckpoint, ...signed });
    }
  }
  return found.filter(({ signature }) => isSigned(signature));
}

/** In a prepared certificate the primary's vote is its PRE-PREPARE. */
const kindOf = (cluster: Cluster, { view, replica }: Pick<Vote, 'view' | 'replica'>): 'prePrepare' | 'prepare' =>
  replica === primaryOf(cluster, view) ? 'prePrepare' : 'prepare';

const votesIn = (cluster: Cluster, { signatures, ...of }: Certificate, kind: 'commit' | null): Statement[] =>
  signatures.map((signed: Signature) => ({
    type: kind ?? kindOf(cluster, { view: of.view, replica: signed.replica }),
    ...of,
    ...signed,
  }));

const fromViewChange = (cluster: Cluster, viewChange: ViewChange): Statement[] => [
  { type: 'viewChange', ...viewChange },
  ...viewChange.prepared.flatMap((certificate) => votesIn(cluster, certificate, null)),
];

function fromNewView(cluster: Cluster, { view, viewChanges, proposals }: NewView): Statement[] {
  const replica = primaryOf(cluster, view);
  return [
    ...viewChanges.flatMap((each) => fromViewChange(cluster, each)),
    ...proposals.map((proposal) => ({ type: 'prePrepare', view, replica, ...proposal }) as const),
  ];
}

/**
 * Searches signed statements for proofs that a replica is Byzantine. An empty result does not prove that all replicas
 * are honest.
 *
 * @param cluster - The result of {@link checkCluster}.
 * @param statements - Statements collected from any number of replicas.
 * @param verify - Verifies one signature; pass `verifyClaim` from `@dsys/pbft/keys`. By default signatures are not
 * checked, so forged statements can produce a false proof or hide a real one.
 * @returns At most one proof per replica, in cluster order.
 * @example
 * ```ts
 * import { checkCluster, findEquivocations, type PbftCluster } from '@dsys/pbft';
 * import type { PbftNode } from '@dsys/pbft/driver';
 * import { verifyClaim } from '@dsys/pbft/keys';
 *
 * declare const cluster: PbftCluster;
 * declare const nodes: PbftNode[];
 * const statements = nodes.flatMap((node) => node.statements());
 * for (const proof of findEquivocations(checkCluster(cluster), statements, verifyClaim)) console.log(proof.replica);
 * ```
 */
export function findEquivocations(
  cluster: Cluster,
  statements: readonly Statement[],
  verify: (claim: SignedPayload) => boolean = () => true,
): readonly EquivocationProof[] {
  mustBeCluster(cluster);
  if (!Array.isArray(statements)) throw wrongType('statements', 'an array of statements', statements);
  if (typeof verify !== 'function') throw wrongType('verify', 'a function', verify);
  const signed = (statements as readonly Statement[]).flatMap((each) => asSent(cluster, each) ?? []);
  return cluster.ids.flatMap((id, replica) => {
    const found = contradiction(
      signed.filter((each) => each.replica === replica && verify(signedPayloadOf(cluster, each))),
    );
    return found === null ? [] : [{ replica: id, statements: found }];
  });
}

/**
 * Finds two conflicting statements about the same slot, or a VIEW-CHANGE that omits a slot for which its replica sent a
 * COMMIT.
 */
function contradiction(signed: readonly Statement[]): readonly [Statement, Statement] | null {
  const first = new Map<string, Statement>();
  for (const each of signed) {
    if (each.type === 'viewChange') continue;
    const subject = each.type === 'checkpoint' ? `${each.sequence}` : `${each.view} ${each.sequence}`;
    const before = first.get(subject);
    if (before === undefined) {
      first.set(subject, each);
    } else if (contradict(before, each)) {
      return [before, each];
    }
  }

  for (const viewChange of signed) {
    if (viewChange.type === 'viewChange') {
      for (const commit of signed) {
        if (commit.type === 'commit' && contradict(commit, viewChange)) return [commit, viewChange];
      }
    }
  }

  return null;
}

/** Whether an honest replica could not have signed both statements. */
export function contradict(a: Statement, b: Statement): boolean {
  if (a.replica !== b.replica) return false;

  if (a.type === 'viewChange' || b.type === 'viewChange') {
    if (a.type === 'commit' && b.type === 'viewChange') return hasForgotten(b, a);
    return a.type === 'viewChange' && b.type === 'commit' && hasForgotten(a, b);
  }

  if (a.type === 'checkpoint' || b.type === 'checkpoint') {
    return (
      a.type === 'checkpoint' &&
      b.type === 'checkpoint' &&
      a.sequence === b.sequence &&
      (a.digest !== b.digest || a.bytes !== b.bytes)
    );
  }

  return a.view === b.view && a.sequence === b.sequence && a.digest !== b.digest;
}

/**
 * Whether a VIEW-CHANGE contradicts an earlier COMMIT. After a COMMIT, every VIEW-CHANGE must list the slot with that
 * view or a later one, until a checkpoint covers it.
 */
function hasForgotten({ view, stable, prepared }: ViewChange, commit: Vote): boolean {
  if (view <= commit.view || (stable?.sequence ?? 0) >= commit.sequence) return false;
  const named = prepared.find(({ sequence }) => sequence === commit.sequence);
  if (named === undefined || named.view < commit.view) return true;
  return named.view === commit.view && named.digest !== commit.digest;
}

/**
 * Verifies a proof from an untrusted source: the statements must contradict each other, and the accused replica must
 * have signed both.
 *
 * @param cluster - The result of {@link checkCluster}.
 * @param accusation - The proof.
 * @param verify - Verifies one signature; pass `verifyClaim` from `@dsys/pbft/keys`.
 * @example
 * ```ts
 * import { checkCluster, type EquivocationProof, type PbftCluster, verifyEquivocation } from '@dsys/pbft';
 * import { verifyClaim } from '@dsys/pbft/keys';
 *
 * declare const cluster: PbftCluster;
 * declare const proof: EquivocationProof;
 * if (verifyEquivocation(checkCluster(cluster), proof, verifyClaim)) console.log(`${proof.replica} is Byzantine`);
 * ```
 */
export function verifyEquivocation(
  cluster: Cluster,
  accusation: EquivocationProof,
  verify: (claim: SignedPayload) => boolean,
): boolean {
  mustBeCluster(cluster);
  if (!Array.isArray(accusation?.statements)) throw wrongType('accusation', 'an EquivocationProof', accusation);
  if (typeof verify !== 'function') throw wrongType('verify', 'a function', verify);
  const [first, second] = accusation.statements.map((statement) => asSent(cluster, statement));
  const replica = cluster.ids.indexOf(accusation.replica);
  if (!first || !second || replica === -1 || first.replica !== replica || !contradict(first, second)) return false;
  return [first, second].every((statement) => verify(signedPayloadOf(cluster, statement)));
}

/**
 * Normalizes an untrusted statement by encoding and decoding it. Returns null if no valid message can carry it. For
 * example, a checkpoint at sequence 0 would let an accuser reinterpret the signed payload of an honest VIEW-CHANGE.
 */
function asSent(cluster: Cluster, statement: Statement): Statement | null {
  try {
    const { type } = statement;
    const message = decodeMessage(cluster, encodeMessage(cluster, messageOf(statement)));
    if ('viewChange' in message) return { type: 'viewChange', ...message.viewChange };
    if ('checkpoint' in message) return { type: 'checkpoint', ...message.checkpoint };
    return 'vote' in message && VOTES.includes(type) ? ({ type, ...message.vote } as Statement) : null;
  } catch {
    return null;
  }
}

const VOTES: readonly Statement['type'][] = ['prePrepare', 'prepare', 'commit'];

function messageOf(statement: Statement): PbftMessage {
  // Copy it to bypass the encoding cache, because the accuser may have modified the object since it was cached.
  if (statement.type === 'viewChange') return { type: 'viewChange', viewChange: { ...statement } };
  if (statement.type === 'checkpoint') return { type: 'checkpoint', checkpoint: statement };
  return { type: 'commit', vote: statement };
}

function signedPayloadOf(cluster: Cluster, statement: Statement): SignedPayload {
  const { id, publicKey } = cluster.replicas[statement.replica]!;
  return {
    signer: { type: 'replica', id, publicKey },
    text: textOf(cluster, statement),
    signature: statement.signature,
  };
}

function textOf(cluster: Cluster, statement: Statement): Uint8Array {
  if (statement.type === 'viewChange') return viewChangeText(cluster, statement);
  if (statement.type === 'checkpoint') return checkpointText(cluster, statement, statement.replica);
  return voteText(cluster, statement.type, statement, statement.replica);
}
