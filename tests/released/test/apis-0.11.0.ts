/** The members, nodes and clients of release 0.11.0, next to the current ones. The tests use the same names as for 0.7.0. */
import { loadBundle } from './released-bundle.js';
import * as current from './service-api-0.7.0.js';

export const apis = { released: await loadBundle<typeof current>('0.11.0'), current };
