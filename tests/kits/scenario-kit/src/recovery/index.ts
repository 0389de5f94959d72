/** Checks that a simulated cluster returns to normal after its faults. */
export { type Figures, regressions } from './figures.js';
export { AFTER_LOSS, type Allowances, problemAfterRecovery } from './final-probes.js';
export { type Endpoint, isolate, Probes, SETTLE_MS, SMALL_BYTES, type Subject } from './probes.js';
