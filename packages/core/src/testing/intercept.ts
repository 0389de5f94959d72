import { resolveOptions, wrongType } from '@dsys/codec';
import type { CoreOf, MembershipView, Rename } from '../protocol/core.ts';
import type { Input } from '../protocol/input.ts';
import type { Output } from '../protocol/output.ts';
import type { Protocol } from '../protocol/protocol.ts';
import type { ProtocolTypes } from '../protocol/protocol-types.ts';

/** Overrides for a core's methods. Each receives the original core. Methods without an override are unchanged. */
export interface Interception<V extends ProtocolTypes, C extends CoreOf<V> = CoreOf<V>> {
  /** Replaces `step`. */
  step?(core: C, input: Input<V>, now: number): Output<V>[];
  /** Replaces `deadline`. */
  deadline?(core: C): number | null;
  /** Replaces `clone`. It must return a copy of the original core. */
  clone?(core: C): C;
  /** Replaces `fingerprint`. */
  fingerprint?(core: C, now: number, rename?: Rename): string;
}

/** A core whose methods are intercepted. */
export class Intercepted<V extends ProtocolTypes, C extends CoreOf<V> = CoreOf<V>> implements CoreOf<V> {
  readonly inner: C;
  private readonly by: Interception<V, C>;

  constructor(inner: C, by: Interception<V, C>) {
    this.inner = inner;
    this.by = by;
  }

  step(input: Input<V>, now: number): Output<V>[] {
    return this.by.step === undefined ? this.inner.step(input, now) : this.by.step(this.inner, input, now);
  }

  deadline(): number | null {
    return this.by.deadline === undefined ? this.inner.deadline() : this.by.deadline(this.inner);
  }

  /** @internal */
  membershipView(): MembershipView | undefined {
    return this.inner.membershipView?.();
  }

  clone(): this {
    return new Intercepted(this.by.clone?.(this.inner) ?? this.inner.clone(), this.by) as this;
  }

  fingerprint(now: number, rename?: Rename): string {
    return this.by.fingerprint?.(this.inner, now, rename) ?? this.inner.fingerprint(now, rename);
  }
}

/**
 * Returns a copy of the protocol whose cores are wrapped with these overrides. Use it to inject a bug and check that a
 * test detects it.
 *
 * @example
 * ```ts
 * import type { Protocol, ProtocolTypes } from '@dsys/core';
 * import { intercept } from '@dsys/core/testing';
 *
 * declare const protocol: Protocol<ProtocolTypes>;
 * // These nodes duplicate every output.
 * const buggy = intercept(protocol, { step: (core, input, now) => core.step(input, now).flatMap((output) => [output, output]) });
 * ```
 */
export function intercept<V extends ProtocolTypes, C extends CoreOf<V> = CoreOf<V>>(
  protocol: Protocol<V>,
  by: Interception<V, C>,
): Protocol<V> {
  if (typeof protocol?.recover !== 'function') throw wrongType('protocol', 'a Protocol', protocol);
  resolveOptions('intercept', by, { step: true, deadline: true, clone: true, fingerprint: true });
  return {
    ...protocol,
    recover(...args) {
      const { core, outputs } = protocol.recover(...args);
      return { core: new Intercepted(core as C, by), outputs };
    },
  };
}

/**
 * Returns the original core inside a wrapper from {@link intercept}, or the argument if it is not wrapped.
 *
 * @example
 * ```ts
 * import type { CoreOf, ProtocolTypes } from '@dsys/core';
 * import { unwrapCore } from '@dsys/core/testing';
 *
 * declare const core: CoreOf<ProtocolTypes>;
 * const original = unwrapCore(core);
 * ```
 */
export function unwrapCore<V extends ProtocolTypes>(core: CoreOf<V>): CoreOf<V> {
  if (typeof core?.step !== 'function') throw wrongType('core', 'a Core', core);
  return core instanceof Intercepted ? core.inner : core;
}
