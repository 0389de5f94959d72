/** Deprecated names of `@dsys/quorum/clients`. */
import type { QuorumClient } from './client.js';
import { clientAdapter } from './handler.js';

/** @deprecated Use {@link clientAdapter}. */
export const forClients: typeof clientAdapter = clientAdapter;

/** @deprecated Use {@link QuorumClient}. This type omits the newer methods, so that existing implementations still compile. */
export type StoreClient = Omit<QuorumClient, 'getCounter' | 'getSet' | 'getMap'>;
