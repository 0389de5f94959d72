/** Scripted surroundings for testing one part of a service without a cluster. */
import { ManualClock } from '../../src/driver/time/manual-clock.ts';
import type { Peer } from '../../src/protocol/output.ts';
import { EMPTY_REGISTRY, type RegisteredMember, type Registry } from '../../src/replicated/registry.ts';
import { decodeRequest, encodeReply, refusal, type ServiceReply } from '../../src/replicated/wire-format.ts';
import { RequestFailed } from '../../src/service/cluster/network.ts';

/** A node's address is its ID. */
export const peers = (...ids: string[]) => ids.map((id) => ({ id, address: id }));

/** Returns the registry of the cluster `c`. By default, a member is active, and its disk and address are its ID. */
export function registryOf(members: Record<string, Partial<RegisteredMember>>): Registry {
  const usual = { state: 'active', incarnation: 1, commands: [], isLearner: false, invitedAs: '', promotionIndex: 0 };
  const listed = Object.entries(members).map(([id, member]) => ({ ...usual, id, address: id, diskId: id, ...member }));
  return { ...EMPTY_REGISTRY, clusterId: 'c', members: listed as RegisteredMember[] };
}

export const viewReply = (ids: string[], changes: object = {}): ServiceReply => ({
  type: 'view',
  clusterId: 'c',
  lastIndex: 1,
  members: peers(...ids),
  isReady: true,
  ...changes,
});

/** The reply of a release that does not know the request's version. */
export const UNKNOWN_VERSION = refusal('bad-request', 'unknown version');

export type Request = ReturnType<typeof decodeRequest>;
/** Returns the reply, or the code with which the request fails. Without either, the node is unreachable. */
export type Script = (request: Request, address: string) => ServiceReply | RequestFailed['code'] | undefined;

export function manualTime() {
  const clock = new ManualClock();
  async function advance(ms = 0) {
    for (const step of [0, 0, ms, 0, 0]) {
      clock.advance(step);
      await clock.settle();
    }
  }
  return { clock, advance };
}

/** Returns a sender in the cluster `shop`. `sent` lists its requests as `TYPE ADDRESS`. */
export function scriptedNetwork(script: Script) {
  const time = manualTime();
  const sent: string[] = [];
  const stopping = new AbortController();
  const network = {
    async request({ address }: Peer, body: Uint8Array) {
      const request = decodeRequest(body);
      sent.push(`${request.type} ${address}`);
      const reply = script(request, address) ?? 'unreachable';
      if (typeof reply === 'string') throw new RequestFailed(reply, reply);
      return encodeReply(reply, reply === UNKNOWN_VERSION ? 1 : request.version);
    },
    async close() {},
  };
  return { ...time, sent, stopping, sender: { name: 'shop', network, clock: time.clock, signal: stopping.signal } };
}

/** Returns a function that gives the promise's value, the name and code of its error, or `pending`. */
export function observed(promise: Promise<unknown>): () => unknown {
  let outcome: unknown = 'pending';
  promise.then(
    (value) => (outcome = value),
    ({ name, code }) => (outcome = `${name} ${code}`),
  );
  return () => outcome;
}
