/** An `examples/services/shared-ledger/low-level` replica process. With `lies`, it equivocates whenever it is the primary. */

import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { SigningKey } from '@dsys/pbft/keys';
import { type Settings, startReplica } from '../../../examples/services/shared-ledger/low-level/replica.ts';
import { twoStories } from './equivocation.ts';

/** The settings that the process is given, as JSON. */
export interface Told extends Settings {
  readonly how: 'bootstrap' | 'join' | 'restart';
  readonly lies: boolean;
}

const { how, lies, ...settings } = JSON.parse(process.argv[2]!) as Told;
const key = SigningKey.from(readFileSync(settings.signingKey, 'utf8'));
const node = await startReplica(how, settings, (transport) =>
  lies ? twoStories(transport, settings.cluster, key, () => console.error('lied')) : transport,
);
console.log('runs');

// Responds to each line on stdin with the replica's status.
createInterface(process.stdin).on('line', () => console.log(JSON.stringify(node.status())));
