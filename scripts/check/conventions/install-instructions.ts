/** Checks that all pages give the installation command that `config.installFrom` in the root manifest selects. */
import { INSTALL_COMMANDS, isPage, withNpmInstall, withoutAlternatives } from '../../release/install-text.ts';
import { readSettings } from '../../release/settings.ts';
import type { Finding } from '../check.ts';
import { published, type Repository } from '../workspace.ts';

const ANY_COMMAND = /\bnode \S*add\.mjs|\b(?:npm|pnpm|yarn) (?:install|i|add)\b[^`\n]* (?:@dsys\/|git\+)/;

export function oneInstallCommand(repository: Repository): Finding[] {
  const { installFrom } = readSettings(repository.root);
  const expected = INSTALL_COMMANDS[installFrom];
  const findings: Finding[] = [];
  const pages = repository.files.filter(isPage);
  for (const file of pages) {
    const page = withoutAlternatives(repository.text(file));
    for (const [index, line] of page.split('\n').entries()) {
      const at = `${file}:${index + 1}`;
      if (ANY_COMMAND.test(line) && !line.includes(expected)) {
        const todo = `write \`${expected} @dsys/NAME\`${installFrom === 'npm' ? ', or run `npm run fix`' : ''}`;
        findings.push({ at, what: 'gives a different install command', todo });
      }
      if (/\bnpx dsys\b/.test(line)) {
        findings.push({ at, what: 'would download an unrelated package named dsys', todo: 'write `npx --no -- dsys`' });
      }
      // npx takes the word after `--no` for its value, and so leaves later flags to npm (bin/npx-cli.js in
      // https://github.com/npm/cli).
      if (/\bnpx --no dsys\b/.test(line)) {
        findings.push({ at, what: 'would pass the flags of dsys to npm', todo: 'write `npx --no -- dsys`' });
      }
    }

    if (/\bnot\s+on\s+npm\b/.test(installFrom === 'npm' ? page : withNpmInstall(page))) {
      const todo = 'say it in a paragraph that starts with "The packages are not on npm yet", and run `npm run fix`';
      findings.push({ at: file, what: 'would say that published packages are not on npm', todo });
    }
  }

  for (const { folder, manifest } of published(repository.members)) {
    const at = `${folder}/README.md`;
    const command = `${expected} ${manifest.name}`;
    if (pages.includes(at) && !repository.text(at).includes(command)) {
      findings.push({ at, what: 'has no install command', todo: `add an Install section with \`${command}\`` });
    }
  }

  return findings;
}
