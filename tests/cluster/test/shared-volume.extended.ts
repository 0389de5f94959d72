/** Every service runs on a FUSE volume, and warns about it. */
import { execFileSync } from 'node:child_process';
import { Authority, BINDFS, describeWith, MOUNTS, newFolder, OPENSSL } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import { expect, onTestFinished, test, vi } from 'vitest';
import { until } from '../src/waiting.ts';
import { QUIET, type Running, SERVICES, type ServiceKind, stop } from './every-service.ts';
import { deployPbft } from './every-service-pbft.ts';

/** Puts the test's further temporary directories on a FUSE mount. */
function useSharedVolume(): void {
  const mount = newFolder('mount-');
  execFileSync('bindfs', [newFolder('volume-'), mount]);
  vi.stubEnv('TMPDIR', mount);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    execFileSync('umount', ['--lazy', mount]);
  });
}

async function startMember(kind: ServiceKind): Promise<Running> {
  const authority = new Authority();
  onTestFinished(() => authority.dispose());
  const tls = authority.issue({ names: ['DNS:n1', 'IP:127.0.0.1'], commonName: 'n1' });
  const newAddress = async () => ({ n1: `127.0.0.1:${await freePort()}` });
  const layout = { members: await newAddress(), endpoints: await newAddress() };
  const running = await kind.member(layout, { ...QUIET, tls, id: 'n1', dir: newFolder('member-') });
  onTestFinished(() => stop(running));
  return running;
}

describeWith([MOUNTS, BINDFS, OPENSSL], 'on a shared volume', () => {
  test.each<[string, () => Promise<Running>]>([
    ...Object.entries(SERVICES).map(([name, kind]): [string, () => Promise<Running>] => [
      name,
      () => startMember(kind),
    ]),
    ['pbft', async () => (await deployPbft()).start('member', 'second')],
  ])('a member of %s is ready, and warns', async (_, start) => {
    useSharedVolume();
    const { subject, call } = await start();
    await call?.();
    await until('it is ready', () => subject.health().ready);
    expect(subject.health().warnings).toContainEqual({
      code: 'shared-volume',
      detail: expect.stringContaining('FUSE'),
    });
    expect(subject.metricsText()).toContain('dsys_service_warning{code="shared-volume"} 1');
  });
});
