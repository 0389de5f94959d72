/**
 * Refuses unknown members of a system and of its workload. Most members are optional, so a misspelt one would turn a
 * check off, and every run would pass.
 */
import { type OptionNames, resolveOptions } from '@dsys/codec';
import type { ProtocolTypes } from '@dsys/core';
import type { ServiceSystem, ServiceWorkload } from './services/system.ts';
import type { System, Workload } from './system.ts';

/** Either kind of system may have both lists. `refuseMisplacedInvariants` throws if the wrong one has invariants. */
const SHARED = {
  name: true,
  nodes: true,
  enforcesPeers: true,
  workload: true,
  checkAfterRecovery: true,
  monitors: true,
  invariants: true,
  tamper: true,
  chooseCore: true,
  excludesPlan: true,
} as const;

const SYSTEM: OptionNames<System<ProtocolTypes>> = {
  ...SHARED,
  protocol: true,
  options: true,
  software: true,
  machine: true,
  isMachineDurable: true,
  byzantineNodes: true,
  guard: true,
};

const SERVICE_SYSTEM: OptionNames<ServiceSystem<unknown>> = {
  ...SHARED,
  globals: true,
  start: true,
  prepare: true,
  limits: true,
};

const WORKLOAD: OptionNames<Workload<ProtocolTypes, unknown>> = {
  next: true,
  acceptsClients: true,
  describe: true,
  input: true,
  outcome: true,
};

const SERVICE_WORKLOAD: OptionNames<ServiceWorkload<unknown, unknown>> = {
  next: true,
  acceptsClients: true,
  describe: true,
  ask: true,
};

/** Names whose spelling does not lead to the right one. */
const SUGGESTIONS = { atPeace: 'checkAfterRecovery', liars: 'byzantineNodes', takes: 'acceptsClients' };

/** Throws `RangeError` for an unknown member of a {@link System} or its workload. */
export function checkSystemMembers(system: { readonly workload?: object }): void {
  checkMembers('system', system, SYSTEM);
  checkMembers('system.workload', system.workload, WORKLOAD);
}

/** Throws `RangeError` for an unknown member of a {@link ServiceSystem} or its workload. */
export function checkServiceMembers(system: { readonly workload?: object }): void {
  checkMembers('system', system, SERVICE_SYSTEM);
  checkMembers('system.workload', system.workload, SERVICE_WORKLOAD);
}

/** Also checks inherited members, because the hooks of a class are on its prototype. */
function checkMembers(name: string, object: object | undefined, names: Readonly<Record<string, unknown>>): void {
  const members: Record<string, unknown> = {};
  // The last prototype is `Object.prototype`, of this realm or another.
  for (
    let each = object;
    each && (each === object || Object.getPrototypeOf(each));
    each = Object.getPrototypeOf(each)
  ) {
    for (const key of Object.getOwnPropertyNames(each)) {
      if (key !== 'constructor') members[key] = Reflect.get(object!, key);
    }
  }
  resolveOptions(name, members, names as Record<string, true>, { suggestions: SUGGESTIONS });
}
