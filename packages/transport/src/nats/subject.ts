/**
 * Each pair of nodes has a subject for each direction, in which each id is one token:
 *
 *     dsys . default . n2 . n1        n1 to n2, in the cluster `default`
 *     dsys . default . n2 . *         n2's subscription
 *
 * The sender is the last token, so that the broker's permissions can bind a user to a node. A user who may publish to
 * `dsys.default.*.n1` and subscribe to `dsys.default.n1.*`, and to nothing else, can act only as n1.
 */
import { outOfRange } from '@dsys/codec';
import type { NodeId } from '../transport.ts';

const PLAIN = /^[A-Za-z0-9_-]$/;
const PREFIX = /^[A-Za-z0-9_-]+(\.[A-Za-z0-9_-]+)*$/;
const MAX_PREFIX_LENGTH = 255;

/**
 * Encodes an ID as a subject token. Letters, digits, `-` and `_` are kept; every other UTF-8 byte becomes `=` and two
 * hexadecimal digits.
 */
export function tokenOf(id: string): string {
  let token = '';
  for (const byte of new TextEncoder().encode(id)) {
    const character = String.fromCharCode(byte);
    token += PLAIN.test(character) ? character : `=${byte.toString(16).padStart(2, '0')}`;
  }
  return token;
}

/** Decodes a subject token. Returns `null` if it is not the canonical encoding of an ID. */
export function idOf(token: string): string | null {
  const bytes: number[] = [];
  for (let at = 0; at < token.length; at++) {
    if (token[at] !== '=') {
      bytes.push(token.charCodeAt(at));
    } else {
      bytes.push(Number.parseInt(token.slice(at + 1, at + 3), 16) || 0);
      at += 2;
    }
  }

  const id = new TextDecoder().decode(Uint8Array.from(bytes));
  return tokenOf(id) === token ? id : null;
}

/** The subjects of one node. */
export class Subjects {
  /** The subject to which this node subscribes. */
  readonly own: string;
  private readonly cluster: string;
  private readonly self: string;

  constructor({ prefix, clusterId, self }: { prefix: string; clusterId: string; self: NodeId }) {
    if (typeof prefix !== 'string' || prefix.length > MAX_PREFIX_LENGTH || !PREFIX.test(prefix)) {
      throw outOfRange('prefix', 'dot-separated tokens of letters, digits, - and _', prefix);
    }
    this.cluster = `${prefix}.${tokenOf(clusterId)}`;
    this.self = tokenOf(self);
    this.own = `${this.cluster}.${this.self}.*`;
  }

  /** The subject on which this node sends to a peer. */
  to(peer: NodeId): string {
    return `${this.cluster}.${tokenOf(peer)}.${this.self}`;
  }

  /** Returns the sender's ID, or `null` if the subject does not contain a valid node ID. */
  sender(subject: string): NodeId | null {
    return idOf(subject.slice(subject.lastIndexOf('.') + 1));
  }
}
