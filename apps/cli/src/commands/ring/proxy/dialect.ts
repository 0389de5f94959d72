/**
 * Chooses the dialect for the servers of a proxy. The configuration supplies whatever `--dialect` leaves open.
 * `--dialect` takes precedence, because it may ask what a change would do, but a contradiction is reported.
 */
import type { RingDialect } from '@dsys/hashring';
import { inputError } from '../../../shared/exit.ts';
import { parseDialect } from '../dialect-names.ts';
import type { ListedNode } from '../listing.ts';
import type { ProxyConfig } from './types.ts';

export interface ProxyChoice {
  /** The proxy's dialect, or undefined if the configuration is only used as a list of nodes. */
  readonly dialect?: RingDialect;
  readonly warnings: readonly string[];
}

/** Throws an input error if the proxy's placement is wanted, and a setting prevents reproducing it. */
export function proxyDialect(proxy: ProxyConfig, nodes: readonly ListedNode[], written?: string): ProxyChoice {
  const { program, statesPlacement, unsupported } = proxy;
  const asked = written === undefined ? undefined : parseDialect(written);
  if (asked === undefined && !statesPlacement) return { warnings: [] };
  if (asked !== undefined && asked.name !== program) return notFollowed(proxy, `--dialect ${written}`);

  if (unsupported !== undefined) {
    const { message, hint, placesKeys } = unsupported;
    if (asked === undefined && !placesKeys) return { warnings: [`${message}; using the dialect dsys`] };
    throw inputError(message, `${hint} To place these servers on another ring, pass --dialect dsys.`);
  }

  const { dialect, overridden } = proxy.dialect(nodes, asked?.options ?? []);
  const conflicts = overridden.map(
    (setting) => `--dialect ${written} contradicts the configuration, which has ${setting}; ${NOT_THE_PROXY}`,
  );
  return { dialect, warnings: [...conflicts, ...proxy.caveats] };
}

/** The choice when `option` selects a placement other than the proxy's. */
export const notFollowed = ({ program, statesPlacement }: ProxyConfig, option: string): ProxyChoice => ({
  warnings: statesPlacement
    ? [`${option} contradicts the configuration, which is for ${program}; ${NOT_THE_PROXY}`]
    : [],
});

const NOT_THE_PROXY = "the results are not the proxy's";
