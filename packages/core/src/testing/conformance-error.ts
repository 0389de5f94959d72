import { BrandedError } from '@dsys/codec';

/** A protocol failed a conformance test. The message has the property, the violation and the call that replays it. */
export class ProtocolLawBroken extends BrandedError {
  protected static override readonly errorBrand: string = '@dsys/core ProtocolLawBroken';
  override readonly name: string = 'ProtocolLawBroken';
  /**
   * The protocol violated a property in a seeded run. Reproduce the run with the call in the message, and fix the
   * protocol.
   */
  readonly code = 'protocol-law-broken';
  /** The name of the failed test. */
  readonly law: string;
  /** The seed that reproduces the failure. */
  readonly seed: number;

  constructor(law: string, what: string, seed: number, cause?: unknown) {
    super(
      `${law}: broken\n  what    ${what}\n  seed    ${seed}\n  replay  protocolCases(subject, { seed: ${seed}, seeds: 1 })`,
      cause === undefined ? {} : { cause },
    );
    this.law = law;
    this.seed = seed;
  }
}
