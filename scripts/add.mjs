#!/usr/bin/env node
/**
 * Installs packages from this clone into the project in the current folder, under their `@dsys/…` names. It writes
 * their tarballs to `vendor/dsys/`, and passes those to the project's own package manager.
 *
 * It imports nothing that has to be installed first.
 */
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { spawnSync } from './spawn.mjs';

const VENDOR = 'vendor/dsys';
const LOCKFILES = { npm: 'package-lock.json', pnpm: 'pnpm-lock.yaml', yarn: 'yarn.lock' };
const USAGE = `Usage: node /path/to/dsys/scripts/add.mjs [--use npm|pnpm|yarn] @dsys/NAME …

Run it in your project's folder. It builds the packages and their @dsys dependencies, saves them
in ${VENDOR}/ and installs them. Packages that it added earlier are updated too.

  --use   Package manager. Default: the one that package.json or a lockfile names, or npm.`;

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const project = process.cwd();

const { values, positionals } = readArguments();
if (values.help) {
  console.log(USAGE);
  process.exit(0);
}
if (`${project}${sep}`.startsWith(`${root}${sep}`))
  fail(`${project} is inside the clone. Run this command in your own project's folder.`);
const manager = values.use ?? detectManager(project);
if (!Object.hasOwn(LOCKFILES, manager)) fail(`"${manager}" is not supported. Pass --use npm, pnpm or yarn.`);
const names = [...new Set([...positionals.map(packageName), ...addedEarlier()])];
if (names.length === 0) fail(`Name at least one package.\n\n${USAGE}`);
install(pack(names));

function readArguments() {
  try {
    return parseArgs({ allowPositionals: true, options: { use: { type: 'string' }, help: { type: 'boolean' } } });
  } catch (error) {
    return fail(`${error.message}\n\n${USAGE}`);
  }
}

/** Returns the full name for `raft` or `@dsys/raft`. */
function packageName(argument) {
  const known = ['packages', 'apps']
    .flatMap((parent) => readdirSync(join(root, parent)).map((name) => manifestIn(join(root, parent, name))))
    .filter((manifest) => manifest.name !== undefined && !manifest.private)
    .map((manifest) => manifest.name);
  const name = known.find((each) => each === argument || each === `@dsys/${argument}`);
  return name ?? fail(`There is no package "${argument}". Choose from ${known.sort().join(', ')}.`);
}

/** Packages from different commits may be incompatible, so each run replaces all of them. */
function addedEarlier() {
  const { dependencies, devDependencies } = manifestIn(project);
  const all = Object.entries({ ...dependencies, ...devDependencies });
  return all.filter(([, range]) => range.includes(`${VENDOR}/`)).map(([name]) => packageName(name));
}

/** Searches upward, because a workspace keeps its lockfile in its root. */
function detectManager(folder) {
  const declared = manifestIn(folder).packageManager?.split('@')[0];
  const locked = Object.keys(LOCKFILES).find((name) => existsSync(join(folder, LOCKFILES[name])));
  return declared ?? locked ?? (dirname(folder) === folder ? 'npm' : detectManager(dirname(folder)));
}

/** Writes the tarballs to the vendor folder, and returns their file names. */
function pack(names) {
  const folder = mkdtempSync(join(tmpdir(), 'dsys-add-'));
  process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
  const args = [join(root, 'scripts', 'run.mjs'), 'tarballs', folder, ...names];
  if (spawnSync(process.execPath, args, { stdio: 'inherit' }).status !== 0)
    fail('The packages could not be built; see above. Your project is unchanged.', 1);
  cpSync(folder, join(project, VENDOR), { recursive: true });
  // Many projects ignore `*.tgz`, but a fresh checkout needs these files to install.
  writeFileSync(join(project, VENDOR, '.gitignore'), '!*.tgz\n');
  return readdirSync(folder);
}

function install(tarballs) {
  // Without a manifest here, the package manager would install into a parent folder.
  if (!existsSync('package.json')) writeFileSync('package.json', '{\n  "private": true,\n  "type": "module"\n}\n');
  const nameOf = (file) => file.replace(/^dsys-(.+)-[0-9a-f]+\.tgz$/, '@dsys/$1');
  const args = ['add', ...tarballs.map((file) => `${nameOf(file)}@file:./${VENDOR}/${file}`)];
  console.log(`• ${manager} ${args.join(' ')}`);
  const { status, error } = spawnSync(manager, args, { stdio: 'inherit' });
  if (error) fail(`${manager} could not be started (${error.code}). Install it, or choose another with --use.`, 1);
  if (status !== 0) fail(`${manager} could not install the tarballs in ${VENDOR}/; see above.`, 1);
  const current = new Set(tarballs.map(nameOf));
  for (const file of readdirSync(VENDOR))
    if (current.has(nameOf(file)) && !tarballs.includes(file)) rmSync(join(VENDOR, file));
  console.log(`• Installed ${[...current].join(', ')}. Commit ${VENDOR}/ with your project.`);
}

function manifestIn(folder) {
  const path = join(folder, 'package.json');
  try {
    return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8').replace(/^\uFEFF/, '')) : {};
  } catch (error) {
    return fail(`${path} could not be read: ${error.message}`);
  }
}

function fail(message, status = 2) {
  console.error(message);
  process.exit(status);
}
