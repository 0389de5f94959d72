import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CommandRunner, handlersOf } from '@dsys/core/service/internal';
import { describe, expect, onTestFinished, test } from 'vitest';
import { AddedFields } from '../../src/service/added-fields.ts';
import { openPathsFile } from '../../src/service/tcp/paths-file.ts';

test('a field that the first checkpoint lacks is reported until it exists, and a later deletion is not', async () => {
  const runner = new CommandRunner(handlersOf({ state: { count: 0, next: 1 }, commands: {} }), 100);
  const logged: string[] = [];
  const fields = new AddedFields(runner, 'n1', (_, message) => logged.push(message));
  async function restore(state: unknown): Promise<void> {
    runner.state = await state;
  }
  const machine = fields.observe({ restore } as never);
  expect(fields.warnings()).toEqual([]);
  expect(fields.isChecked).toBe(false);
  await machine.restore({ count: 5 } as never);
  expect(fields.isChecked).toBe(true);
  expect(fields.warnings()).toEqual([{ code: 'field-missing', detail: logged[0] }]);
  await machine.restore({ next: 2 } as never);
  expect([fields.warnings(), logged]).toEqual([[], [expect.stringContaining('`state.next ??= 1;`')]]);
});

describe('a member with a directory', () => {
  function directory() {
    const { path: dir, remove } = mkdtempDisposableSync(join(tmpdir(), 'dsys-paths-'));
    onTestFinished(remove);

    /** Returns the codes of the warnings. */
    async function start(state: object, checkpoint: object, { isTransferred = false, commands = {} } = {}) {
      const runner = new CommandRunner(handlersOf({ state, commands }), 100);
      const fields = new AddedFields(runner, 'n1', () => {}, await openPathsFile(dir));
      if (isTransferred) await fields.accept();
      await fields.observe({ restore: async () => void (runner.state = checkpoint) } as never).restore(null as never);
      await fields.accept();
      return fields.warnings().map(({ code }) => code);
    }
    return { dir, start };
  }

  const OLD = { count: 0 };
  const NEW = { count: 0, next: 1 };

  test.each([
    ['a new field', NEW, OLD],
    ['a new field that is already NaN', NEW, { count: 0, next: Number.NaN }],
    ['another class', { count: new Map() }, OLD],
  ])('refuses %s at every start, and still starts with the old code', async (_, state, checkpoint) => {
    const { start } = directory();
    await start(OLD, OLD);
    for (let i = 0; i < 2; i++) await expect(start(state, checkpoint)).rejects.toMatchObject({ code: 'field-missing' });
    expect(await start(OLD, checkpoint)).toEqual([]);
  });

  test('refuses a renamed field that a command names, and starts with a regenerated key', async () => {
    const { start } = directory();
    await start(OLD, OLD);
    const commands = { add: (state: { total: number }) => state.total++ };
    await expect(start({ total: 0 }, OLD, { commands })).rejects.toThrow('lacks state.total');
    expect(await start({ hostname: 0 }, OLD)).toEqual(['field-missing']);
  });

  test('starts with a new field that the checkpoint has, and again after a command has deleted it', async () => {
    const { start } = directory();
    await start(OLD, OLD);
    expect([await start(NEW, NEW), await start(NEW, OLD)]).toEqual([[], ['field-missing']]);
  });

  test('does not refuse a state that it fetches after its start', async () => {
    const { start } = directory();
    await start(OLD, OLD);
    expect(await start(NEW, OLD, { isTransferred: true })).toEqual(['field-missing']);
  });

  test.each([null, '{"version":1,"pa', '{"version":1}', '{"version":2,"paths":[]}'])(
    'only warns if the file of paths is %s',
    async (text) => {
      const { dir, start } = directory();
      if (text !== null) writeFileSync(join(dir, 'state-paths.json'), text);
      expect([await start(NEW, OLD), await start(NEW, OLD)]).toEqual([['field-missing'], ['field-missing']]);
    },
  );

  test('starts if it cannot write its paths, and is not held to those of earlier code', async () => {
    const { dir, start } = directory();
    await start(OLD, OLD);
    mkdirSync(join(dir, 'state-paths.json.new'));
    expect([await start(NEW, NEW), await start(NEW, OLD)]).toEqual([[], ['field-missing']]);
  });
});
