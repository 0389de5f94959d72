/** Upgrades the node classes of release 0.11.0, and rolls them back. */
import { test } from 'vitest';
import { apis } from './apis-0.11.0.js';
import { checkNodes } from './node-upgrade.js';
import { PROTOCOLS } from './upgrade-protocols.js';

test.each(PROTOCOLS)('an upgrade and a rollback of $name lose and repeat no write', (protocol) =>
  checkNodes(apis, protocol, ['current', 'released']),
);
