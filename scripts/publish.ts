/**
 * `npm run release` publishes every built package whose version is not in the registry yet, from a workstation or from
 * the release job. `tests/packed/test/release.long.ts` rehearses it.
 *
 * A package is uploaded only after its dependencies, and the first refusal ends the run. The next run continues with the
 * rest, even if npm is still scanning the earlier uploads and does not list them yet.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { inParallel, output, ROOT } from './check/program.ts';
import { type Member, memberNamed, published, readMembers, withDependencies } from './check/workspace.ts';
import { packEdited } from './pack.ts';
import { requireReleaseCommit, requireRepository } from './release/checkout.ts';
import { withNpmInstall } from './release/install-text.ts';
import { Registry } from './release/registry.ts';
import { linkedToRepository } from './release/repository-links.ts';
import { readSettings } from './release/settings.ts';

const USAGE = `Usage: npm run release [-- OPTION …]

Publishes the packages whose versions are not in the registry yet. See docs/releasing.md.

  --dry-run          Run the checks and show the plan, but change nothing.
  --yes              Do not ask for confirmation.
  --trust [NAME …]   Instead of publishing, let the release job publish these packages, or all, without a token.
                     The job must then publish within 48 hours, so run this just before you merge a release.`;

/** The pause between requests that npm recommends (https://docs.npmjs.com/cli/v11/commands/npm-trust#bulk-usage). */
const TRUST_PAUSE_MS = 2000;

const SCAN_NOTICE =
  'npm lists a new version only after a malware scan, which usually takes 5 minutes, and sometimes 15 or more.';

/** Described in https://github.com/npm/documentation/pull/2041. */
const EXPIRY_NOTICE = 'npm lets a new trusted publisher expire unless it publishes within 48 hours.';

interface Run {
  readonly registry: Registry;
  readonly repository: string;
  /** The user who is logged in. The release job has none, because npm gets a token for each package as it publishes. */
  readonly user: string | undefined;
  readonly isDryRun: boolean;
  readonly isConfirmed: boolean;
}

const nameOf = ({ manifest }: Member): string => manifest.name;
const idOf = ({ manifest }: Member): string => `${manifest.name}@${manifest.version}`;

try {
  await main();
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 1;
}

async function main(): Promise<void> {
  const flag = { type: 'boolean', default: false } as const;
  const options = { 'dry-run': flag, yes: flag, trust: flag, help: flag };
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  if (values.help) return console.log(USAGE);
  if (positionals.length > 0 && !values.trust) throw new Error(`All packages are released together.\n\n${USAGE}`);

  const repository = requireRepository(ROOT, process.env['GITHUB_REPOSITORY']);
  if (!values.trust) await requireReleaseCommit(ROOT);
  const registry = await Registry.configured();
  const user = process.env['ACTIONS_ID_TOKEN_REQUEST_URL'] ? undefined : await registry.authorizedUser();

  // Without the `--`, npm takes `--dry-run` for its own option, and passes it in the environment.
  const isDryRun = values['dry-run'] || process.env['npm_config_dry_run'] === 'true';
  const run = { registry, repository, user, isDryRun, isConfirmed: values.yes };

  const all = published(readMembers(ROOT));
  if (values.trust) {
    await trust(run, positionals.length > 0 ? positionals.map((name) => memberNamed(name, all)) : all);
  } else {
    await release(run, withDependencies(all, all));
  }
}

async function release(run: Run, members: readonly Member[]): Promise<void> {
  const versions = await inParallel(4, members, (member) => run.registry.versionsOf(nameOf(member)));
  const missing = members.filter(({ manifest }, i) => !versions[i]!.includes(manifest.version!));
  const created = members.filter((_, i) => versions[i]!.length === 0).map(nameOf);
  if (run.user === undefined && created.length > 0) {
    throw new Error(
      `Trusted publishing cannot create ${created.join(', ')}. Run \`npm run release\` on a workstation.\n` +
        `If you have just done so, wait and run this job again. ${SCAN_NOTICE}`,
    );
  }

  console.log(`• ${members.length - missing.length} of ${members.length} packages are already published.`);
  if (missing.length > 0) {
    if (!(await confirm(run, 'Publish these packages, in this order', missing.map(idOf)))) return;
    await publish(run, missing);
  }

  if (run.isDryRun) return;

  // The release job pushes the tags that this command writes to the file `CHANGESETS_OUTPUT`.
  console.log(await output(ROOT, 'changeset', 'git-tag'));
  if (run.user === undefined) return;

  console.log('• All packages are uploaded. Next steps:\n    git push --follow-tags');
  const isFirstRelease = readSettings(ROOT).installFrom === 'clone';
  if (isFirstRelease) console.log('    npm pkg set config.installFrom=npm && npm run fix');
  if (!isFirstRelease && created.length === 0) return;

  console.log(`• ${EXPIRY_NOTICE}\n  So run this only just before you merge the pull request of the next release:`);
  console.log(`    ${trustCommand(isFirstRelease ? [] : created)}`);
}

