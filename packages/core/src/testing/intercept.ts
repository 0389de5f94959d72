import { requireOptions, wrongType } from '@dsys/codec';
import type { CoreOf, Rename } from '../core.js';
import type { Input } from '../input.js';
import { warnOfUnknownOptions } from '../options-or-index.js';
import type { Output } from '../output.js';
import type { Protocol } from '../protocol.js';
import type { ProtocolTypes } from '../protocol-types.js';

/** Functions that are called in place of a core's methods, with the core itself. The core does all that is left out. */
export interface Interception<V extends ProtocolTypes, C extends CoreOf<V> = CoreOf<V>> {
  /** In place of `step`. */
  step?(core: C, input: Input<V>, now: number): Output<V>[];
  /** In place of `deadline`. */
  deadline?(core: C): number | null;
  /** In place of `clone`: a copy of the core inside. */
  clone?(core: C): C;
  /** In place of `fingerprint`. */
  fingerprint?(core: C, now: number, rename?: Rename): string;
}

/** A core with something between it and the world. */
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

  clone(): this {
    return new Intercepted(this.by.clone?.(this.inner) ?? this.inner.clone(), this.by) as this;
  }

  fingerprint(now: number, rename?: Rename): string {
    return this.by.fingerprint?.(this.inner, now, rename) ?? this.inner.fingerprint(now, rename);
  }
}

/**
 * The protocol with something between each of its cores and the world: a fault, so that a test is seen to notice it. These
 * nodes do everything twice:
 *
 *     intercept(protocol, { step: (core, input, now) => core.step(input, now).flatMap((output) => [output, output]) })
 */
export function intercept<V extends ProtocolTypes, C extends CoreOf<V> = CoreOf<V>>(
  protocol: Protocol<V>,
  by: Interception<V, C>,
): Protocol<V> {
  if (typeof protocol?.recover !== 'function') throw wrongType('protocol', 'a Protocol', protocol);
  warnOfUnknownOptions('intercept', requireOptions(by), { step: true, deadline: true, clone: true, fingerprint: true });
  return {
    ...protocol,
    recover(...past) {
      const { core, outputs } = protocol.recover(...past);
      return { core: new Intercepted(core as C, by), outputs };
    },
  };
}

/** The core behind an interception, or the core itself where nothing is between. */
export function unwrapCore<V extends ProtocolTypes>(core: CoreOf<V>): CoreOf<V> {
  if (typeof core?.step !== 'function') throw wrongType('core', 'a Core', core);
  return core instanceof Intercepted ? core.inner : core;
}
