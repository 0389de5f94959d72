/** The members and clients of release 64404c1f, next to the current ones. */
import { loadBundle } from './released-bundle.js';
import * as current from './service-api-64404c1f.js';

export const apis = { released: await loadBundle<typeof current>('64404c1f'), current };
