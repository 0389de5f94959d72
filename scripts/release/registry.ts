/**
 * The requests of a release. All go through the `npm` command, so that its configuration, its two-factor prompts and its
 * support for trusted publishing apply.
 */
import { SCOPE } from '../check/dependencies.ts';
import { output, program, ROOT } from '../check/program.ts';
import { spawnSync } from '../spawn.mjs';

const ORGANIZATION = SCOPE.slice(1, -1);

/**
 * npm's answer to a second upload of a version that it does not list yet. The delay is documented
 * (https://github.blog/changelog/2026-07-28-npm-publish-time-malware-scanning-and-dual-use-metadata), but this answer is
 * known only from reports (https://github.com/npm/cli/issues/9889).
 */
const ALREADY_UPLOADED = /Cannot publish over previously staged version/i;

type Upload = 'accepted' | 'already-uploaded' | 'refused';

/** A refusal by the registry, with npm's error code, such as `E404`. */
type Answer<T> = { readonly value: T; readonly code?: undefined } | { readonly code: string };

export class Registry {
  readonly url: string;

  private constructor(url: string) {
    this.url = url;
  }

  /** Returns the registry that npm is configured to use for our scope. */
  static async configured(): Promise<Registry> {
    const get = async (key: string): Promise<string> => (await output(ROOT, 'npm', 'config', 'get', key)).trim();
    const scoped = await get(`@${ORGANIZATION}:registry`);
    return new Registry(scoped === 'undefined' ? await get('registry') : scoped);
  }

  /** Returns the name of the user who is logged in. Throws if the scope's organization does not include that user. */
  async authorizedUser(): Promise<string> {
    const user = await this.query<string>('whoami');
    if (user.code !== undefined) {
      throw new Error(`You are not logged in (${user.code}). Run \`npm login --registry ${this.url}\`.`);
    }
    if (user.value === ORGANIZATION) return user.value;

    const roles = await this.query<object>('org', 'ls', ORGANIZATION);
    if (roles.code === undefined && Object.hasOwn(roles.value, user.value)) return user.value;

    // Registries such as Verdaccio have no organizations. If npm lacks this one, it refuses the first package.
    if (roles.code === 'E404') {
      console.log(
        `• This registry has no organization "${ORGANIZATION}". If it is npm, create that organization first.`,
      );
      return user.value;
    }

    throw new Error(
      `${user.value} cannot publish under @${ORGANIZATION} (${roles.code ?? 'not a member'}). ` +
        `Ask the owner of the organization "${ORGANIZATION}" to add you.`,
    );
  }

  /** Returns a package's published versions, or an empty list if it does not exist. */
  async versionsOf(name: string): Promise<string[]> {
    const answer = await this.query<string | string[]>('view', name, 'versions');
    if (answer.code === undefined) return [answer.value].flat(2);
    if (answer.code === 'E404') return [];
    throw new Error(`${this.url} refused to list the versions of ${name} (${answer.code}). Check your login.`);
  }

  /**
   * Uploads a tarball. With trusted publishing, npm adds provenance by itself
   * (https://docs.npmjs.com/trusted-publishers#automatic-provenance-generation).
   */
  publish(tarball: string): Upload {
    const { isOk, errors } = this.runInTerminal('publish', tarball, '--access=public', '--loglevel=warn');
    if (!isOk && ALREADY_UPLOADED.test(errors)) return 'already-uploaded';

    process.stderr.write(errors);
    return isOk ? 'accepted' : 'refused';
  }

  /** Lets the release job publish a package that exists (https://docs.npmjs.com/cli/v11/commands/npm-trust). */
  trust(name: string, repository: string): boolean {
    const job = [`--repository=${repository}`, '--file=ci.yml', '--environment=npm'];
    const { isOk, errors } = this.runInTerminal('trust', 'github', name, ...job, '--allow-publish', '--yes');
    process.stderr.write(errors);
    return isOk;
  }

  /** Captures only stderr, because npm asks for a second factor only if stdin and stdout are a terminal. */
  private runInTerminal(...args: string[]): { isOk: boolean; errors: string } {
    const { status, stderr, error } = spawnSync('npm', [...args, `--registry=${this.url}`], {
      cwd: ROOT,
      stdio: ['inherit', 'inherit', 'pipe'],
      encoding: 'utf8',
    });
    if (error) throw error;
    return { isOk: status === 0, errors: stderr };
  }

  /** Throws if the registry cannot be reached, which must not be mistaken for a missing package or login. */
  private async query<T>(...args: string[]): Promise<Answer<T>> {
    const flags = ['--json', '--fetch-retries=1', `--registry=${this.url}`];
    const { status, stdout, stderr } = await program('npm', [...args, ...flags], { cwd: ROOT });
    if (status === 0) return { value: JSON.parse(stdout.trim() || '{}') };
    const code = /"code": "(ENEEDAUTH|E40[134])"/.exec(stdout)?.[1];
    if (code === undefined) throw new Error(`\`npm ${args.join(' ')}\` failed:\n${stderr.trim()}`);
    return { code };
  }
}
