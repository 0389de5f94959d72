import { expect, test, vi } from 'vitest';
import { ClientMonitor } from '../../../src/service/client/client-monitor.ts';

test('an outage is logged once, and health() probes until it ends', async () => {
  const log = vi.fn();
  const probe = vi.fn(() => Promise.reject(new Error('refused')));
  const monitor = new ClientMonitor({ log, probe });
  const { health } = monitor.methods;
  monitor.reached();
  for (const cause of ['first', 'second']) monitor.failed(cause);
  expect(health()).toMatchObject({ live: true, ready: false });
  expect(health().reasons).toEqual([{ code: 'unreachable', detail: expect.stringContaining('second') }]);
  expect(probe).toHaveBeenCalledOnce();
  await new Promise(setImmediate);
  probe.mockImplementation(async () => monitor.reached() as never);
  health();
  expect(health()).toEqual({ live: true, ready: true, reasons: [], warnings: [] });
  expect(log.mock.calls.map(([, text]) => text)).toEqual([
    'the cluster is unreachable',
    'the cluster is reachable again',
  ]);
});

test('a closed client is not ready, and logs no outage', () => {
  const log = vi.fn();
  const monitor = new ClientMonitor({ log, warnings: () => [{ code: 'overloaded', detail: '' }] });
  const { health, metricsText } = monitor.methods;
  monitor.start();
  expect(metricsText()).toMatch(/dsys_client_ready 1\n.*\{code="overloaded"\} 1\n/s);
  monitor.close();
  monitor.failed('closed');
  expect(health()).toMatchObject({ live: false, ready: false, reasons: [{ code: 'closed' }] });
  expect(log).not.toHaveBeenCalled();
});

test('a client without certificates refuses credentials', () => {
  expect(() => new ClientMonitor({}).methods.setCredentials({})).toThrow('without the tls option');
});
