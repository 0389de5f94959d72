/** Entry point for the runs in a newer Node.js and in the browser. */
import { errorsOfOverlappingRuns } from './run-endings.js';
import { hashes, serviceHashes } from './traces.js';

Object.assign(globalThis, {
  all: async () => ({ cores: hashes(), services: await serviceHashes() }),
  errorsOfOverlappingRuns,
});
