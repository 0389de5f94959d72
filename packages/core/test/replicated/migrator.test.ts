import { expect, test } from 'vitest';
import { CommandRunner } from '../../src/replicated/command-runner.ts';
import { handlersOf } from '../../src/replicated/definition.ts';
import { EMPTY_REGISTRY } from '../../src/replicated/registry.ts';
import { releasesAt } from '../../src/replicated/releases/activation.ts';

test("a shard's vote from format level 5 still matches a migration that is repeated at level 6", async () => {
  const previous = { state: {}, commands: {} };
  const migrate = () => Array(500).fill(0);
  const runner = new CommandRunner(handlersOf({ ...previous, state: [], stateVersion: 2, previous, migrate }), 100);
  const attempt = { number: 1, now: 0, round: 'r', vote: null, target: { stateVersion: 2, commands: [] } };
  const registryAt = (formatLevel: number) => ({
    ...EMPTY_REGISTRY,
    formatLevel,
    releases: releasesAt({ stateVersion: 1, commands: [] }),
    migrations: { ...EMPTY_REGISTRY.migrations, attempt },
  });
  const vote = await runner.migrator.dryRun(registryAt(5));
  runner.migrator.discard();
  expect(await runner.migrator.activate(registryAt(6), vote, 9)).toEqual({ state: migrate(), divergence: null });
});
