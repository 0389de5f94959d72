/** The variables that the reader's module has in scope. They check their arguments, and leave the rest to a `Host`. */
import { format } from 'node-inspect-extracted';
import { LOOP_GUARD } from './compile.ts';
import { ViolationError } from './properties.ts';
import { type Command, isCommand } from './protocol.ts';

/** Maximum length of a message or a saved state, as JSON. */
const MAX_JSON_LENGTH = 50_000;

/** Globals that would escape the simulation, or that only Node.js or only a browser has. */
const UNAVAILABLE = {
  'Use setTimer and clearTimer.': ['setTimeout', 'setInterval', 'setImmediate', 'clearTimeout', 'clearInterval'],
  'Every call must finish its work before it returns.': ['Promise', 'queueMicrotask'],
  'Use Math.random.': ['crypto'],
  'A node has only its own variables and the lab’s functions.': [
    ...['globalThis', 'global', 'self', 'window', 'process', 'require', 'module', 'exports', 'Buffer', 'fetch'],
  ],
};

const TRAPS = Object.entries(UNAVAILABLE).flatMap(([remedy, names]) =>
  names.map((name) => {
    const refuse = (): never => misuse(`${name} is not available. ${remedy}`);
    return [name, new Proxy(misuse, { apply: refuse, construct: refuse, get: refuse, set: refuse })] as const;
  }),
);
const TRAPPED: object = Object.fromEntries(TRAPS);

export const SCOPE_NAMES: readonly string[] = [
  ...['id', 'peers', 'send', 'setTimer', 'clearTimer', 'save', 'load', 'apply', 'reply'],
  ...['Math', 'Date', 'performance', 'console', LOOP_GUARD, ...Object.keys(TRAPPED)],
];

/** The simulated machine of one node. */
export interface Host {
  readonly id: string;
  readonly nodes: readonly string[];
  /** Null unless the run is being recorded. */
  readonly print: ((text: string) => void) | null;
  now(): number;
  random(): number;
  send(to: string, json: string): void;
  setTimer(name: unknown, ms: number): void;
  clearTimer(name: unknown): void;
  save(json: string): void;
  load(): string;
  apply(index: unknown, command: Command | null): void;
  reply(command: Command, json: string): void;
  countIteration(line: number): void;
}

export function scopeOf(host: Host): Record<string, unknown> {
  const { id, nodes, print } = host;
  const log = (...values: unknown[]): void => print?.(format(...values));
  const clock = { now: () => host.now() };

  return {
    __proto__: TRAPPED,
    id,
    peers: nodes.filter((node) => node !== id),
    send(to: string, message: unknown) {
      if (!nodes.includes(to)) misuse(`send needs the ID of a node, but got ${show(to)}.`);
      host.send(to, jsonOf('send', message));
    },
    setTimer(name: unknown, ms: number) {
      if (!(Number.isFinite(ms) && ms >= 0)) misuse(`setTimer needs a name and milliseconds, but got ${show(ms)} ms.`);
      host.setTimer(name, ms);
    },
    clearTimer: (name: unknown) => host.clearTimer(name),
    save: (state: unknown) => host.save(jsonOf('save', state)),
    load: () => JSON.parse(host.load()),
    apply(index: unknown, command: unknown = null) {
      if (command !== null && !isCommand(command)) {
        misuse(`apply needs a command from onRequest, or null for a no-op, but got ${show(command)}.`);
      }
      host.apply(index, command);
    },
    reply(command: unknown, value: unknown = null) {
      if (!isCommand(command)) misuse(`reply needs a command from onRequest, but got ${show(command)}.`);
      host.reply(command, jsonOf('reply', value));
    },
    Math: { __proto__: Math, random: () => host.random() },
    Date: clock,
    performance: clock,
    console: new Proxy({}, { get: (_, method) => (method === 'assert' ? assertWith(log) : log) }),
    [LOOP_GUARD]: (line: number) => host.countIteration(line),
  };
}

const assertWith =
  (log: (...values: unknown[]) => void) =>
  (holds: unknown, ...values: unknown[]): void => {
    if (!holds) log('Assertion failed:', ...values);
  };

export const show = (value: unknown): string => format('%O', value).replace(/\s+/g, ' ').slice(0, 200);

export function misuse(text: string): never {
  throw new ViolationError('Interface', text);
}

function jsonOf(caller: string, value: unknown): string {
  const json: string | undefined = JSON.stringify(value);
  if (json === undefined) misuse(`${caller} needs JSON data, but got ${show(value)}.`);
  if (json.length > MAX_JSON_LENGTH) {
    const [length, limit] = [json.length, MAX_JSON_LENGTH].map((count) => count.toLocaleString('en'));
    misuse(`${caller} got ${length} characters of JSON, but the limit is ${limit}.`);
  }

  // JSON silently turns a Map or Set into an empty object.
  if (json.includes('{}')) {
    JSON.stringify(value, (_key, part) => {
      if (!(part instanceof Map || part instanceof Set)) return part;
      return misuse(`${caller} needs JSON data, but got ${show(part)}. Use an object or an array.`);
    });
  }
  return json;
}
