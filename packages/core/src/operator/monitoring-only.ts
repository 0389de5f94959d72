/** Limits the admin API of a member that has credentials but no admin token. Any local user could otherwise bypass them. */
import type { IncomingRequest, OutgoingReply } from './listener.ts';
import { problem, routeNameOf } from './routes.ts';

type Listener = (request: IncomingRequest, response: OutgoingReply) => void;

const MONITORING_ROUTES: readonly string[] = ['live', 'ready', 'metrics'];

export const MONITORING_ONLY =
  'the admin API serves only probes and metrics, because the member has credentials or a custom transport, but no admin token. Restart it with admin: { listen, token }, or dsys kv serve with DSYS_ADMIN_TOKEN';

/** Returns a listener that passes on the probes and `GET metrics`, and answers other requests with status 403. */
export const monitoringOnly =
  (listener: Listener): Listener =>
  (request, response) => {
    const name = routeNameOf((request.url ?? '').replace(/[?#].*$/s, ''));
    if (request.method === 'GET' && MONITORING_ROUTES.includes(name)) return listener(request, response);

    const { status, headers, body } = problem(403, MONITORING_ONLY);
    response.writeHead(status, headers);
    response.end(body as string);
  };
