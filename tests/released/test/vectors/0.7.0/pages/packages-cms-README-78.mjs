import { isDeepStrictEqual } from 'node:util';
import { CountMinSketch } from '@dsys/cms';

const one = CountMinSketch.create({ width: 1000, depth: 5 });
const other = one.clone();
one.add('ada');
console.log(one); // → CountMinSketch { width: 1000, depth: 5, total: 1 }
console.log(isDeepStrictEqual(one.toBytes(), other.toBytes())); // → false
