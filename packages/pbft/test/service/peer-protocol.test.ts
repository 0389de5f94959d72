/** The release numbers in the TCP handshake. `docs/releasing.md` has the steps for a new release. */
import { expect, test } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import { PEER_PROTOCOL } from '../../src/service/tcp/protocol.ts';

/** Release `RELEASES[i]` has the number `i + 1`. Number 1 also stands for all earlier releases. Only append to this list. */
const RELEASES = ['0.12.0', '0.13.0', '0.14.0'];

test("the package's version has a release number, and members announce the latest one", () => {
  expect(RELEASES.slice(-2), 'add this version, and raise PEER_PROTOCOL.max').toContain(manifest.version);
  expect(PEER_PROTOCOL.max).toBe(RELEASES.length);
});

test('the oldest release that members accept is 0.13.0', () => {
  expect(RELEASES[PEER_PROTOCOL.min - 1]).toBe('0.13.0');
});
