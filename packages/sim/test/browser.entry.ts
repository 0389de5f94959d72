/** Entry point for the runs in a newer Node.js and in the browser. */
import { errorsOfOverlappingRuns } from './run-endings.ts';
import { hashes, serviceHashes } from './traces.ts';

Object.assign(globalThis, {
  all: async () => ({ cores: hashes(), services: await serviceHashes() }),
  errorsOfOverlappingRuns,
});
