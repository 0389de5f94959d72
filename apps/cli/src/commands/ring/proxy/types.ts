import type { RingDialect } from '@dsys/hashring';
import type { ListedNode } from '../listing.ts';

/** What the configuration of a proxy says about placement. */
export interface ProxyConfig {
  /** The name of the dialect that reproduces this proxy. */
  readonly program: 'twemproxy' | 'nginx' | 'haproxy';
  /** Whether the text determines the placement. It does not if it has only server lines. */
  readonly statesPlacement: boolean;
  /** The first setting that the dialect cannot reproduce. */
  readonly unsupported: Unsupported | undefined;
  /** Warnings about settings with which the proxy may not use a key's owner, each with its location. */
  readonly caveats: readonly string[];
  /** The error for `--down`, if the proxy does not send the keys of a failed server to the next servers on the ring. */
  readonly noFailover?: { readonly message: string; readonly hint: string };
  /** Builds the dialect. `options` are those of `--dialect`, and take precedence over the configuration. */
  dialect(nodes: readonly ListedNode[], options: readonly string[]): ConfiguredDialect;
}

export interface Unsupported {
  /** The location, the setting and its effect. */
  readonly message: string;
  readonly hint: string;
  /** Whether the proxy places keys at all. With round robin, for example, the text is only a list of servers. */
  readonly placesKeys: boolean;
}

export interface ConfiguredDialect {
  readonly dialect: RingDialect;
  /** The settings that `--dialect` overrides, such as `hash: murmur (pool.yml:2)`. */
  readonly overridden: readonly string[];
}
