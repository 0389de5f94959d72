/**
 * Unpacks the frozen programs, for reading.
 *
 *     node tests/released/unpack.ts
 */
import { unpackPrograms } from './test/archive.ts';

console.log(`The frozen programs are in ${unpackPrograms()}`);
