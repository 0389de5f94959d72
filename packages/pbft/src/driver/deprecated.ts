/** Deprecated names of `@dsys/pbft/driver`. */
import { type ServeClientsOptions, serveClients } from './client-server.js';

/** @deprecated Use {@link serveClients}. */
export const answerClients: typeof serveClients = serveClients;
/** @deprecated Use {@link ServeClientsOptions}. */
export type AnswerOptions = ServeClientsOptions;
