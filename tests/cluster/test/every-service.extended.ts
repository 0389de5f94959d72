/** The same checks of credentials, health, metrics, logging and `close()` on every service and client. */
import type { Meter } from '@dsys/core/driver';
import { Authority, describeWith, newFolder, OPENSSL } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { until } from '../src/waiting.js';
import {
  type Deployment,
  QUIET,
  type Role,
  renew,
  SERVICES,
  type ServiceKind,
  stop,
  type Telemetry,
} from './every-service.js';
import { deployPbft } from './every-service-pbft.js';

const HOUR = 3_600_000;
const ROLES = ['member', 'client'] as const;

/** The generations have different CAs, so a connection succeeds only if both sides use the same one. */
async function deploy(kind: ServiceKind): Promise<Deployment> {
  const [first, second] = [1, 2].map((days) => {
    const authority = new Authority();
    const issue = (name: string) => authority.issue({ names: [`DNS:${name}`, 'IP:127.0.0.1'], commonName: name, days });
    onTestFinished(() => authority.dispose());
    return { member: issue('n1'), client: issue('app') };
  });
  const newAddress = async () => ({ n1: `127.0.0.1:${await freePort()}` });
  const layout = { members: await newAddress(), endpoints: await newAddress() };
  const dir = newFolder('every-service-');
  const credentials = (role: Role) => ({
    first: first![role],
    second: second![role],
    invalid: { ...second![role], ca: first![role].ca },
  });
  return {
    credentials,
    async start(role, generation, telemetry = QUIET) {
      const options = { ...telemetry, tls: credentials(role)[generation] };
      const running = await (role === 'client'
        ? kind.client(layout, options)
        : kind.member(layout, { ...options, id: 'n1', dir }));
      onTestFinished(() => stop(running));
      return running;
    },
  };
}

/** Returns a logger and a meter, and what they have received. */
function newTelemetry() {
  const lines: string[] = [];
  const callbacks = new Map<string, (result: { observe(value: number): void }) => void>();
  const observable: Meter['createObservableGauge'] = (name) => ({
    addCallback: (callback) => void callbacks.set(name, callback),
    removeCallback: () => void callbacks.delete(name),
  });
  const telemetry: Telemetry = {
    log: (level, message) => void lines.push(`${level}: ${message}`),
    metrics: {
      createHistogram: () => ({ record() {} }),
      createObservableCounter: observable,
      createObservableGauge: observable,
    },
  };
  function gauge(name: string): number | undefined {
    let latest: number | undefined;
    callbacks.get(name)?.({ observe: (value) => (latest = value) });
    return latest;
  }
  return { telemetry, lines, gauge };
}

/** `check` is synchronous, so the running services never see the other time. */
function after(delayMs: number, check: () => void): void {
  using _ = vi.spyOn(Date, 'now').mockReturnValue(Date.now() + delayMs);
  check();
}

const codesOf = (issues: readonly { readonly code: string }[]) => issues.map(({ code }) => code);
const ROWS = Object.entries(SERVICES).map(([name, kind]) => [name, () => deploy(kind)] as const);

describeWith([OPENSSL], 'every service', () => {
  describe.each([...ROWS, ['pbft', deployPbft] as const])('%s', (_, newDeployment) => {
    test.each(ROLES)('a %s reports expiry, uses renewed credentials, and closes', async (role) => {
      const { start, credentials } = await newDeployment();
      const { first, second, invalid } = credentials(role);
      const { telemetry, lines, gauge } = newTelemetry();
      const server = role === 'client' ? await start('member', 'first') : null;
      const running = await start(role, 'first', telemetry);
      const { subject, call } = running;
      const ready = () => gauge(role === 'client' ? 'dsys.client.ready' : 'dsys.service.ready');
      await call?.();
      await until('it is ready', () => subject.health().ready);
      expect(subject.health()).toMatchObject({ live: true, ready: true, reasons: [] });
      expect(codesOf(subject.health().warnings)).not.toContain('certificate');
      expect(subject.metricsText()).toMatch(/^dsys_(service|client)_ready 1$/m);
      expect(ready()).toBe(1);

      after(23 * HOUR, () => {
        expect(subject.health().ready).toBe(true);
        expect(subject.metricsText()).toContain('dsys_service_warning{code="certificate"} 1');
        expect(gauge('dsys.certificate.remaining')).toBeLessThanOrEqual(3_600);
        renew(running, first); // It checks for warnings at once, and not only every hour.
        expect(lines).toContainEqual(expect.stringMatching(/^warn: The certificate of .* expires on/));
      });
      expect(() => subject.setCredentials(invalid)).toThrow(expect.objectContaining({ code: 'bad-option' }));
      expect(() => subject.setCredentials(undefined as never)).toThrow(TypeError);
      after(25 * HOUR, () => {
        expect(subject.health()).toMatchObject({
          live: true,
          ready: false,
          reasons: [{ code: 'certificate-expired' }],
        });
        expect(ready()).toBe(0);
        expect(() => subject.setCredentials(first)).toThrow('expired');
        renew(running, second);
        expect(ready()).toBe(1);
        expect(codesOf(subject.health().warnings)).not.toContain('certificate');
      });

      if (server === null) await (await start('client', 'second')).call!();
      else {
        await stop(server);
        // The first call may be written to the old connection, which leaves its outcome unknown.
        const waiting = call!().catch(call);
        await until('the client is not ready', () => codesOf(subject.health().reasons).includes('unreachable'));
        await start('member', 'second');
        await waiting;
        await until('the client is ready', () => subject.health().ready);
        expect(lines).toContain('info: the cluster is reachable again');
      }

      await Promise.all([subject[Symbol.asyncDispose](), subject.close()]);
      if (call) await expect(call()).rejects.toThrow(/closed|stopped/);
      expect(subject.health().ready).toBe(false);
      expect(subject.metricsText()).toMatch(/^dsys_(service|client)_ready 0$/m);
      expect([ready(), gauge('dsys.certificate.remaining')]).toEqual([0, undefined]);
    });
  });
});
