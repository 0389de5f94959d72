/** Base64 (RFC 4648 §4) for byte arrays. The built-in functions take and return one character per byte. */

/** The number of bytes per call of `String.fromCharCode`, whose arguments must fit on the stack. */
const CHUNK_BYTES = 8192;

/** @internal Encodes bytes as base64, with padding. */
export function encodeBase64(bytes: Uint8Array): string {
  let text = '';
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES) {
    text += Reflect.apply(String.fromCharCode, null, bytes.subarray(at, at + CHUNK_BYTES));
  }
  return btoa(text);
}

/** @internal Decodes base64. Returns null if the text is invalid. */
export function decodeBase64(base64: string): Uint8Array | null {
  let text: string;
  try {
    text = atob(base64);
  } catch {
    return null;
  }

  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return bytes;
}
