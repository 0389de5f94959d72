/** Deprecated names of `@dsys/core/operator`. */
import type { AdminRequest } from './routes.js';

/** @deprecated Use {@link AdminRequest}. */
export type Question = AdminRequest;
