/** Turns the reader's code into a service definition, its operations, and a way to show its states. */
import { defineService } from '@dsys/core/service';
import { xxh32 } from '@dsys/hash';
import { inspect } from 'node-inspect-extracted';
import { describeError, evaluate } from '../../../runner/worker/evaluate.ts';
import type { Operation } from '../model.ts';

export type Functions = Record<string, (state: object, ...args: unknown[]) => unknown>;

export interface Service {
  readonly state: object;
  readonly commands: Functions;
  readonly queries?: Functions;
}

export interface Definition {
  readonly service: Service;
  readonly operations: readonly Operation[];
  /** Evaluates an argument list, which can use the module's exports. */
  evaluateArguments(source: string): Promise<unknown[]>;
  describeState(state: unknown): string;
}

const MAX_TEXT_LENGTH = 600;
const SERVICE_ENTRY = /^@dsys\/(?:raft|paxos|pbft)\/service$/;

export const shorten = (text: string): string =>
  text.length > MAX_TEXT_LENGTH ? `${text.slice(0, MAX_TEXT_LENGTH)} …` : text;

export const describeValue = (value: unknown, breakLength = Infinity): string =>
  shorten(inspect(value, { depth: 5, maxArrayLength: 20, breakLength }));

/** Hashes a state's contents. An instance of a registered class counts as its bytes, because its fields may be caches. */
export function checksumOf(state: unknown): number {
  const known = new Map<object, string>();
  function contents(value: unknown): string {
    if (typeof value !== 'object' || value === null) return `${typeof value} ${String(value)}`;
    if (known.has(value)) return known.get(value)!;
    if ('toBytes' in value && typeof value.toBytes === 'function') return `${xxh32(value.toBytes())}`;
    known.set(value, 'cycle');
    const parts = (Symbol.iterator in value ? [...(value as unknown[])] : Object.entries(value)).map(contents);
    known.set(value, `${xxh32(`${value instanceof Date ? value.getTime() : parts}`)}`);
    return known.get(value)!;
  }
  return xxh32(contents(state));
}

/** A syntax error is thrown synchronously, as by `evaluate`. */
export function loadDefinition(code: string, load: (specifier: string) => unknown): Promise<Definition> {
  // A definition that is copied from a guide imports `defineService` from an entry point that needs Node.js.
  const loadPortable = (specifier: string): unknown => load(specifier.replace(SERVICE_ENTRY, '@dsys/core/service'));
  return evaluate(code, loadPortable).then((exports) => {
    const { default: given, ...named } = exports;
    const service = (given ?? Object.values(named).find((value) => Object(value).commands)) as Service | undefined;
    if (service === undefined)
      throw new TypeError('The code exports no service. Write: export default defineService({ state, commands });');
    defineService(service);
    const summary = (named['summary'] ?? ((state: unknown) => state)) as (state: unknown) => unknown;
    return {
      service,
      operations: [...operationsOf(code, service.commands, false), ...operationsOf(code, service.queries ?? {}, true)],
      evaluateArguments: async (source) =>
        (await evaluate(`export default [${source}\n];`, load, named))['default'] as unknown[],
      describeState(state) {
        try {
          return describeValue(summary(state), 30);
        } catch (error) {
          return shorten(`summary() threw ${describeError(error)}`);
        }
      },
    };
  });
}

function operationsOf(code: string, functions: Functions, isQuery: boolean): Operation[] {
  const examples = new Map(Array.from(code.matchAll(/\/\/ Try: (\w+)\((.*)\)/g), ([, name, args]) => [name, args]));
  return Object.entries(functions).map(([name, run]) => {
    const parameters = /^[^(=]*\(\s*(?:\{[^}]*\}|\[[^\]]*\]|[\w$]+)\s*,([^)]*)\)/.exec(String(run))?.[1] ?? '';
    return { name, isQuery, parameters: parameters.replace(/\s+/g, ' ').trim(), example: examples.get(name) ?? '' };
  });
}
