/**
 * Carries the members' consents to a format upgrade over their ports.
 *
 *     request   2 │ version          reply   a signature, or nothing if the member consents to no upgrade
 */
import { PortRequester } from '@dsys/transport/port';
import { type ConsentExchange, NO_CONSENT } from '../format-upgrader.ts';
import type { Directory } from './directory.ts';
import { ANY_SERVER } from './history-exchange.ts';

const CONSENT_REQUEST = 2;

export interface PortConsentExchange extends ConsentExchange {
  /** Returns null for another kind of request. */
  replyTo(request: Uint8Array): Uint8Array | null;
}

export function consentExchangeOf(addresses: readonly string[], { certificate }: Directory): PortConsentExchange {
  let ownConsent: (version: number) => Uint8Array = () => NO_CONSENT;
  return {
    serve(consent) {
      ownConsent = consent;
    },
    replyTo: (request) => (request[0] === CONSENT_REQUEST && request.length > 1 ? ownConsent(request[1]!) : null),
    async request(position, version, signal) {
      const requester = new PortRequester({ policy: certificate.policy(() => ANY_SERVER) }, null);
      const peer = { id: ANY_SERVER, address: addresses[position]! };
      return await requester
        .request(peer, Uint8Array.of(CONSENT_REQUEST, version), signal)
        .finally(() => requester.close());
    },
  };
}
