/** The members and clients of release 0ece5630, next to the current ones. */
import { loadBundle } from './released-bundle.js';
import * as current from './service-api.js';

export const APIS = { released: await loadBundle<typeof current>('0ece5630'), current };
