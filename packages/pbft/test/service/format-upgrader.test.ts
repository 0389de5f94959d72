/** The upgrader of n1, whose node applies every request but stays at version 3. */
import { expect, onTestFinished, test } from 'vitest';
import { Deployment, MEMBERS } from '../../sim/service/deployment.ts';
import { sha256Bytes } from '../../src/authentication/sha256.ts';
import { consentText } from '../../src/authentication/statement.ts';
import { SigningKey } from '../../src/keys/index.ts';
import { FormatUpgrader, NO_CONSENT } from '../../src/service/format-upgrader.ts';
import { virtualTime } from './virtual-time.ts';

const { cluster } = new Deployment({});
const KEYS = MEMBERS.map((id) => SigningKey.from(sha256Bytes(new TextEncoder().encode(id))));
const consent = (position: number, version: number) => KEYS[position]!.sign(consentText(cluster, version, position));

/** @param answer - Returns the other members' consents. */
function upgraderWith(answer: typeof consent) {
  const { clock, pass } = virtualTime();
  const seen = { requests: 0, logs: [] as string[], ownConsent: (_version: number) => NO_CONSENT };
  const node = {
    id: 'n1',
    formatVersion: 3,
    configuration: () => cluster,
    async request() {
      seen.requests++;
      return { outcome: 'applied' };
    },
  };
  const upgrader = new FormatUpgrader({
    node: node as never,
    key: KEYS[0]!,
    consents: {
      serve: (ownConsent) => void Object.assign(seen, { ownConsent }),
      request: async (position, version) => answer(position, version),
    },
    clock,
    log: (_level, message) => void seen.logs.push(message),
    maxVersion: 5,
  });
  upgrader.start();
  onTestFinished(() => upgrader.close());
  return { seen, pass };
}

test('a member signs no consent to a version from before upgrades', () => {
  const { seen } = upgraderWith(() => NO_CONSENT);
  expect([3, 4, 6].map(seen.ownConsent)).toEqual([NO_CONSENT, consent(0, 4), consent(0, 5)]);
});

test('no upgrade is submitted if a member stops answering before it consents to the common version', async () => {
  const { seen, pass } = upgraderWith((position, version) => {
    if (position === 1) return consent(position, 4);
    return position === 2 && version === 4 ? NO_CONSENT : consent(position, version);
  });
  await pass(150);
  expect(seen).toMatchObject({ requests: 0, logs: [] });
});

test('an upgrade that is submitted twice is logged once', async () => {
  const { seen, pass } = upgraderWith(consent);
  await pass(150);
  expect(seen).toMatchObject({ requests: 2, logs: ['the format version has changed'] });
});
