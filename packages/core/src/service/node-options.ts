/** Checks the names in `nodeOptions`. The node would check them only after the member has joined its cluster. */
import { outOfRange, resolveOptions } from '@dsys/codec';
import type { ServiceNode, ServiceProtocol } from './protocol.ts';

/** The node's options that are no tuning options, and the service's own option that determines each, if there is one. */
const SET_BY_SERVICE: ReadonlyMap<string, string | null> = /* @__PURE__ */ new Map([
  ['cluster', 'name'],
  ['id', 'id'],
  ['members', 'members'],
  ['transport', 'transport'],
  ['storage', 'storage'],
  ['stateMachine', 'stateMachine'],
  ['clock', null],
  ['log', 'log'],
  ['signal', 'signal'],
]);

/** Throws for an option that the node lacks, or that is no tuning option. */
export function checkNodeOptions({ optionNames }: ServiceProtocol<ServiceNode>, nodeOptions: object): void {
  for (const [name, own] of SET_BY_SERVICE) {
    if (Reflect.get(nodeOptions, name) === undefined) continue;
    const remedy = own === null ? 'the service sets it' : `the top-level option ${own} replaces it`;
    throw outOfRange(`nodeOptions.${name}`, `omitted, because ${remedy}`, 'a value');
  }

  if (optionNames === undefined) return;
  const allowed = Object.keys(optionNames).filter((name) => !SET_BY_SERVICE.has(name));
  resolveOptions('nodeOptions', nodeOptions, Object.fromEntries(allowed.map((name) => [name, true])));
}