async function publish({ registry, repository, user }: Run, members: readonly Member[]): Promise<void> {
  const scratch = mkdtempSync(join(tmpdir(), 'dsys-publish-'));
  process.on('exit', () => rmSync(scratch, { recursive: true, force: true }));
  console.log('• Packing …');

  const tarballs = await inParallel(2, members, (member) =>
    packEdited(member, scratch, ({ manifest, readme }) =>
      linkedToRepository({ manifest, readme: withNpmInstall(readme) }, member.folder, repository),
    ),
  );

  for (const [i, member] of members.entries()) {
    const upload = registry.publish(tarballs[i]!);
    if (upload === 'already-uploaded') console.log(`• ${idOf(member)} was uploaded earlier, but is not listed yet.`);
    if (upload !== 'refused') continue;

    const lines = [
      `Stopped at ${idOf(member)}, after publishing ${i} of ${members.length} packages. ` +
        'Fix the cause that npm reports above, and run the command again to publish the rest.',
      `If an earlier run uploaded this version, wait first. ${SCAN_NOTICE}`,
    ];
    if (user === undefined) lines.push(missingTrustAdvice(members.slice(i).map(nameOf)));
    throw new Error(lines.join('\n'));
  }

  console.log(`• ${SCAN_NOTICE}\n  Wait until \`npm run release -- --dry-run\` finds all packages.`);
}

async function trust(run: Run, members: readonly Member[]): Promise<void> {
  const names = members.map(nameOf);
  if (!(await confirm(run, "Let the repository's release job publish these packages", names))) return;

  console.log('• When npm asks for your second factor, choose the option that skips it for the next 5 minutes.');
  for (const [i, name] of names.entries()) {
    if (i > 0) await sleep(TRUST_PAUSE_MS);
    if (run.registry.trust(name, run.repository)) continue;
    throw new Error(
      `Stopped at ${name}. This step needs npm 11.15 or later, two-factor authentication, and a published package. ` +
        `If npm reports a conflict, \`npm trust list ${name}\` shows the existing trusted publisher. ` +
        `To continue, run:\n    ${trustCommand(names.slice(i))}`,
    );
  }

  console.log(`• Merge the release's pull request now, or run its failed job again. ${EXPIRY_NOTICE}`);
}

function trustCommand(names: readonly string[]): string {
  return ['npm run release -- --trust', ...names].join(' ');
}

/** npm logs a refused token exchange only at the level `verbose`, and then reports a missing login. */
function missingTrustAdvice(names: readonly string[]): string {
  return [
    `ENEEDAUTH means that npm does not trust this job. ${EXPIRY_NOTICE}`,
    'On a workstation, revoke any expired one, and create it again. Then run this job again.',
    '    npm trust list NAME',
    '    npm trust revoke NAME --id ID',
    `    ${trustCommand(names)}`,
  ].join('\n');
}

/** Shows the plan, and returns false in a dry run. Throws if the user declines. */
async function confirm(run: Run, action: string, items: readonly string[]): Promise<boolean> {
  console.log(`• Registry: ${run.registry.url}\n• User: ${run.user ?? 'trusted publisher'}`);
  console.log(`• Repository: https://github.com/${run.repository}\n• ${action}:`);
  for (const item of items) console.log(`    ${item}`);

  if (run.isDryRun) {
    console.log('• This is a dry run, so nothing was changed.');
    return false;
  }

  if (run.isConfirmed) return true;
  if (!process.stdin.isTTY) throw new Error('Nothing was changed. Without a terminal, confirm the plan with --yes.');

  const terminal = createInterface({ input: process.stdin, output: process.stdout });
  const answer = await terminal.question('Continue? [y/N] ').finally(() => terminal.close());
  if (!/^y(?:es)?$/i.test(answer.trim())) throw new Error('Nothing was changed.');
  return true;
}
