import { test } from 'vitest';
import { transportCases } from '../../src/testing/index.ts';
import { WEBSOCKET, websocketHarness } from './harness.ts';

const underTest = { capabilities: WEBSOCKET, makeHarness: websocketHarness, able: websocketHarness() };

for (const { name, skipped, run } of transportCases(underTest)) if (skipped === null) test(name, run);
