import type { ListedNode, Reading } from './listing.ts';
import type { ProxyConfig } from './proxy/types.ts';

/** A list of nodes that has been read, with what its source says about their placement. */
export interface NodeList {
  /** The name of the list in messages: `--nodes`, `servers.txt`. */
  readonly source: string;
  readonly nodes: readonly ListedNode[];
  readonly reading: Reading;
  /** How the ring places keys, when the list came from a stored ring. */
  readonly snapshot?:
    | { readonly dialect: string; readonly pointsPerNode: number; readonly weightUnit: number }
    | undefined;
  /** How the proxy places keys, when the list came from its configuration. */
  readonly proxy?: ProxyConfig | undefined;
}
