/** Turns the reader's data into short texts. The checker's verdict never depends on them. */
import type { Field, LogEntry, NodeState } from '../model.ts';
import type { LabNode } from './node.ts';
import { isCommand, NO_OP, nameOf } from './protocol.ts';
import { show } from './scope.ts';

const MAX_LOG_ENTRIES = 60;
const MAX_FIELDS = 12;
const MAX_NAME_LENGTH = 24;
const MAX_VALUE_LENGTH = 120;
const MAX_BODY_LENGTH = 1_000;
const COMMAND = /\{ "client": (\d+), "seq": (\d+), "op": "(append|get)", "key": "k"(?:, "value": "\1\.\2 ")? \}/g;

export const shortened = (text: string, max: number): string => (text.length > max ? `${text.slice(0, max)}…` : text);

/** Returns JSON with spaces, at which a line can break, and with each unchanged command as `<append 2.1>`. */
export function bodyOf(json: string): string {
  const spaced = JSON.stringify(JSON.parse(json), null, 1).replace(/\n */g, ' ');
  return shortened(spaced.replace(COMMAND, '<$3 $1.$2>'), MAX_BODY_LENGTH);
}

/** Returns a message's `type` or `kind`, or else its first string. */
export function labelOf(json: string): string {
  const message = JSON.parse(json);
  const { type, kind } = Object(message);
  const names = typeof message === 'string' ? [message] : [type, kind, ...Object.values(Object(message))];
  return shortened(names.find((name) => typeof name === 'string' && name !== '') ?? 'message', MAX_NAME_LENGTH);
}

export function stateOf({ id, status, applied, log, fullStatus }: LabNode): NodeState {
  return {
    id,
    role: status?.role ?? 'down',
    term: status?.term ?? 0,
    applied,
    log: entriesOf(log),
    fields: fieldsOf(fullStatus),
  };
}

function fieldsOf(status: object): Field[] {
  const names = Object.keys(status).filter((name) => name !== 'term' && name !== 'role' && name !== 'log');
  const fields = names.slice(0, MAX_FIELDS).map((name) => ({
    name: shortened(name, MAX_NAME_LENGTH),
    value: shortened(textOf(status, name), MAX_VALUE_LENGTH),
  }));
  const omitted = names.length - fields.length;
  return omitted === 0 ? fields : [...fields, { name: '…', value: `${omitted} more` }];
}

/** A getter is the reader's code, which may throw. */
function textOf(status: object, name: string): string {
  try {
    return show(Reflect.get(status, name));
  } catch {
    return '(throws an error)';
  }
}

function entriesOf(log: unknown): LogEntry[] | null {
  if (!Array.isArray(log)) return null;

  // Many solutions keep a placeholder at index 0.
  const first = Object(log[0]);
  const start = !first.term && !first.command ? 1 : 0;
  return Array.from(log.slice(start, start + MAX_LOG_ENTRIES), (entry) => {
    const { term, command } = Object(entry);
    return {
      term: typeof term === 'number' ? `${term}` : '?',
      command: isCommand(command) ? nameOf(command) : command || term === undefined ? '?' : NO_OP,
    };
  });
}
