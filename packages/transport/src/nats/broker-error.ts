/** Describes the errors of a NATS connection for events and warnings, which end up in logs and in `health()`. */
import type { Refusal } from '../piped/link.js';

/** Returns an error's text without the user, password or token of any address in it, as in `nats://user:password@host`. */
export const errorText = (error: unknown): string => String(error).replace(/\S+@/g, '');

/**
 * The errors of a broker that runs, but needs an operator: `AuthorizationError` and `UserAuthenticationExpiredError` from
 * `errors.ts` in `@nats-io/nats-core`, and the transport's own check of `max_payload`.
 */
const UNUSABLE_BROKER = /Authorization|Authentication|max_payload/i;

/** Returns the reason why peers are unreachable while there is no usable connection. */
export function noBroker(latestError?: unknown): Refusal {
  const detail = 'there is no connection to the broker';
  if (latestError === undefined) return { reason: 'broken', detail };

  // Warnings are deduplicated by reason. With `broken`, an earlier outage would keep a refusal out of the log.
  const text = errorText(latestError);
  return { reason: UNUSABLE_BROKER.test(text) ? 'closed' : 'broken', detail: `${detail} (${text})` };
}
