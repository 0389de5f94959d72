/**
 * The main entry point for bundlers that target browsers. Its `openKv` has only the in-memory form.
 *
 * @module
 */
export { openInMemory as openKv } from './driver/open-in-memory.ts';
export * from './portable.ts';
