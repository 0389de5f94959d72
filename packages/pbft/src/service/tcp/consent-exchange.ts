/**
 * Carries the members' consents to a format upgrade over their ports.
 *
 *     request   2 │ version          reply   a signature, or nothing if the member consents to no upgrade
 *
 * Release 0.11.10 sends no version, and ignores one: it always means version 4.
 */
import { PortRequester } from '@dsys/transport/port';
import { UPGRADE_VERSION } from '../../codec/limits.js';
import { type ConsentExchange, NO_CONSENT } from '../format-upgrader.js';
import type { Directory } from './directory.js';
import { ANY_SERVER } from './history-exchange.js';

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
    replyTo: (request) => (request[0] === CONSENT_REQUEST ? ownConsent(request[1] ?? UPGRADE_VERSION) : null),
    async request(position, version, signal) {
      const requester = new PortRequester({ policy: certificate.policy(() => ANY_SERVER) }, null);
      const peer = { id: ANY_SERVER, address: addresses[position]! };
      return await requester
        .request(peer, Uint8Array.of(CONSENT_REQUEST, version), signal)
        .finally(() => requester.close());
    },
  };
}
