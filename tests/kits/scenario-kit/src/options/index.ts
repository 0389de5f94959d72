/** Draws the options of nodes and calls from the seed. The README describes the scenarios. */
export { OptionDraws } from './draws.ts';
export { type DrawsOf, type OptionScenario, optionScenario } from './scenario.ts';
