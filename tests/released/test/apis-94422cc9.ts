/** The members and clients of release 94422cc9, next to the current ones. */
import { loadBundle } from './released-bundle.js';
import * as current from './service-api-94422cc9.js';

export const apis = { released: await loadBundle<typeof current>('94422cc9'), current };
