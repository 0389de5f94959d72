import type { Routes } from './routes.ts';

/**
 * Returns the route `metrics`, which serves a page in Prometheus's text format.
 *
 * @internal
 */
export const metricsRoute = (text: () => string): Routes => ({
  metrics: { GET: () => ({ status: 200, headers: { 'content-type': 'text/plain; version=0.0.4' }, body: text() }) },
});
