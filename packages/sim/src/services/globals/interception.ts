/** Routes calls of global functions to the simulated process that makes them, and all other calls to the sandbox. */
import { locate, replace } from '../replace.ts';
import { extendSandbox, forbid } from '../sandbox.ts';
import { currentProcess, enableContexts, hasContexts } from './context.ts';
import { simulateThreadPool } from './thread-pool.ts';

type Callable = (...args: unknown[]) => unknown;

const FILE_FUNCTIONS = [
  'open',
  'readFile',
  'writeFile',
  'appendFile',
  'rename',
  'mkdir',
  'readdir',
  'stat',
  'rm',
  'unlink',
];

/** Real I/O that ordinary code may attempt. Synchronous reads stay allowed, because modules are loaded with them. */
const REAL_IO: Readonly<Record<string, readonly string[]>> = {
  'fetch and a request handler': [
    'node:net.connect',
    'node:net.createConnection',
    'node:net.Socket.prototype.connect',
    'node:net.Server.prototype.listen',
    'node:dgram.createSocket',
    'node:dns.lookup',
    'node:dns/promises.lookup',
  ],
  'env.storage': [
    ...FILE_FUNCTIONS.flatMap((name) => [`node:fs.${name}`, `node:fs/promises.${name}`]),
    ...['writeFile', 'appendFile', 'rename', 'mkdir', 'rm', 'unlink'].map((name) => `node:fs.${name}Sync`),
  ],
};

/** Intercepts these functions for as long as the sandbox is installed. */
export function intercept(paths: readonly string[]): void {
  if (hasContexts()) return;
  extendSandbox(currentProcess, () => [
    enableContexts(),
    ...simulateThreadPool(),
    ...paths.map(redirect),
    redirectDates(),
    ...Object.entries(REAL_IO).flatMap(([alternative, forbidden]) =>
      forbidden.map((path) => forbid(...locate(path), path, { kind: 'io', alternative }, currentProcess)),
    ),
  ]);
}

function redirect(path: string): () => void {
  const [holder, name] = locate(path);
  const trap = { path, apply: dispatch };
  return replace(holder!, name, new Proxy(holder![name] as Callable, trap));
}

/** The entry point of every redirected call. The stack frame below it is the service's. */
export function dispatch(this: { path: string }, target: Callable, self: unknown, args: unknown[]): unknown {
  const context = currentProcess();
  context?.used?.add(this.path);
  return Reflect.apply(context?.implementations[this.path] ?? target, self, args);
}

/** Makes `Date()` and `new Date()` follow the redirected `Date.now`. */
function redirectDates(): () => void {
  const [holder, name] = locate('Date');
  const trap: ProxyHandler<DateConstructor> = {
    apply: (target) => (currentProcess() === null ? target() : String(new target(target.now()))),
    construct(target, args, newTarget) {
      const readsClock = args.length === 0 && currentProcess() !== null;
      return Reflect.construct(target, readsClock ? [target.now()] : args, newTarget);
    },
  };
  return replace(holder!, name, new Proxy(holder![name] as DateConstructor, trap));
}
