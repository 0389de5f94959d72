/** The configuration of the clusters in `vectors/0.0.0-beta/data`, and helpers that all tests share. */
import type { PbftCluster } from '@dsys/pbft';
import { SigningKey } from '@dsys/pbft/keys';

export const bytes = (value: string): Uint8Array => new TextEncoder().encode(value);
export const text = (value: Uint8Array): string => new TextDecoder().decode(value);

/** Long enough that no call times out on a slow machine. */
export const NO_TIMEOUT_MS = 600_000;

export const THREE: readonly string[] = ['n1', 'n2', 'n3'];
export const FOUR: readonly string[] = [...THREE, 'n4'];
const membersOf = (ids: readonly string[]): { id: string }[] => ids.map((id) => ({ id }));

const testKey = (fill: number): SigningKey => SigningKey.from(new Uint8Array(32).fill(fill));
export const replicaKey = (id: string): SigningKey => testKey(FOUR.indexOf(id) + 1);
export const CLIENT_KEYS = { alice: testKey(5), bob: testKey(6) };
export const PBFT_CLUSTER: PbftCluster = {
  name: 'released',
  replicas: FOUR.map((id) => ({ id, publicKey: `${replicaKey(id).publicKey}` })),
  checkpointSlots: 4,
};
export const PBFT_CLIENTS: readonly string[] = Object.values(CLIENT_KEYS).map((key) => `${key.publicKey}`);

const HOUR_MS = 3_600_000;

/** Background repair is effectively disabled, so that hints, tombstones and stale replicas remain. */
export const QUORUM_OPTIONS = {
  cluster: 'released',
  nodes: membersOf(FOUR),
  n: 3,
  prefixes: {
    'newest/': 'last-write-wins',
    'lock/': { rule: 'linearizable', n: 3 },
    'counter/': 'counter',
    'set/': 'set',
    'map/': 'map',
  },
  maxValueBytes: 1000,
  maxSiblings: 8,
  maxHints: 100,
  antiEntropyIntervalMs: HOUR_MS,
  tombstoneGcIntervalMs: HOUR_MS,
} as const;

/** The target of the pending membership change: n5 replaces n1. */
export const NEXT_NODES: readonly string[] = ['n2', 'n3', 'n4', 'n5'];

/** Returns `count` keys that start with `prefix`. Each key was written with its own name as the value. */
const keysOf = (prefix: string, count: number): string[] => Array.from({ length: count }, (_, i) => `${prefix}/${i}`);
export const PLAIN_KEYS: readonly string[] = keysOf('plain', 20);
export const DELETED_KEYS: readonly string[] = keysOf('deleted', 6);
export const HINTED_KEYS: readonly string[] = keysOf('hinted', 6);

/** Returns the result of a call, or throws if the call has a different outcome. */
export async function must<Result extends { readonly outcome: string }, Outcome extends Result['outcome']>(
  outcome: Outcome,
  call: Promise<Result>,
): Promise<Extract<Result, { outcome: Outcome }>> {
  const result = await call;
  if (result.outcome !== outcome) throw new Error(`Expected the outcome ${outcome}, got ${result.outcome}.`);
  return result as Extract<Result, { outcome: Outcome }>;
}

/**
 * Polls `check` until it returns a truthy value. The caller's timeout ends a wait that hangs. Unlike `vi.waitFor`, it also works
 * in the writers of samples, which run outside Vitest.
 */
export async function until<T>(check: () => T | undefined | false | Promise<T | undefined | false>): Promise<T> {
  for (;;) {
    const result = await check();
    if (result) return result;
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}
