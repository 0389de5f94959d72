/** Finds what f + 1 members agree on when their errors differ. At least one of them is honest. */
import type { ThrownError } from '@dsys/core/service';
import { encodeThrown } from '@dsys/core/service/internal';
import { errorIn, FAILURE_MARKER } from './replicated/signed-results.ts';

/** An honest member's error has at most 2,200 characters. Larger bytes are not decoded. */
const MAX_ERROR_BYTES = 8_192;

/** Returns a failure without a message if `needed` results are failures. It keeps a name or code that as many share. */
export function commonFailureOf(results: readonly Uint8Array[], needed: number): Uint8Array | null {
  const errors = results.map(untrustedErrorIn).filter((error) => error !== null);
  if (errors.length < needed) return null;
  const sharing = (among: readonly ThrownError[], field: 'name' | 'code'): readonly ThrownError[] =>
    among.map((one) => among.filter((other) => other[field] === one[field])).find((same) => same.length >= needed) ??
    [];
  const named = sharing(errors, 'name');
  const [coded] = sharing(named, 'code');
  return encodeThrown({ ...FAILURE_MARKER, name: named[0]?.name ?? FAILURE_MARKER.name, code: coded?.code ?? null });
}

function untrustedErrorIn(result: Uint8Array): ThrownError | null {
  try {
    return result.length <= MAX_ERROR_BYTES ? errorIn(result) : null;
  } catch {
    return null;
  }
}
