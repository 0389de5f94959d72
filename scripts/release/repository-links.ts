/** Links a packed package to the site and the repository, because its tarball lacks the files that its README names. */
import { posix } from 'node:path';
import type { PackageFiles } from '../pack.ts';
import { CHANGELOG_PAGE, demoPageOf, fixedPageOf, pageUrl } from './site-pages.ts';

/** Matches code, which stays unchanged, or the text and the target of a relative link. */
const CODE_OR_LINK = /^```[\s\S]*?^```|`[^`\n]*`|\[((?:`[^`\n]*`|[^[\]`])*)\]\((?![a-z]+:|#)([^)\s]+)\)/gm;

/**
 * Makes the README's links absolute, and adds the site's main pages below its title and the addresses to the manifest. If
 * the repository has no address yet, each link becomes its text and the path of its target.
 */
export function linkedToRepository(files: PackageFiles, folder: string, repository: string | undefined): PackageFiles {
  const readme = files.readme.replace(CODE_OR_LINK, (code, text: string, target?: string) => {
    if (target === undefined) return code;
    const path = posix.join(folder, target);
    return repository === undefined ? `${text} (\`${path}\`)` : `[${text}](${urlOf(repository, path)})`;
  });
  if (repository === undefined) return { ...files, readme };

  const homepage = pageUrl(repository, fixedPageOf(folder)!);
  const links = [
    `[API reference](${homepage})`,
    `[Demo](${pageUrl(repository, demoPageOf(files.manifest.name))})`,
    `[Changelog](${pageUrl(repository, CHANGELOG_PAGE)})`,
  ];
  const fields = {
    repository: { type: 'git', url: `git+https://github.com/${repository}.git`, directory: folder },
    homepage,
    bugs: { url: `https://github.com/${repository}/issues` },
  };
  return { manifest: { ...files.manifest, ...fields }, readme: readme.replace(/^# .*/, `$&\n\n${links.join(' · ')}`) };
}

/** Returns the address of a file's page on the site, or else that of the file on GitHub. A fragment is kept. */
function urlOf(repository: string, target: string): string {
  return target.replace(/^[^#]*/, (path) => {
    const page = fixedPageOf(path);
    return page === undefined ? `https://github.com/${repository}/blob/main/${path}` : pageUrl(repository, page);
  });
}
