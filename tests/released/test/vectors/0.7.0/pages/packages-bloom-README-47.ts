import { RotatingBloomFilter } from '@dsys/bloom';

const minute = Math.floor(Date.now() / 60_000);
const recent = RotatingBloomFilter.forItems({ expected: 10_000, falsePositiveRate: 0.001, generations: 3 });
recent.followClock(minute);
recent.add('event:1');

const restored = RotatingBloomFilter.fromBytes(recent.toBytes());
restored.followClock(minute + 2);
console.log(restored.has('event:1')); // → true
restored.followClock(minute + 3);
console.log(restored.has('event:1')); // → false
