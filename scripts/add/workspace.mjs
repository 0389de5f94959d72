/**
 * Finds the npm, pnpm, Yarn or Bun workspace (monorepo) that a user's project belongs to.
 * `docs/decisions/0095-other-systems-and-workspaces.md` has the reasons for one vendor folder per workspace.
 */
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { spawnSync } from '../spawn.mjs';
import { manifestIn } from './manifest.mjs';

/** Returns a folder and its parents, nearest first. */
export function ancestors(folder) {
  return dirname(folder) === folder ? [folder] : [folder, ...ancestors(dirname(folder))];
}

/** Returns the workspace's root and all its projects, including the root. A project in no workspace is its own root. */
export function workspaceOf(project, manager) {
  for (const root of ancestors(project)) {
    const members = manager === 'pnpm' ? pnpmMembers(root) : declaredMembers(root);
    const projects = [...new Set([root, ...members])];
    if (members.length > 0 && projects.includes(project)) return { root, projects };
  }
  return { root: project, projects: [project] };
}

/** pnpm lists the members itself, because Node.js cannot parse YAML. */
function pnpmMembers(root) {
  if (!existsSync(join(root, 'pnpm-workspace.yaml'))) return [];
  const args = ['list', '--recursive', '--depth=-1', '--parseable'];
  const { status, stdout, stderr, error } = spawnSync('pnpm', args, { cwd: root, encoding: 'utf8' });
  if (status !== 0) {
    throw new Error(`pnpm could not list the workspace in ${root}: ${error?.message ?? stdout + stderr}`);
  }
  return stdout
    .split(/\r?\n/)
    .filter(existsSync)
    .map((folder) => realpathSync.native(folder));
}

/** Expands the globs in the `workspaces` field, which npm, Yarn and Bun use. */
function declaredMembers(root) {
  const { workspaces = [] } = manifestIn(root);
  const members = new Set();
  for (const pattern of Array.isArray(workspaces) ? workspaces : (workspaces.packages ?? [])) {
    const glob = posix.join(pattern.replace(/^!/, '').replaceAll('\\', '/'), 'package.json');
    const depth = glob.includes('**') ? Infinity : glob.split('/').length - 1;
    for (const path of subfolders(root, '.', depth)) {
      if (!posix.matchesGlob(`${path}/package.json`, glob)) continue;
      if (pattern.startsWith('!')) {
        members.delete(path);
      } else {
        members.add(path);
      }
    }
  }
  return [...members].map((path) => join(root, path)).filter((folder) => existsSync(join(folder, 'package.json')));
}

function subfolders(root, parent, depth) {
  if (depth === 0) return [];

  try {
    return readdirSync(join(root, parent), { withFileTypes: true })
      .filter((entry) => entry.isDirectory() && entry.name !== 'node_modules' && entry.name !== '.git')
      .map(({ name }) => posix.join(parent, name))
      .flatMap((path) => [path, ...subfolders(root, path, depth - 1)]);
  } catch (error) {
    // A folder of another user, such as a container's volume, holds no member.
    if (error.code === 'EACCES' || error.code === 'EPERM') return [];
    throw error;
  }
}
