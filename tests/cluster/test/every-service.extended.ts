/** The same checks of credentials, replaced clusters, health, metrics, logging and `close()` on every service and client. */
import { TLSSocket } from 'node:tls';
import type { Meter } from '@dsys/core/driver';
import { Authority, type CertificateOptions, describeWith, newFolder, OPENSSL } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import type { Credentials } from '@dsys/transport/tcp';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { until } from '../src/waiting.ts';
import {
  type Deployment,
  type Options,
  QUIET,
  type Role,
  type Running,
  renew,
  SERVICES,
  type ServiceKind,
  stop,
  type Telemetry,
} from './every-service.ts';
import { deployPbft } from './every-service-pbft.ts';

const HOUR = 3_600_000;
const ROLES = ['member', 'client'] as const;

interface CaDeployment extends Deployment {
  /** Returns the `first` credentials of the other role, with a list that revokes those of this role. */
  revoking(role: Role): Credentials;
  /** Makes later starts of the member use this volume. */
  mount(volume: 'old' | 'empty'): void;
  /** Starts the member with another certificate from the `first` CA. */
  startWith(certificate: CertificateOptions): Promise<Running>;
}

/** The generations have different CAs, so a connection succeeds only if both sides use the same one. */
async function deploy(kind: ServiceKind): Promise<CaDeployment> {
  const [first, second] = [1, 2].map((days) => {
    const authority = new Authority();
    const issue = (name: string, more: CertificateOptions = {}) =>
      authority.issue({ names: [`DNS:${name}`, 'IP:127.0.0.1'], commonName: name, days, ...more });
    onTestFinished(() => authority.dispose());
    return { authority, issue, member: issue('n1'), client: issue('app') };
  });
  const newAddress = async () => ({ n1: `127.0.0.1:${await freePort()}` });
  const layout = { members: await newAddress(), endpoints: await newAddress() };
  const volumes = { old: newFolder('every-service-'), empty: newFolder('every-service-') };
  let dir = volumes.old;
  const credentials = (role: Role) => ({
    first: first![role],
    second: second![role],
    invalid: { ...second![role], ca: first![role].ca },
  });
  async function start(role: Role, options: Options): Promise<Running> {
    const running = await (role === 'client'
      ? kind.client(layout, options)
      : kind.member(layout, { ...options, id: 'n1', dir }));
    onTestFinished(() => stop(running));
    return running;
  }
  const revoking = (role: Role) => ({
    ...first![role === 'client' ? 'member' : 'client'],
    crl: first!.authority.revoke(first![role].cert),
  });
  return {
    credentials,
    revoking,
    start: (role, generation, telemetry = QUIET) => start(role, { ...telemetry, tls: credentials(role)[generation] }),
    startWith: (certificate) => start('member', { ...QUIET, tls: first!.issue('n1', certificate) }),
    revokeClient: async (member) => renew(member, revoking('client')),
    mount(volume) {
      dir = volumes[volume];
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

/** Expects that a call is not served, and closes the client. */
async function expectNoAccess({ subject, call }: Running): Promise<void> {
  // The first call may be written to the old connection, which leaves its outcome unknown.
  const outcome = call!()
    .catch(call)
    .then(
      () => 'served',
      () => 'failed',
    );
  await until('the client is not ready', () => !subject.health().ready);
  await subject.close();
  expect(await outcome).toBe('failed');
}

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

    test('a renewal closes no connection, and a revoked client loses its open one', async () => {
      const { start, credentials, revokeClient } = await newDeployment();
      const member = await start('member', 'first');
      const client = await start('client', 'first');
      const renewed = [credentials('member').first, credentials('client').first] as const;
      await client.call!();
      {
        using destroy = vi.spyOn(TLSSocket.prototype, 'destroy');
        renew(member, renewed[0]);
        renew(client, renewed[1]);
        await new Promise(setImmediate);
        expect(destroy).not.toHaveBeenCalled();
      }
      await client.call!();
      await revokeClient(member);
      await expectNoAccess(client);
    });
  });

  describe.each(ROWS)('%s', (name, newDeployment) => {
    test('a client leaves its open connection to a revoked member', async () => {
      const { start, revoking } = await newDeployment();
      await start('member', 'first');
      const client = await start('client', 'first');
      await client.call!();
      renew(client, revoking('member'));
      await expectNoAccess(client);
    });

    test('a member whose certificate is not valid yet is not ready, until the clock or the certificate is right', async () => {
      const { start, startWith, credentials } = await newDeployment();
      const member = await startWith({ seconds: 86_400, startsInSeconds: 1_800 });
      const { reasons, warnings } = member.subject.health();
      expect(reasons).toContainEqual({ code: 'certificate-not-yet-valid', detail: expect.stringContaining('clock') });
      expect(codesOf(warnings)).toContain('certificate');
      after(HOUR, () => expect(codesOf(member.subject.health().reasons)).not.toContain('certificate-not-yet-valid'));
      renew(member, credentials('member').first);
      await (await start('client', 'first')).call!();
      expect(member.subject.health().ready).toBe(true);
    });

    test("with create: 'never', an empty disk does not replace the cluster", async () => {
      const { start } = await newDeployment();
      const member = start('member', 'first', { ...QUIET, create: 'never' });
      await expect(member).rejects.toMatchObject({ code: 'create-required' });
    });

    // The quorum store's client protocol has no cluster ID.
    if (name === 'quorum') return;

    test.each([false, undefined])('a client with pinCluster: %s reports a replaced cluster', async (pinCluster) => {
      const { start, mount } = await newDeployment();
      const { telemetry, lines } = newTelemetry();
      let member = await start('member', 'first');
      const { subject, call } = await start('client', 'first', { ...telemetry, pinCluster });
      const errors = () => lines.filter((line) => line.startsWith('error'));
      async function restartOn(volume: 'old' | 'empty'): Promise<void> {
        await stop(member);
        mount(volume);
        member = await start('member', 'first');
      }
      await call!();
      await restartOn('old');
      await call!();
      expect(errors()).toEqual([]);

      await restartOn('empty');
      if (pinCluster === undefined) {
        const refusal = { name: 'NotApplied', code: 'rejected', message: expect.stringContaining('refuses the new') };
        await expect(call!()).rejects.toMatchObject(refusal);
        expect(codesOf(subject.health().reasons)).toContain('cluster-replaced');
      } else {
        // A command of the old session has an unknown outcome if it needed a second attempt.
        await call!().catch(call);
        expect(subject.health().ready).toBe(true);
        expect(subject.metricsText()).toContain('dsys_service_warning{code="cluster-replaced"} 1');
      }
      expect(errors()).toEqual([expect.stringContaining('has replaced')]);

      // The remedies: a restarted client uses the new cluster, and the running one returns to the old volume.
      const restarted = await start('client', 'first', { ...QUIET, pinCluster });
      await restarted.call!();
      expect(restarted.subject.health()).toMatchObject({ ready: true, warnings: [] });
      await restartOn('old');
      // An etcd client repeats the result of a failed handshake for 100 ms, and the restart can take less.
      await vi.waitFor(call!, { timeout: 60_000 });
      await until('the client is ready', () => subject.health().ready);
    });

    // An etcd client has no cluster name.
    if (name === 'kv') return;

    test("after a restore under a new name, an old client's timeout quotes the members", async () => {
      const { start, mount } = await newDeployment();
      const member = await start('member', 'first');
      const { call } = await start('client', 'first', { ...QUIET, timeoutMs: 3_000 });
      await stop(member);
      mount('empty');
      await start('member', 'first', { ...QUIET, name: 'restored' });
      const message = /n1: it is in the cluster "restored.*connect with the new name/;
      await vi.waitFor(() => expect(call!()).rejects.toThrow(message), { timeout: 20_000 });
      await (await start('client', 'first', { ...QUIET, name: 'restored' })).call!();
    });
  });
});
