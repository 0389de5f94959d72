import { integerWithin, outOfRange, wrongType } from '@dsys/codec';
import { MAX_NODES } from '../validation.ts';

/** Maximum length of an agreement's name, in bytes. */
export const AGREEMENT_BYTES = 200;

/** Validates the agreement's name and membership. Throws `TypeError` or `RangeError`. */
export function checkMembers(agreement: string, nodes: readonly string[], id: string): void {
  if (typeof agreement !== 'string') throw wrongType('agreement', 'a string', agreement);
  const { length } = new TextEncoder().encode(agreement);
  if (length < 1 || length > AGREEMENT_BYTES) throw outOfRange('agreement', `1..${AGREEMENT_BYTES} bytes`, length);
  if (!(Array.isArray(nodes) && nodes.every((node) => typeof node === 'string'))) {
    throw wrongType('nodes', 'a list of node IDs', nodes);
  }
  integerWithin('nodes.length', nodes.length, 1, MAX_NODES);
  if (new Set(nodes).size !== nodes.length) throw outOfRange('nodes', 'a list of distinct IDs', nodes.join());
  if (!nodes.includes(id)) throw outOfRange('id', `one of ${nodes.join(', ')}`, id);
}
