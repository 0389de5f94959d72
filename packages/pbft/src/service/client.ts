/** Typed calls on a `PbftClient`, with the errors and the admission control of the other services. */
import type { Clock, Log } from '@dsys/core/driver';
import { CommandFailed, NotApplied, OutcomeUnknown } from '@dsys/core/service';
import {
  Admission,
  CALL_BYTES,
  CallMetrics,
  CallQueue,
  ClientMonitor,
  type CredentialMonitor,
  callsOf,
  clientClosed,
  type Deadline,
  deadlineIn,
  type Handlers,
  interrupted,
  invokerOf,
  type MetricSet,
  RESULT_KIND,
  type Send,
  withSignal,
} from '@dsys/core/service/internal';
import type { PbftClient } from '../clients/client.ts';
import { RESULTS_DIFFER } from '../clients/reconciliation.ts';
import { SPAN } from '../clients/timestamps.ts';
import { commonFailureOf } from './common-failure.ts';
import { encodeOperation, isQuery, type Operation } from './replicated/operation.ts';
import { BUILT_IN_ERRORS, errorIn, FAILURE_MARKER } from './replicated/signed-results.ts';
import type { PbftServiceClient } from './types.ts';

const SHARED_DIRECTORY =
  "another process uses this client's key; give each process its own directory, from dsys pbft init --client";
const NO_PROGRESS = 'the cluster is overloaded or has no quorum, or another process has used this directory';
const MEMBERS_DISAGREE =
  'the members disagree on it. They must run the same code, and a result must not depend on the clock, time zone, locale or Node.js version';
const RESULT_TOO_LARGE = /^the result has \d+ bytes, but the limit is \d+$/;
/** A query that is ordered twice can give members the results of different slots, so it is repeated before it fails. */
const QUERY_ATTEMPTS = 3;

export interface ClientParts {
  readonly client: PbftClient;
  readonly handlers: Handlers | undefined;
  readonly clock: Clock;
  readonly timeoutMs: number;
  readonly maxQueuedBytes: number | undefined;
  readonly log: Log;
  readonly metrics: MetricSet;
  readonly credentials: CredentialMonitor;
}

