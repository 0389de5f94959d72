/** Replicas whose lists of authorized clients differ, as while a new client key is being distributed. */
import type { Protocol } from '@dsys/core';
import type { WorldGuard } from '@dsys/sim';
import { decodeMessage } from '../src/codec/messages.ts';
import { type Cluster, decodeRequest, type PbftTypes, signaturesIn } from '../src/index.ts';
import { stateless, withLayer } from './layer.ts';

/** The replicas that authorize a client, by the remainder of its number modulo 16. All authorize the other clients. */
const AUTHORIZED_BY: Readonly<Record<number, readonly string[]>> = {
  1: ['n2', 'n3'],
  5: ['n1', 'n4'],
  9: ['n1', 'n3'],
  13: ['n3'],
};

/** Whether a replica authorizes the client, whose name is a letter and a number. */
export const authorizes = (id: string, client: string): boolean =>
  AUTHORIZED_BY[Number(client.slice(1)) % 16]?.includes(id) ?? true;

/** Makes a replica reject the requests that it receives directly from unauthorized clients, as `PbftNode` does. */
export const withClientLists = (protocol: Protocol<PbftTypes>): Protocol<PbftTypes> =>
  withLayer(protocol, ({ id }) =>
    stateless({
      step(core, input, now) {
        if (input.type !== 'propose') return core.step(input, now);
        const { ref, bytes } = input.commands[0]!;
        if (authorizes(id, decodeRequest(bytes).client)) return core.step(input, now);
        return [{ type: 'answer', ref, answer: { outcome: 'malformed' } }];
      },
    }),
  );

/** Makes a replica drop the frames that rely on the signature of an unauthorized client. */
export const guardWithClientList = (cluster: Cluster, id: string, guard: WorldGuard): WorldGuard => ({
  seal: guard.seal,
  open(from, frame) {
    if (guard.open(from, frame) === null) return null;
    if (!CARRIES_REQUESTS.includes(decodeMessage(cluster, frame).type)) return frame;
    const signers = signaturesIn(cluster, frame).map(({ signer }) => signer);
    return signers.every((signer) => signer.type !== 'client' || authorizes(id, signer.client)) ? frame : null;
  },
});

/** Other frames need no second look, which saves time. */
const CARRIES_REQUESTS: readonly string[] = ['requests', 'prePrepare', 'vouch', 'vouchedPrePrepare'];
