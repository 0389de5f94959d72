/**
 * `Protocol.onSuspendResume` and its deprecated name, `afterStandstill`.
 *
 * The hook ends leases, so ignoring it can cause stale reads. The built-in protocols define both names, and a program
 * that spreads one of them may override either. The built-in hook is marked so that the override can be told from the
 * copy that came with the spread.
 */
import type { Protocol } from './protocol.js';
import type { ProtocolTypes } from './protocol-types.js';

type Hooks<V extends ProtocolTypes> = Pick<Protocol<V>, 'onSuspendResume' | 'afterStandstill'>;

/** A registered symbol, because a program may load both the ESM and the CommonJS build. */
const BUILT_IN = /* @__PURE__ */ Symbol.for('@dsys/core/built-in-suspend-hook');

/**
 * Returns a built-in protocol's hook under both names.
 *
 * @internal
 */
export function suspendResumeHooks<V extends ProtocolTypes>(
  hook: (options: V['options']) => V['input'] | null,
): Required<Hooks<V>> {
  const marked = Object.assign(hook, { [BUILT_IN]: true });
  return { onSuspendResume: marked, afterStandstill: marked };
}

/**
 * Returns the input to step after a system suspend, or null if there is none. A program's own hook takes precedence
 * over a built-in one. If it has two, the first input wins, so that one hook's null cannot keep a lease alive.
 *
 * @internal
 */
export function suspendResumeInput<V extends ProtocolTypes>(
  protocol: Hooks<V>,
  options: V['options'],
): V['input'] | null {
  const hooks = [protocol.onSuspendResume, protocol.afterStandstill].filter((hook) => typeof hook === 'function');
  const own = hooks.filter((hook) => !(BUILT_IN in hook));
  for (const hook of own.length > 0 ? own : hooks) {
    const input = hook.call(protocol, options) ?? null;
    if (input !== null) return input;
  }
  return null;
}
