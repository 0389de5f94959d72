/** The laws that every protocol keeps, on Raft; with other options in `properties.more.long.ts`. */
import { changing, subject, testLaws } from './conformance.js';

testLaws({
  'three nodes': subject(),
  'three nodes whose members change': changing(),
});
