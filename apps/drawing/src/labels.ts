/** Short labels for operations, values and states. */
import type { Model, Operation } from '@dsys/check';

const LONGEST = 28;

/** Formats a value. Strings are unquoted unless that would be ambiguous. */
export function valueText(value: unknown): string {
  if (value === undefined || value === null) return 'null';
  if (typeof value === 'string' && /^[\p{L}_][\p{L}\p{N}_.-]*$/u.test(value) && !RESERVED.includes(value)) {
    return shortened(value);
  }
  return shortened(JSON.stringify(value));
}

const RESERVED = ['null', 'true', 'false'];

/** Shortens a text in the middle, because IDs, URLs and lists often differ only at their end. */
export const shortened = (text: string, maxLength: number = LONGEST): string =>
  text.length > maxLength ? `${text.slice(0, maxLength / 2 - 1)}…${text.slice(-maxLength / 2)}` : text;

/** Formats an operation: `write 3`, `read → 3`, `cas 1 → 2`, `acquire → false`, or with a key, `put x 3`. */
export function callText({ f, key, input, output, end }: Omit<Operation, 'id' | 'start' | 'process'>): string {
  const words = [f];
  if (key !== '') words.push(shortened(key));
  if (f === 'cas' && Array.isArray(input) && input.length === 2) {
    words.push(`${valueText(input[0])}⇒${valueText(input[1])}`);
  } else if (input !== undefined && input !== null) {
    words.push(valueText(input));
  }
  if (!Number.isFinite(end)) return words.join(' ');
  if (hasOutput(f, input) || output === false) words.push('→', valueText(output));
  return words.join(' ');
}

/** Whether the operation's output carries more than an acknowledgement. */
const hasOutput = (f: string, input: unknown): boolean =>
  /^(read|get|dequeue|contains)$/.test(f) ||
  ((input === undefined || input === null) && !/^(acquire|release|delete)$/.test(f));

/** `a`, `a and b`, `a, b and c`. */
export function listed(items: readonly string[]): string {
  return items.length < 2 ? items.join('') : `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`;
}

/** Formats a model's state. */
export function stateText(model: Model<unknown>, state: unknown): string {
  if (model.name === 'lock') return state === null ? 'free' : `held by ${String(state)}`;
  if (model.name === 'queue' && Array.isArray(state) && state.length === 0) return 'empty';
  // The members of a set are already formatted.
  if (model.name === 'set' && Array.isArray(state)) return shortened(`{${state.join()}}`);
  return valueText(state);
}
