/** The protocol conformance tests. `properties.extended.ts` runs them with other options. */
import { testConformance } from '@dsys/scenario-kit/conformance';
import { changing, subject } from './conformance.ts';

testConformance({
  'three nodes': subject(),
  'three nodes whose members change': changing(),
});
