/**
 * Unpacks the frozen programs of all releases, for reading and for the type check.
 *
 *     npx tsx tests/released/unpack.ts
 */
import { UNPACKED, unpackPrograms } from './test/archive.js';
import { RELEASES } from './test/releases.js';

for (const release of RELEASES) unpackPrograms(release);
console.log(`The frozen programs are in ${UNPACKED}`);
