/** Checks that a simulated cluster returns to normal after its faults. */
export { type Figures, regressions } from './figures.ts';
export { AFTER_LOSS, type Allowances, problemAfterRecovery } from './final-probes.ts';
export { type Endpoint, isolate, Probes, SETTLE_MS, SMALL_BYTES, type Subject } from './probes.ts';
