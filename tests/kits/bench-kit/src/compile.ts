let compiled = 0;

/**
 * Compiles a function that shares no type feedback with any other. Give each contender its own loop, so that the JIT
 * compiler specializes the loop as it would in a program that uses only that contender.
 *
 * The source must be unique, because V8 caches `new Function` by its source text, and functions from that cache share
 * one feedback vector.
 */
export function compileFunction<F>(parameters: readonly string[], body: string): F {
  return new Function(...parameters, `${body}\n// ${compiled++}`) as F;
}
