// biome-ignore-all lint/suspicious/noExplicitAny: the protocol types of a loaded module are unknown.
/** Validates the exports of a system module. */

import { outOfRange, wrongType } from '@dsys/codec';
import { checkHas, checkObject } from '../checked.ts';
import type { TraceFormatters } from '../runs/trace.ts';
import type { ServiceSystem } from '../services/system.ts';
import type { ServiceTraceFormatters } from '../services/trace.ts';
import type { SimulateOptions } from '../simulate-options.ts';
import type { System } from '../system.ts';
import type { Judge, MinimumActivity } from './seed-report.ts';

/** A {@link System} or a {@link ServiceSystem} with any type arguments. */
export type AnySystem = System<any, any> | ServiceSystem<any, any>;

/** Returns whether the system is a {@link ServiceSystem}. */
export const isService = (system: AnySystem): system is ServiceSystem<any, any> => 'start' in system;

/**
 * The exports of a module that `npm run sim` can run.
 *
 * ```text
 * export const system = raftSystem();
 * export const variants = { 'no-vote-on-disk': raftSystem(withoutPersistedVote) };
 * export const options = { scaleUs: 150_000, tolerated: { fullDisk: false } };
 * export const judge = (history) => linearizable(history, keyValue);
 * export const show = { message: (m) => `${m.type} ${m.term}`, core: (c) => c.role };
 * ```
 */
export interface SystemModule {
  /** The correct system. */
  readonly system: AnySystem;
  /** Versions of the system with one injected bug each, by name. Each must have a distinct system name. */
  readonly variants?: Readonly<Record<string, AnySystem>>;
  /** Simulation options, such as `scaleUs` and `tolerated`. */
  readonly options?: Omit<SimulateOptions, 'seed' | 'record'>;
  /** Checker for the client history. */
  readonly judge?: Judge;
  /**
   * Minimum activity that a seed must reach to count as a pass.
   *
   * @defaultValue {@link MINIMUM_ACTIVITY}
   */
  readonly minimumActivity?: MinimumActivity;
  /** Trace formatters: {@link TraceFormatters} for cores, {@link ServiceTraceFormatters} for services. */
  readonly show?: TraceFormatters<any> | ServiceTraceFormatters<any>;
}

/** Validates a module's exports. Throws a `TypeError` or `RangeError` that names the invalid export. */
export function readSystemModule(exported: Readonly<Record<string, unknown>>): SystemModule {
  checkObject('exported', exported);
  const { system, variants = {}, options = {}, judge, minimumActivity, show } = exported;
  checkSystem('system', system);

  if (typeof variants !== 'object' || variants === null) {
    throw wrongType('variants', 'an object that maps names to systems', variants);
  }

  const names = new Set([system.name]);
  for (const [name, variant] of Object.entries(variants)) {
    checkSystem(`variants.${name}`, variant);
    if (names.has(variant.name)) {
      throw outOfRange(`variants.${name}.name`, 'unique among the systems of the module', variant.name);
    }
    names.add(variant.name);
  }

  if (typeof options !== 'object' || options === null) {
    throw wrongType('options', 'an object with options for `simulate`', options);
  }
  if (judge !== undefined && typeof judge !== 'function') {
    throw wrongType('judge', 'a function that checks a history', judge);
  }

  if (minimumActivity !== undefined) checkHas('minimumActivity', minimumActivity as MinimumActivity, 'acknowledged');
  if (show !== undefined && (typeof show !== 'object' || show === null)) {
    throw wrongType('show', '{ message, core }', show);
  }

  return exported as unknown as SystemModule;
}

/**
 * Returns the module's system, or the named variant. Throws a `RangeError` that lists the available variants.
 *
 * @internal
 */
export function systemNamed(module: SystemModule, variant: string | null): AnySystem {
  checkHas('module', module, 'system');
  const { system, variants = {} } = module;
  if (variant === null) return system;

  const found = Object.hasOwn(variants, variant) ? variants[variant] : undefined;
  const names = Object.keys(variants).join(', ');
  if (found === undefined) {
    throw outOfRange(
      'variant',
      names === '' ? 'omitted, because the module has no variants' : `one of ${names}`,
      variant,
    );
  }

  return found;
}

/**
 * Finds the system that a saved run belongs to: null for the main system, the name of a variant, or undefined if none
 * matches.
 *
 * @internal
 */
export function variantOfRun(module: SystemModule, name: string): string | null | undefined {
  checkHas('module', module, 'system');
  if (typeof name !== 'string') throw wrongType('name', 'a string', name);
  const { system, variants = {} } = module;
  if (system.name === name) return null;
  return Object.entries(variants).find(([, variant]) => variant.name === name)?.[0];
}

function checkSystem(name: string, value: unknown): asserts value is AnySystem {
  const { name: own, protocol, start, nodes } = (value ?? {}) as Partial<System<any, any> & ServiceSystem<any, any>>;
  const runs = typeof protocol === 'object' || typeof start === 'function';
  if (typeof own !== 'string' || !runs || !Array.isArray(nodes)) {
    throw wrongType(name, 'a System, with name, nodes and protocol, or a ServiceSystem, with start', value);
  }
}
