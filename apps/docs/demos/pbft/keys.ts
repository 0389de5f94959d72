/** The keys of replicas and buyers, and signatures as a guard makes and checks them. */
import {
  checkCluster,
  encodeRequest,
  type PbftCluster,
  type Request,
  requestText,
  type SignedPayload,
  signaturesIn,
  signFrame,
} from '@dsys/pbft';
import { SigningKey } from '@dsys/pbft/keys';
import type { WorldGuard } from '@dsys/sim';

/** These keys are not secret. Use them only in the demo. */
const KEYS = new Map(
  ['acme', 'bolt', 'corn', 'dune', 'Ann', 'Bob'].map((id, i) => [id, SigningKey.from(new Uint8Array(32).fill(i + 1))]),
);

export const publicKeyOf = (id: string): string => `${KEYS.get(id)!.publicKey}`;

const REQUESTS = new Map<string, { readonly request: Request; readonly bytes: Uint8Array }>();

/** The one request of a buyer, signed. */
export function requestOf(of: PbftCluster, buyer: string): { readonly request: Request; readonly bytes: Uint8Array } {
  const known = REQUESTS.get(buyer);
  if (known !== undefined) return known;
  const unsigned = { client: buyer, timestamp: 1, operation: new TextEncoder().encode(buyer) };
  const request = { ...unsigned, signature: KEYS.get(buyer)!.sign(requestText(checkCluster(of), unsigned)) };
  const made = { request, bytes: encodeRequest(request) };
  REQUESTS.set(buyer, made);
  return made;
}

/** Whether the owner of the key has signed this text. */
const isTrue = ({ signer, text, signature }: SignedPayload): boolean =>
  KEYS.get(signer.type === 'replica' ? signer.id : signer.client)?.publicKey.verify(text, signature) === true;

/** All who hear a broadcast, and all branches of a run, share its bytes: each frame is signed and checked once. */
const SEALED = new WeakMap<Uint8Array, Uint8Array>();
const OPENED = new WeakMap<Uint8Array, boolean>();

/** The guard of a replica: it signs with that replica's key alone. */
export function guardOf(of: PbftCluster, id: string): WorldGuard {
  const cluster = checkCluster(of);
  return {
    seal(_to, bytes) {
      let sealed = SEALED.get(bytes);
      if (sealed === undefined) {
        sealed = signFrame(cluster, bytes, (text, replica) => (replica === id ? KEYS.get(id)!.sign(text) : null));
        SEALED.set(bytes, sealed);
      }
      return sealed;
    },
    open(_from, frame) {
      let isValid = OPENED.get(frame);
      if (isValid === undefined) {
        isValid = signaturesIn(cluster, frame).every(isTrue);
        OPENED.set(frame, isValid);
      }
      return isValid ? frame : null;
    },
  };
}
