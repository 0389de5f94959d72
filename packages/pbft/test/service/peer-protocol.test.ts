/** The release numbers in the TCP handshake. `docs/releasing.md` has the steps for a new release. */
import { expect, test } from 'vitest';
import { PEER_PROTOCOL as CORE } from '../../../core/src/service/tcp-protocol.ts';
import { PEER_PROTOCOL } from '../../src/service/tcp/protocol.ts';

test("members accept the same releases as core's, whose numbers began one release earlier", () => {
  expect(PEER_PROTOCOL).toEqual({ min: CORE.min - 1, max: CORE.max - 1 });
});
