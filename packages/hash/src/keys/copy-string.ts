/**
 * Returns an equal string that keeps no other string alive. Call it before you store a caller's string.
 *
 * In V8, a substring of 13 or more code units is a pointer into its parent, and a concatenation of that length points
 * to its parts (`SlicedString::kMinLength` and `ConsString::kMinLength`). Slicing a concatenation first copies its
 * characters into a new string.
 *
 * @internal
 */
export const copyString = (text: string): string => ` ${text}`.slice(1);
