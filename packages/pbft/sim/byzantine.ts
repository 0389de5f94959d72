/**
 * Byzantine behavior, chosen per frame. Byzantine replicas share their keys through `guardOf`, but cannot sign as
 * honest replicas.
 *
 *     omission       drops a message, or replays an old one
 *     equivocation   sends one batch to some replicas and the empty batch to others, with matching votes
 *     mutation       changes any field of any message
 *     concealment    sends a VIEW-CHANGE without its prepared slots, or a NEW-VIEW that contradicts its view changes
 *     forgery        sends votes and certificates with invalid signatures
 */
import { below, pick, type Random } from '@dsys/core';
import type { OutgoingFrame, Tamper } from '@dsys/sim';
import { EMPTY_DIGEST } from '../src/authentication/digest.ts';
import { type PbftCluster, type PbftMessage, pbft, UNSIGNED, type Vote } from '../src/index.ts';

type Attack = (message: PbftMessage, sent: OutgoingFrame, random: Random) => readonly PbftMessage[];

/** Picks one of all the attacks at random for each frame. */
export const anyAttack = (of: PbftCluster, liars: readonly string[]): Tamper => {
  const { encodeMessage, decodeMessage } = pbft(of);
  const attacks: readonly Attack[] = [equivocate(of, liars), equivocate(of, liars), mutateField, forget, forge(of)];
  return (from, sent, random, earlier) => {
    if (!liars.includes(from)) return [sent];
    const kind = below(random, 10);
    if (kind < 4) return [sent];
    if (kind === 4) return [];
    if (kind === 5) return [sent, ...Array.from({ length: 2 }, () => late(sent, earlier, random))];
    const message = decodeMessage(sent.bytes);
    return pick(random, attacks)(message, sent, random).flatMap((each) => {
      try {
        return [{ ...sent, bytes: encodeMessage(each) }];
      } catch (error) {
        if (error instanceof RangeError) return []; // The message cannot be encoded.
        throw error;
      }
    });
  };
};

/** Equivocation only. This is the most effective attack when more than `f` replicas are Byzantine. */
export const onlyEquivocation = (of: PbftCluster, liars: readonly string[]): Tamper => {
  const { encodeMessage, decodeMessage } = pbft(of);
  const attack = equivocate(of, liars);
  return (from, sent, random) => {
    if (!liars.includes(from)) return [sent];
    return attack(decodeMessage(sent.bytes), sent, random).map((each) => ({ ...sent, bytes: encodeMessage(each) }));
  };
};

/** Replays an old message to the current message's receiver. */
const late = (sent: OutgoingFrame, earlier: readonly OutgoingFrame[], random: Random): OutgoingFrame =>
  earlier.length === 0 ? sent : { ...pick(random, earlier), to: sent.to };

/**
 * Half of the honest replicas receive a slot's real batch, and the others the empty batch. The halves alternate between
 * slots. All Byzantine replicas immediately vote for both batches.
 */
function equivocate(of: PbftCluster, liars: readonly string[]): Attack {
  const ids = of.replicas.map(({ id }) => id);
  const honest = ids.filter((id) => !liars.includes(id));
  const isFooled = (to: string, { view, sequence }: Vote) =>
    !liars.includes(to) && (honest.indexOf(to) + view + sequence) % 2 === 0;
  return (message, { to }) => {
    if (message.type !== 'prePrepare' && message.type !== 'prepare' && message.type !== 'commit') return [message];
    if (liars.includes(to)) return [message];
    const vote = isFooled(to, message.vote) ? { ...message.vote, digest: EMPTY_DIGEST } : message.vote;
    if (message.type !== 'prePrepare') return [{ type: message.type, vote }];
    const votes = liars.flatMap((id): PbftMessage[] => {
      const own = { ...vote, replica: ids.indexOf(id), signature: UNSIGNED };
      return own.replica === vote.replica
        ? [{ type: 'commit', vote: own }]
        : [
            { type: 'prepare', vote: own },
            { type: 'commit', vote: own },
          ];
    });
    return [{ type: 'prePrepare', vote, batch: vote === message.vote ? message.batch : [] }, ...votes];
  };
}

/** Changes one field at any depth. */
const mutateField: Attack = (message, _sent, random) => [change(message, random) as PbftMessage];

function change(value: unknown, random: Random): unknown {
  if (value instanceof Uint8Array) return value.length === 64 ? UNSIGNED : value.map((byte) => byte ^ below(random, 2));
  if (typeof value === 'number') return Math.max(0, value + pick(random, [-1, 1, 2, -value, 2 ** 40]));
  if (typeof value === 'boolean') return !value;
  if (typeof value === 'string' && value.length === 64) return value === EMPTY_DIGEST ? 'ab'.repeat(32) : EMPTY_DIGEST;
  if (Array.isArray(value)) {
    if (value.length === 0) return value;
    const at = below(random, value.length);
    if (below(random, 3) === 0) return value.filter((_, i) => i !== at);
    return value.map((each, i) => (i === at ? change(each, random) : each));
  }
  if (typeof value !== 'object' || value === null) return value;
  const keys = Object.keys(value).filter((name) => name !== 'type');
  if (keys.length === 0) return value;
  const key = pick(random, keys);
  return { ...value, [key]: change((value as Record<string, unknown>)[key], random) };
}

/** Omits the prepared slots from a VIEW-CHANGE, and the proposals from a NEW-VIEW. */
const forget: Attack = (message, _sent, random) => {
  if (message.type === 'viewChange') {
    const { viewChange } = message;
    const prepared = viewChange.prepared.filter(() => below(random, 2) === 0);
    return [{ type: 'viewChange', viewChange: { ...viewChange, prepared, signature: UNSIGNED } }];
  }
  if (message.type !== 'newView') return [];
  const { newView } = message;
  const proposals = newView.proposals.map((each) =>
    below(random, 2) === 0 ? each : { ...each, digest: EMPTY_DIGEST, signature: UNSIGNED },
  );
  return [{ type: 'newView', newView: { ...newView, proposals, signature: UNSIGNED } }];
};

/** Forges other replicas' votes, and whole certificates. */
const forge =
  (of: PbftCluster): Attack =>
  (message, _sent, random) => {
    const replica = below(random, of.replicas.length);
    if (message.type === 'prepare' || message.type === 'commit')
      return [{ type: message.type, vote: { ...message.vote, replica, signature: UNSIGNED } }];
    if (message.type !== 'viewChange') return [{ type: 'status', view: 0, isActive: false, executed: 0, stable: 0 }];
    const signatures = of.replicas.map((_, i) => ({ replica: i, signature: UNSIGNED }));
    const { viewChange } = message;
    const sequence = (viewChange.stable?.sequence ?? 0) + 1;
    const prepared = [{ view: viewChange.view - 1, sequence, digest: EMPTY_DIGEST, signatures }];
    return [{ type: 'viewChange', viewChange: { ...viewChange, prepared, signature: UNSIGNED } }];
  };
