/** Interprets the results of the user's calls, so that a mistake in a call is not reported as an anomaly. */
import { isUint8Array, wrongType } from '@dsys/codec';
import type { CallContext, RecordedEvent, WorkloadClient } from './types.ts';

/** A read succeeded, and returned data that no client can have written. */
export class CorruptValue extends TypeError {}

/** An object is more likely an error response or a whole row than stored data, so it only fails the call. */
function unexpected(name: string, expected: string, value: unknown): Error {
  const error = wrongType(name, expected, value);
  return Object(value) === value && !isUint8Array(value) ? error : new CorruptValue(error.message);
}

const isInteger = (value: unknown): boolean => /^\d+$/.test(String(value)) && Number.isSafeInteger(Number(value));

/** Workloads write integers, which many stores return as text. */
export function toInteger(value: unknown, name = 'a value that was read'): number {
  if (!isInteger(value)) throw unexpected(name, 'an integer or its digits', value);
  return Number(value);
}

/** A missing collection is empty. */
export function toIntegers(values: unknown): number[] {
  if (values === null || values === undefined) return [];
  if (typeof values !== 'object' || !(Symbol.iterator in values)) {
    throw unexpected('the result of a read', 'an array', values);
  }
  return Array.from(values as Iterable<unknown>, (value) => toInteger(value));
}

export function isResponse(result: unknown): result is Response {
  // A call may return the result of `expect`, on which reading `ok` makes an assertion.
  const response = Object(result) as Response;
  return 'arrayBuffer' in response && typeof response.ok === 'boolean' && typeof response.arrayBuffer === 'function';
}

/** Throws for an HTTP error, which `fetch` does not, and reads the body to free the connection. */
export async function requireSuccess(result: unknown): Promise<void> {
  if (!isResponse(result)) return;
  if (!result.bodyUsed) await result.arrayBuffer();
  if (!result.ok) throw Object.assign(new Error(`HTTP status ${result.status}`), { status: result.status });
}

/** Returns the JSON body of a successful `Response`, and any other result as it is. */
export async function bodyOf(result: unknown): Promise<unknown> {
  if (!isResponse(result)) return result;
  const text = await result.text();
  await requireSuccess(result);
  try {
    return JSON.parse(text);
  } catch {
    throw unexpected('the body of a response', 'JSON', text);
  }
}

/** Performs an operation that has no result besides its acknowledgement. */
export function performWrite(
  client: WorkloadClient,
  operation: Parameters<WorkloadClient['perform']>[0],
  write: (context: CallContext) => unknown,
): Promise<boolean> {
  return client.perform(operation, async (context) => {
    await requireSuccess(await write(context));
    return { type: 'ok' };
  });
}

export const countOk = (history: readonly RecordedEvent[], f: string): number =>
  history.filter((event) => event.type === 'ok' && event.f === f).length;

/** Formats the time of an event, as on the time axis of the report. */
export const timeOf = (history: readonly RecordedEvent[], index: number): string =>
  `${((history[index]!.time - history[0]!.time) / 1000).toFixed(3)} s`;
