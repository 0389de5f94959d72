import timers from 'node:timers';
import { inspect } from 'node:util';
import { Authority, describeWith, OPENSSL } from '@dsys/machine-kit';
import { afterEach, expect, test, vi } from 'vitest';
import { CredentialMonitor } from '../../src/clients/credential-monitor.ts';
import { MetricSet } from '../../src/service/telemetry/metric-set.ts';

const HOUR = 3_600_000;

function newMonitor() {
  const authority = new Authority();
  const tls = authority.issue({ names: ['DNS:n1'], days: 1 });
  const renewed = authority.issue({ names: ['DNS:n1'], days: 2 });
  const apply = vi.fn();
  authority.dispose();
  const logged: string[] = [];
  const log = (_: string, message: string) => void logged.push(message);
  return { logged, renewed, apply, monitor: new CredentialMonitor({ owner: 'n1', role: 'member', tls, log, apply }) };
}

describeWith([OPENSSL], 'a credential monitor', () => {
  afterEach(() => void vi.restoreAllMocks().useRealTimers());

  test('logs once before expiry and once after it, and leaves no timer', () => {
    const { monitor, logged } = newMonitor();
    vi.useFakeTimers();
    vi.spyOn(timers, 'setTimeout').mockImplementation(setTimeout);
    vi.spyOn(timers, 'clearTimeout').mockImplementation(clearTimeout);
    monitor.start();
    vi.advanceTimersByTime(17 * HOUR);
    expect(logged).toEqual([]);
    vi.advanceTimersByTime(10 * HOUR);
    expect(logged).toEqual([expect.stringContaining('n1 expires on'), expect.stringContaining('n1 expired on')]);
    monitor.close();
    expect(vi.getTimerCount()).toBe(0);
  });

  test('is not ready from expiry until a renewal has been applied', () => {
    const { monitor, renewed, apply } = newMonitor();
    const metrics = new MetricSet();
    const health = () => monitor.addTo({ live: true, ready: true, reasons: [], warnings: [] });
    monitor.start(metrics);
    vi.setSystemTime(Date.now() + 25 * HOUR);
    apply.mockImplementationOnce(() => expect.unreachable('another name'));
    expect(() => monitor.replace(renewed)).toThrow('another name');
    expect(health()).toMatchObject({ live: true, ready: false, reasons: [{ code: 'certificate-expired' }] });
    expect(metrics.text()).toMatch(/^dsys_certificate_remaining_seconds -3\d{3}$/m);
    monitor.replace(renewed);
    expect(health()).toEqual({ live: true, ready: true, reasons: [], warnings: [] });
    monitor.close();
  });

  test("drops the transport's warning about a peer, which outlasts the peer's renewal", () => {
    const warnings = ['certificate', 'unreachable'].map((code) => ({ code, detail: 'n2' }));
    const health = newMonitor().monitor.addTo({ live: true, ready: true, reasons: [], warnings });
    expect(health.warnings).toEqual([warnings[1]]);
  });

  test('does not show the key when it is printed', () => {
    expect(inspect(newMonitor().monitor, { depth: null })).not.toContain('PRIVATE KEY');
  });
});
