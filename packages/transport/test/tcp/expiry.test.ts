import { Authority, describeWith, OPENSSL } from '@dsys/machine-kit';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { expiresSoon } from '../../src/driver/certificates/validity.ts';
import { CredentialReport, type TransportWarning } from '../../src/index.ts';
import { isUp, ManualClock, Network, until } from './network.ts';

const network = new Network();
const DAY = 86_400_000;

test.each([
  [90, 15, false],
  [90, 13, true],
  [365, 15, false],
  [365, 13, true],
  [1, 0.3, false],
  [1, 0.2, true],
  [1, -1, true],
])('a certificate valid for %d days with %d left expires soon: %s', (life, left, isSoon) => {
  const now = 1e12;
  expect(expiresSoon({ from: now + (left - life) * DAY, to: now + left * DAY }, now)).toBe(isSoon);
});

describeWith([OPENSSL], 'a certificate that expires soon', () => {
  let authority: Authority;
  beforeAll(() => {
    authority = new Authority();
  });
  afterAll(() => authority.dispose());
  // Fake only the wall clock, and let it advance, because `until` uses it.
  const began = Date.now();
  let ahead = 0;
  beforeEach(() => {
    ahead = 0;
    vi.spyOn(Date, 'now').mockImplementation(() => began + performance.now() + ahead);
  });
  afterEach(async () => {
    vi.restoreAllMocks();
    await network.dispose();
  });

  test('is reported by its running node until it is replaced', { tags: 'extended' }, async () => {
    const clock = new ManualClock();
    const tls = authority.issue({ names: ['DNS:n1'], days: 1 });
    const n1 = await network.open('n1', { tls, idleTimeoutMs: 1e9, heartbeatMs: 1e8 }, clock);
    const emitted: TransportWarning[] = [];
    n1.on('warning', (warning) => emitted.push(warning));
    await clock.advance(3_600_000);
    expect(emitted).toEqual([]);
    ahead = 0.9 * DAY;
    await clock.advance(3_600_000);
    expect(emitted).toMatchObject([{ kind: 'certificate', peer: 'n1' }]);
    expect(emitted[0]!.detail).toMatch(/^The certificate of n1 expires on 20\d\d-.*Z\. Renew it$/);
    await clock.advance(10 * 3_600_000);
    expect(emitted).toHaveLength(1);
    n1.setCredentials(authority.issue({ names: ['DNS:n1'], days: 90 }));
    // The authority of these tests lives for two days.
    expect(n1.warnings!()).toEqual([]);
  });

  test('is reported by the peers that receive it', { tags: 'extended' }, async () => {
    const n1 = await network.open('n1', { tls: authority.issue({ names: ['DNS:n1'] }) });
    const n2 = await network.open('n2', { tls: authority.issue({ names: ['DNS:n2'], days: 1 }) });
    ahead = 0.9 * DAY;
    network.introduce(n1, n2);
    await until(() => isUp(n1, 'n2') && isUp(n2, 'n1'));
    expect(n1.warnings!()).toMatchObject([{ kind: 'certificate', peer: 'n2' }]);
  });

  test('can be the CA’s certificate', () => {
    const { cert, ca } = authority.issue({ names: ['DNS:n1'], days: 90 });
    const other = new Authority();
    const [own, theirs] = new CredentialReport({ cert, ca: [other.ca, `junk\n${ca}`] }, 'member').validities;
    other.dispose();
    expect(own!.to - own!.from).toBe(90 * DAY);
    expect(theirs!.to - theirs!.from).toBe(2 * DAY);
  });
});
