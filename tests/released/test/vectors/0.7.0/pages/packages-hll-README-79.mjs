import { isDeepStrictEqual } from 'node:util';
import { HyperLogLog } from '@dsys/hll';

const one = HyperLogLog.create();
const other = one.clone();
one.add('ada');
console.log(one); // → HyperLogLog { precision: 14, representation: 'exact', estimate: 1 }
console.log(isDeepStrictEqual(one.registers(), other.registers())); // → false
