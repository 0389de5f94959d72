/** The vocabulary in which the reader's node talks to the simulator. */
import type { Role } from '../model.ts';
import type { Violation } from './properties.ts';

/** A client's request. `client` and `seq` identify it, also in a retry. */
export interface Command {
  readonly client: number;
  readonly seq: number;
  readonly op: 'append' | 'get';
  readonly key: string;
  readonly value?: string;
}

export interface Status {
  readonly term: number;
  readonly role: Role;
}

/** All that the checker knows of a node. It reads no message and no saved state. */
export type NodeEvent =
  | ({ readonly type: 'status' } & Status)
  | { readonly type: 'apply'; readonly index: number; readonly name: string }
  | { readonly type: 'reply'; readonly client: number; readonly seq: number; readonly value: unknown }
  | ({ readonly type: 'violation' } & Violation);

/** Messages and saved states are JSON text, so no two nodes ever share an object. */
export interface LabTypes {
  options: object;
  message: string;
  writes: string;
  answer: never;
  event: NodeEvent;
  input: { readonly type: 'request'; readonly command: Command };
}

export const NO_OP = 'no-op';

export const nameOf = ({ client, seq }: Pick<Command, 'client' | 'seq'>): string => `${client}.${seq}`;

export function isCommand(value: unknown): value is Command {
  const { client, seq } = Object(value);
  return Number.isInteger(client) && Number.isInteger(seq);
}