export function serviceClientOf<C, Q>(parts: ClientParts): PbftServiceClient<C, Q> {
  const { client, clock, log, metrics, credentials } = parts;
  const admission = new Admission(clock, parts.maxQueuedBytes);
  admission.closedError = clientClosed;
  const queue = new CallQueue(admission, { maxCalls: SPAN });
  const monitor = new ClientMonitor({
    log,
    metrics,
    credentials,
    warnings: () => admission.warnings(),
    connectionProblem: () => client.connectionProblem(),
  });

  const nonce = Math.floor(Math.random() * 2 ** 32);
  let closing: Promise<void> | undefined;

  async function order(
    kind: Operation['kind'],
    name: string,
    bytes: Uint8Array,
    deadline: Deadline,
    attempt = 1,
  ): Promise<Uint8Array> {
    const propose = (signal?: AbortSignal) => client.proposeWithin(bytes, deadline.atMs - clock.now(), signal);
    const result = await (deadline.signal === undefined ? propose() : withSignal(clock, deadline, propose));
    if (result.outcome === 'applied') return explained(kind, name, result.answer);

    const mayBeApplied = kind === 'commands' && result.outcome === 'unknown';
    if (closing !== undefined) throw clientClosed(mayBeApplied);
    if (deadline.signal?.aborted) throw interrupted('aborted', mayBeApplied);
    if (kind === 'queries' && result.reason === RESULTS_DIFFER && attempt < QUERY_ATTEMPTS) {
      return order(kind, name, bytes, deadline, attempt + 1);
    }

    const message = `${name} has no result: ${causeOf(result.reason)}`;
    if (mayBeApplied) throw new OutcomeUnknown(result.isTimeout ? 'timeout' : 'session-expired', message);
    throw new NotApplied(result.isTimeout ? 'timeout' : 'rejected', `${message}.`);
  }

  const senderOf =
    (kind: Operation['kind']): Send =>
    (name, args, { timeoutMs = parts.timeoutMs, signal, stale }, _signature, types) => {
      if (stale) throw unsupported('stale reads');
      if (parts.handlers?.[kind].has(name) === false) throw notDefined(parts.handlers, name);

      const refusal = queue.refusal();
      if (refusal !== null) return refusal;

      const limit = {
        maxBytes: client.configuration().requestBytes,
        explanation: "That is the cluster's requestBytes. Send less data per call.",
      };
      const bytes = encodeOperation(kind, name, args, types, nonce, limit);

      const deadline = deadlineIn(clock, timeoutMs, signal);
      let isStarted = false;

      const start = (): Promise<Uint8Array> => {
        isStarted = true;
        return order(kind, name, bytes, deadline);
      };

      return queue.run(start, deadline, CALL_BYTES + bytes.length, 1, bytes.length).catch((error: NotApplied) => {
        if (!isStarted && error.code === 'timeout') {
          const cause = client.connectionProblem() ?? client.waitProblem() ?? NO_PROGRESS;
          error.message = `${name} timed out behind earlier calls: ${cause}.`;
        }
        throw error;
      });
    };

  async function shutDown(): Promise<void> {
    queue.close();
    monitor.close();
    await client.close();
  }

  const close = (): Promise<void> => (closing ??= shutDown());

  client.useService({ isQuery, commonPartOf: commonFailureOf });
  admission.observe(metrics);
  monitor.start();

  return {
    ...callsOf<C, Q>(
      invokerOf(senderOf('commands'), new CallMetrics(metrics, clock, 'dsys.client.command', 'command')),
      invokerOf(senderOf('queries'), new CallMetrics(metrics, clock, 'dsys.client.query', 'query')),
      () => {
        throw unsupported('subscriptions');
      },
      parts.handlers,
    ),
    ...monitor.methods,
    name: client.name,
    close,
    [Symbol.asyncDispose]: close,
  };
}

function causeOf(reason: string): string {
  if (reason === RESULTS_DIFFER) return MEMBERS_DISAGREE;
  return reason.includes('another process') ? SHARED_DIRECTORY : reason;
}

function notDefined({ commands, queries }: Handlers, name: string): NotApplied {
  const refusal = (message: string): NotApplied => new NotApplied('unsupported-command', message);
  if (queries.has(name)) return refusal(`${name} is a query. Use query.${name}().`);
  if (commands.has(name)) return refusal(`${name} is a command. Use call.${name}().`);
  return refusal(`The definition has no command or query "${name}".`);
}

const unsupported = (feature: string): NotApplied =>
  new NotApplied(
    'rejected',
    `PBFT services have no ${feature}, because they would trust a single member. Use a query.`,
  );

/** Adds the explanations that results omit. They are not replicated, so they can change between releases. */
function explained(kind: Operation['kind'], command: string, result: Uint8Array): Uint8Array {
  if (result[0] === RESULT_KIND.value) return result;
  if (result[0] === RESULT_KIND.unsupported) {
    throw new NotApplied(
      'unsupported-command',
      `The members refused ${command}: they do not have it, accept did not return true, or an argument exceeds its type's maxArgumentBytes. Below format version 6, they also refuse Temporal values.`,
    );
  }

  const { name, message, code } = errorIn(result)!;
  if (kind === 'commands' && name === 'RangeError' && RESULT_TOO_LARGE.test(message)) {
    const error = new CommandFailed(command, { name, message, code });
    error.message = `${command} was applied, but its result was dropped: ${message}. Do not repeat the call. Return less, and read large data in parts with queries.`;
    throw error;
  }

  const isBuiltIn = BUILT_IN_ERRORS.includes(name);
  // A reply cache of format version 3 omits the message of a built-in error.
  if (message !== FAILURE_MARKER.message && !(isBuiltIn && message === '')) return result;

  const explanation = `it threw (${name}), but too few members report the same message. The members log the message at level debug, and programming errors at level warn.`;
  throw new CommandFailed(command, { name, message: explanation, code });
}
