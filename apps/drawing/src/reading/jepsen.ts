/** Conventions of histories that Jepsen records; see https://github.com/jepsen-io/history. */
import { HistoryError, type HistoryEvent } from '@dsys/check';

/** An event, and the line of its file on which it starts. */
export interface FileEvent extends HistoryEvent {
  readonly line: number;
}

/**
 * Drops the events of the nemesis, the process that injects faults. Jepsen logs them all with the type `info`. A
 * process that is called `nemesis` and invokes operations is an ordinary client.
 */
export function withoutNemesis(history: FileEvent[]): FileEvent[] {
  const isNemesis = ({ process }: HistoryEvent): boolean => process === 'nemesis';
  if (history.some((event) => isNemesis(event) && event.type !== 'info')) return history;
  return history.filter((event) => !isNemesis(event));
}

const isPair = (value: unknown): value is [unknown, unknown] => Array.isArray(value) && value.length === 2;
const isScalar = (value: unknown): value is string | number => typeof value === 'number' || typeof value === 'string';
const isRead = ({ f }: HistoryEvent): boolean => f === 'read' || f === 'get';

/**
 * Whether the values are the `[key value]` pairs of a `jepsen.independent` test. Only invocations count, because a
 * client may complete an operation with an error in place of the pair.
 *
 * @param isJepsen - Whether the file is in one of Jepsen's formats. Otherwise only a read of `[key nil]` is evidence.
 */
export function isIndependent(history: readonly HistoryEvent[], isJepsen: boolean): boolean {
  const invocations = history.filter(({ type }) => type === 'invoke');
  if (invocations.some(({ key }) => key !== undefined)) return false;
  // In other histories, reads are invoked without a value.
  if (invocations.some((event) => isRead(event) && isPair(event.value) && event.value[1] === null)) return true;
  if (!isJepsen || !invocations.every(({ value }) => isPair(value))) return false;
  const isKeyedCas = ({ f, value }: HistoryEvent): boolean =>
    f === 'cas' && isPair(value) && isScalar(value[0]) && isPair(value[1]);
  return invocations.some((event) => isRead(event) || isKeyedCas(event));
}

/**
 * Moves the keys from `value: [key, value]` to `key`. A completion without a pair has the key of its invocation.
 *
 * @param remedy - What to do if the history was mistaken for one with such pairs.
 */
export function withIndependentKeys(history: readonly FileEvent[], remedy: string): FileEvent[] {
  const invokedKeys = new Map<string | number, string | number>();
  return history.map((event) => {
    const { process, type, value, line } = event;
    const hasResult = type === 'ok' && (isRead(event) || isPair(value));
    if (type !== 'invoke' && !hasResult) return { ...event, key: invokedKeys.get(process) ?? null };
    if (!isPair(value)) {
      throw new HistoryError(
        'line',
        line,
        `"value" must be a [key value] pair of jepsen.independent; if the history has no such pairs, ${remedy}`,
      );
    }

    const key = isScalar(value[0]) ? value[0] : JSON.stringify(value[0]);
    invokedKeys.set(process, key);
    return { ...event, key, value: value[1] };
  });
}

/** A history in the order of its file, and in the order of its times if that differs. */
export interface Orders {
  readonly listed: FileEvent[];
  readonly byTime?: FileEvent[];
}

/**
 * If the times ever decrease, returns the events in the file's order and in the order of their times, both without times.
 * Real histories have small steps back, so they cannot be refused: 1.1 ms in `data/mutex/bad/etcd.edn` of jepsen-io/knossos.
 */
export function possibleOrders(history: FileEvent[]): Orders {
  const times = history.flatMap(({ time }) => time ?? []);
  if (times.every((time, i) => i === 0 || time >= times[i - 1]!)) return { listed: history };

  // The events of one process keep their order, and an event without a time follows the one before it.
  const latest = new Map<unknown, number>();
  let previous = times[0]!;
  const timed = history.map(({ time = previous, ...event }) => {
    previous = Math.max(time, latest.get(event.process) ?? time);
    latest.set(event.process, previous);
    return { event, time: previous };
  });
  const listed = timed.map(({ event }) => event);
  return { listed, byTime: timed.sort((a, b) => a.time - b.time).map(({ event }) => event) };
}
