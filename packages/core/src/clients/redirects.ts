/**
 * Decides whether a client follows a redirect to a node that it was not configured with, such as a newly added leader.
 * A forged redirect must not make the client send commands to a host of the forger's choice.
 */

/** The node that a redirect names. */
interface Target {
  readonly id: string;
  readonly url: string;
}

/** Returns whether to follow a redirect that the node at `fromUrl` has sent. */
export type RedirectRule = (to: Target, fromUrl: string) => boolean;

const isHttps = (url: string): boolean => /^https:/i.test(url);

/** For a transport that authenticates nodes. */
export const fromAuthenticatedNode: RedirectRule = ({ url }) => isHttps(url);

/** For HTTP without client certificates. HTTPS authenticates the sender, and a plaintext sender may only name another port of its own host. */
export const fromHttpNode: RedirectRule = ({ url }, fromUrl) => {
  if (isHttps(fromUrl)) return isHttps(url);
  const host = hostOf(url);
  return /^https?:/i.test(url) && host !== null && host === hostOf(fromUrl);
};

const hostOf = (url: string): string | null => URL.parse(url)?.hostname ?? null;
