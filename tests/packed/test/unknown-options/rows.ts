/**
 * A package's calls by name, such as `Ring.of` or `/lean Ring.of`. A nested object has a further row, such as
 * `/tcp openTcp: tls`.
 *
 * A function makes the call with valid arguments, spreads `unknown` into its options, and closes what it has opened. A
 * string is the reason why the parameter holds no options, or names the row that makes the same call.
 */
export type Rows = Readonly<Record<string, ((unknown: object) => unknown) | string>>;
