/** Reports the progress of a membership change on stderr, by polling the status of the nodes. */
import type { Context } from '../../shared/context.ts';
import { CommandError } from '../../shared/exit.ts';
import type { Found } from '../../shared/operators.ts';
import { plural } from '../../shared/table.ts';
import { noMajorityError } from './majority.ts';
import { areDown, membersOf, names, operands, type Responder, type Status, type StoreOperators } from './store.ts';

/** Interval between polls. */
const POLL_MS = 1000;
/** Number of polls between two lines that differ only in their numbers. */
const QUIET_POLLS = 5;
/** Number of consecutive polls without a majority after which a command stops waiting. */
const MINORITY_POLLS = 3;

const STEPS: readonly string[] = ['known', 'both', 'moving', 'moved', 'new'];

/** Polls the nodes that responded before the change, and prints what has changed since the last poll. */
export class ProgressReporter {
  readonly #context: Context;
  readonly #operators: StoreOperators;
  readonly #urls: readonly string[];
  #last = { phase: '', numbers: '', remedy: '' };
  #quietPolls = 0;
  #minorityPolls = 0;

  constructor(context: Context, operators: StoreOperators, found: readonly Found<Status>[]) {
    this.#context = context;
    this.#operators = operators;
    this.#urls = found.filter(({ status }) => status !== null).map(({ url }) => url);
  }

  /** Returns the members that respond now, starting with the latest. */
  async poll(): Promise<Responder[]> {
    const found = await this.#operators.survey(this.#urls);
    return membersOf(found);
  }

  /** Waits for `result`, but no longer than until the next poll is due. */
  async nextPollOr<T>(result: Promise<T> = new Promise(() => undefined)): Promise<T | null> {
    let timer: NodeJS.Timeout | undefined;
    const isDue = new Promise<null>((resolve) => {
      timer = setTimeout(resolve, POLL_MS, null);
    });
    try {
      return await Promise.race([result, isDue]);
    } finally {
      clearTimeout(timer);
    }
  }

  /** Throws if the node has lacked a majority for this change in several consecutive polls. */
  checkMajority(status: Status, lost: readonly string[]): void {
    const error = noMajorityError(status, lost);
    this.#minorityPolls = error === null ? 0 : this.#minorityPolls + 1;
    if (error === null || this.#minorityPolls < MINORITY_POLLS) return;
    throw new CommandError(
      error.exitCode,
      `${error.message}. The change may continue when a majority is back`,
      error.hint,
    );
  }

  /** Prints the step and the awaited nodes according to `status`, and the transfers of all `members`. */
  report(status: Status, members: readonly Responder[]): void {
    const { step, waitingFor, refilling } = status.ring;
    const phase = step === 'rest' ? 'starting' : `step ${STEPS.indexOf(step) + 1} of ${STEPS.length} (${step})`;
    const refill = refilling.length === 0 ? '' : `, paused for the refill of ${names(refilling)}`;
    const waiting = waitingFor.length === 0 ? '' : `, waiting for ${names(waitingFor)}`;
    const rings = members.map(({ status }) => status.ring);
    const numbers = transfersText(
      rings.reduce((sum, { pendingTransfers }) => sum + pendingTransfers, 0),
      Math.min(...rings.map(({ scannedPercent }) => scannedPercent)),
    );
    const now = { phase: phase + refill + waiting, numbers, remedy: remedyOf(status) };
    const last = this.#last;
    const isNew = now.phase !== last.phase || now.remedy !== last.remedy;
    if (!isNew && (++this.#quietPolls < QUIET_POLLS || numbers === last.numbers)) return;

    this.#context.note(phase + refill + numbers + waiting);
    if (now.remedy !== '' && now.remedy !== last.remedy) this.#context.note(now.remedy);
    this.#last = now;
    this.#quietPolls = 0;
  }
}

/** Formats the remaining work of a step, with a leading comma. */
export const transfersText = (transfers: number, scannedPercent: number): string =>
  transfers === 0 && scannedPercent === 100
    ? ''
    : `, ${plural(transfers, 'transfer')} pending${scannedPercent < 100 ? `, ${scannedPercent} % scanned` : ''}`;

/** Returns the remedy if a node that the store waits for is down, and otherwise an empty string. */
export function remedyOf(status: Status): string {
  const down = status.down.filter((id) => status.ring.waitingFor.includes(id));
  if (down.length === 0) return '';
  const [it, has] = down.length === 1 ? ['it', 'it has'] : ['them', 'they have'];
  return `${areDown(down)}. Start ${it}, or if ${has} failed permanently, run: dsys quorum remove ${operands(down)} --lost`;
}
