/** The quick protocol conformance tests. `properties.long.ts` runs all of them, with more seeds. */
import { protocolCases } from '@dsys/core/testing';
import { expect, test } from 'vitest';
import { subject } from './properties.ts';

const QUICK = /the core never throws|recover builds equal cores|a compacted log recovers|options are plain/;

const quick = protocolCases(subject, { seeds: 1 }).filter(({ name }) => QUICK.test(name));
for (const { name, run } of quick) test(name, run);

test('four conformance tests are selected', () => expect(quick).toHaveLength(4));
