import { usageError } from './exit.ts';
import { showAddress } from './key.ts';

/**
 * Refuses two members that have run together, such as `n1=a:7000n2=b:7000`. An ID may contain `=`, so the first member
 * would otherwise become part of the second one's ID.
 */
export function checkSingleMember(text: string, separator: 'comma' | 'space'): void {
  if (/=.*:\d.*=/s.test(text)) {
    throw usageError(
      `${showAddress(text, 200)} contains more than one member`,
      `Put a ${separator} between the members.`,
    );
  }
}
