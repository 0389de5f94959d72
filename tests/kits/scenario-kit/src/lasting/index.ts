/** Simulates a protocol or a service while faults last. The README describes the scenarios. */
export { drawnOptionsSystem } from './drawn-options.ts';
export { casNodes, logNodes, openNode } from './nodes.ts';
export { outcomeOf, replicatedTexts, serviceHandle } from './services.ts';
export { lastingFaultsSystem } from './system.ts';
export type { Handle, Machine, Subject } from './types.ts';
