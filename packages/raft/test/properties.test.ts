/** The protocol conformance tests. `properties.more.long.ts` runs them with other options. */
import { changing, subject, testConformance } from './conformance.js';

testConformance({
  'three nodes': subject(),
  'three nodes whose members change': changing(),
});
