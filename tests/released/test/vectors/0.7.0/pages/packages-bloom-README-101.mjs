import { isDeepStrictEqual } from 'node:util';
import { BloomFilter } from '@dsys/bloom';

const one = BloomFilter.create({ layout: 'classic', bitCount: 1024, hashCount: 7 });
const other = one.clone();
one.add('ada');
console.log(one); // → BloomFilter { layout: 'classic', bitCount: 1024, hashCount: 7, estimatedCount: 1 }
console.log(isDeepStrictEqual(one.toBytes(), other.toBytes())); // → false
