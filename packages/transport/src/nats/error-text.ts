// Each pattern consumes all that it scans. One that required the `@` or `=` would backtrack for seconds on a long text.

/** A word, or from a URL to the end of its line, because a password may contain spaces. */
const POSSIBLE_ADDRESS = /\S*:\/\/.*|\S+/g;
const POSSIBLE_QUERY = /\?\S+/g;

/** Masks the user, password or token before a host, as in `nats://user:password@host`. */
function maskUserInfo(address: string): string {
  const at = address.lastIndexOf('@');
  return at > 0 ? `***${address.slice(at)}` : address;
}

const dropParameters = (query: string): string => (query.lastIndexOf('=') > 1 ? '' : query);

/** Returns an error's text for logs and `health()`, without the credentials of any address in it. */
export const errorText = (error: unknown): string =>
  String(error).replace(POSSIBLE_ADDRESS, maskUserInfo).replace(POSSIBLE_QUERY, dropParameters);
