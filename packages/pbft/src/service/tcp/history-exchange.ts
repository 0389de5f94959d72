/**
 * Fetches the history of reconfigurations, from which a client or a replacement learns the current members' keys.
 *
 *     request   1                    reply   the history as JSON, or nothing while the member starts
 *
 * These connections accept any server key, because all initial keys may have been retired. A history proves itself.
 */
import type { Clock } from '@dsys/core/driver';
import { deadlineIn, messageOf, withSignal } from '@dsys/core/service/internal';
import { type PortError, PortRequester } from '@dsys/transport/port';
import { describeProblems } from '../../clients/connection-problems.ts';
import { checkHistory } from '../../keys/history.ts';
import type { Transition } from '../../reconfiguration/types.ts';
import type { CheckedClusterFile } from './cluster-file.ts';
import type { Directory, VerifiedHistory } from './directory.ts';

const HISTORY_REQUEST = 1;
export const ANY_SERVER = 'a member';
const ATTEMPT_MS = 5_000;

export function historyReply(request: Uint8Array, history: readonly Transition[] | undefined): Uint8Array {
  const isServed = request[0] === HISTORY_REQUEST && history !== undefined;
  return new TextEncoder().encode(isServed ? JSON.stringify(history) : '');
}

export interface HistorySurvey {
  readonly longest: VerifiedHistory;
  /** The numbers of members that sent a valid history, and that rejected the certificate. */
  readonly answered: number;
  readonly rejected: number;
  readonly problems: string;
}

/** Asks every address once, and waits for all but f valid replies. */
export async function surveyHistory(
  { cluster, addresses }: CheckedClusterFile,
  directory: Directory,
  clock: Clock,
  signal: AbortSignal | undefined,
): Promise<HistorySurvey> {
  let longest = await directory.readHistory(cluster);
  let [answered, rejected] = [0, 0];
  const problems = new Map<string, string>();
  const requester = new PortRequester({ policy: directory.certificate.policy(() => ANY_SERVER) }, null);

  const query = async (address: string): Promise<void> => {
    try {
      const request = (own: AbortSignal) =>
        requester.request({ id: ANY_SERVER, address }, Uint8Array.of(HISTORY_REQUEST), own);
      const reply = await withSignal(clock, deadlineIn(clock, ATTEMPT_MS, signal), request);
      if (reply.length === 0) throw new Error('it is starting');
      const found = checkHistory(cluster, JSON.parse(new TextDecoder().decode(reply)) as Transition[]);
      if (found.history.length > longest.history.length) longest = found;
      answered++;
      if (answered >= addresses.length - cluster.f) requester.close();
    } catch (error) {
      if ((error as PortError).code === 'unauthorized') rejected++;
      problems.set(address, messageOf(error));
    }
  };

  await Promise.all(addresses.map((address) => query(address)));
  requester.close();
  return { longest, answered, rejected, problems: describeProblems(problems) };
}
