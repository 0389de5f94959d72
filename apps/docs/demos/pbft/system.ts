/**
 * Four companies replicate the ownership record of one house with `@dsys/pbft`. Ann and Bob both want to buy it, and
 * the first entry wins.
 *
 *     a client ──► the core of each replica ──► its ledger
 *                   ▲ Ed25519 signatures are created and verified in transit
 *
 * A Byzantine replica runs the same core, but its outgoing messages are altered: see `Scene`.
 */
import { type PbftCluster, type PbftCore, type PbftMessage, type PbftTypes, pbft, UNSIGNED } from '@dsys/pbft';
import type { OutgoingFrame, System, Tamper } from '@dsys/sim';
import { guardOf, publicKeyOf, requestOf } from './keys.ts';
import { Ledger } from './ledger.ts';

export const REPLICAS: readonly string[] = ['acme', 'bolt', 'corn', 'dune'];

/** The buyers, each with one signed request. */
export const BUYERS = ['Ann', 'Bob'] as const;
export type Buyer = (typeof BUYERS)[number];

/** The faulty replicas. */
export const SCENES = {
  none: [],
  one: ['acme'],
  two: ['acme', 'dune'],
  silent: ['acme'],
} as const satisfies Readonly<Record<string, readonly string[]>>;
export type Scene = keyof typeof SCENES;

export const clusterOf: PbftCluster = {
  name: 'house',
  replicas: REPLICAS.map((id) => ({ id, publicKey: publicKeyOf(id) })),
  batchRequests: 1,
};
export const protocol = pbft(clusterOf);

/** Timeouts differ between replicas, so that no two timers fire together. */
const TIMEOUT_MS: Readonly<Record<string, number>> = { acme: 2_900, bolt: 2_000, corn: 2_300, dune: 2_600 };

/** The digest of a buyer's request, as used in votes. It is obtained from an isolated replica. */
function digestOf(buyer: Buyer): string {
  const recovery = { id: 'acme', boot: 1, appliedIndex: 0, nextPosition: 1, snapshots: [], damage: null };
  const { core } = protocol.recover({}, recovery, [], 0);
  core.step({ type: 'propose', commands: [{ ref: 1, bytes: requestOf(clusterOf, buyer).bytes }] }, 0);
  return (core as PbftCore).state.slots.get(1)!.proposal!.digest;
}
const DIGESTS: Readonly<Record<Buyer, string>> = { Ann: digestOf('Ann'), Bob: digestOf('Bob') };

/** The buyer that a vote refers to, or a dash if there is none. */
export const buyerOf = (digest: string): string => BUYERS.find((buyer) => DIGESTS[buyer] === digest) ?? '–';

/** Both stories about the first entry, as one traitor signs them. Those who hear them share the bytes. */
const LIES = new Map<string, readonly Uint8Array[]>();
function conflictingProposals(replica: number): readonly Uint8Array[] {
  const known = LIES.get(`${replica}`);
  if (known !== undefined) return known;
  const messages = BUYERS.flatMap((buyer): PbftMessage[] => {
    const vote = { view: 0, sequence: 1, digest: DIGESTS[buyer], replica, signature: UNSIGNED };
    const { request } = requestOf(clusterOf, buyer);
    const first: PbftMessage =
      replica === 0 ? { type: 'prePrepare', vote, batch: [request] } : { type: 'prepare', vote };
    return [first, { type: 'commit', vote }];
  });
  const frames = messages.map((message) => protocol.encodeMessage(message));
  LIES.set(`${replica}`, frames);
  return frames;
}

/** In view 0, a Byzantine replica sends both versions to all replicas, and immediately sends COMMIT for both. */
const equivocate =
  (byzantine: readonly string[]): Tamper =>
  (from, sent) => {
    if (!byzantine.includes(from)) return [sent];
    const message = protocol.decodeMessage(sent.bytes);
    if (!('vote' in message) || message.vote.view > 0 || message.vote.sequence > 1) return [sent];
    if (message.type === 'commit') return [];
    return conflictingProposals(message.vote.replica).map((bytes): OutgoingFrame => ({ ...sent, bytes }));
  };

const TAMPERS: Readonly<Record<Scene, Tamper | null>> = {
  none: null,
  one: equivocate(SCENES.one),
  two: equivocate(SCENES.two),
  silent: (from, sent) => (from === 'acme' ? [] : [sent]),
};

/** The four replicas of a scene. */
export function systemOf(scene: Scene): System<PbftTypes, Buyer> {
  const tamper = TAMPERS[scene];
  return {
    name: 'house',
    protocol,
    nodes: REPLICAS,
    options: (id) => ({ viewChangeTimeoutMs: TIMEOUT_MS[id]! }),
    machine: () => new Ledger(),
    guard: (id) => guardOf(clusterOf, id),
    ...(tamper !== null && { tamper }),
    workload: {
      next: () => 'Ann',
      describe: (value) => ({ f: 'buy', value }),
      input: (buyer, ref) => ({ type: 'propose', commands: [{ ref, bytes: requestOf(clusterOf, buyer).bytes }] }),
      outcome: (_buyer, { outcome }) => ({ type: outcome === 'applied' ? 'ok' : 'fail' }),
    },
  };
}
