/** The messages of a member whose code lacks a version that its data needs. */
import { expect, test } from 'vitest';
import { handlersOf, manifestsOf } from '../../../src/replicated/definition.ts';
import { checkImplements, missingForEntry } from '../../../src/replicated/releases/versions.ts';
import { rethrowWithResetAdvice } from '../../../src/service/releases/development-data.ts';

const add = () => undefined;
const needing = (stateVersion: number, version: number) => ({
  stateVersion,
  commands: [{ name: 'add', version, signature: 1 }],
});

/** Returns the messages for an active release and for a log entry, as a member with a data directory prints them. */
function messagesFor(definition: object, needed: ReturnType<typeof needing>): string[] {
  const manifests = manifestsOf(handlersOf({ state: {}, commands: { add }, ...definition }));
  const caught = (action: () => unknown) => {
    try {
      action();
    } catch (error) {
      return error;
    }
  };
  const errors = [caught(() => checkImplements(manifests, needed)), missingForEntry(7, manifests, needed)];
  return errors.map((error) => caught(() => rethrowWithResetAdvice(error, 'data')).message);
}

test.each([
  ['a command', needing(1, 2)],
  ['the state', needing(2, 1)],
])('a refused rollback of %s is short, and does not advise deleting data', (_, needed) => {
  for (const message of messagesFor({}, needed)) {
    expect(message).toContain('cannot be rolled back, so start it with the newer code');
    expect(message).not.toContain('directories');
    expect(message.split(' ').length).toBeLessThan(45);
  }
});

test('code that was retired too early gets its own remedy, and the one for development', () => {
  const [state] = messagesFor({ stateVersion: 2 }, needing(1, 1));
  const [, command] = messagesFor({ commands: { add: ['retired', add] } }, needing(1, 1));
  expect(state).toMatch(/needs previous and migrate\. In development/);
  expect(command).toMatch(/Before you retire that code.*In development/);
});
