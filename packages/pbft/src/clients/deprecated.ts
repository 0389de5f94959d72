/** Deprecated names of `@dsys/pbft/clients`. */
import { type ClientCredentials, clientCredentials } from './auth-token.js';

/** @deprecated Use {@link clientCredentials}. */
export const introduction: typeof clientCredentials = clientCredentials;
/** @deprecated Use {@link ClientCredentials}. */
export type Introduction = ClientCredentials;
