import { protocolCases } from '@dsys/core/testing';
import { test } from 'vitest';
import { subject } from './properties.js';

for (const { name, run } of protocolCases(subject, { seeds: 5 })) test(name, { timeout: 600_000 }, run);
