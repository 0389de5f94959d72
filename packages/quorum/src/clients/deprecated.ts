/** Deprecated names of `@dsys/quorum/clients`. */
import { clientAdapter } from './handler.js';

/** @deprecated Use {@link clientAdapter}. */
export const forClients: typeof clientAdapter = clientAdapter;
