name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  # A run on main may be publishing.
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  everything:
    runs-on: ubuntu-24.04
    timeout-minutes: 202
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      - name: Tests, checks and a bounded long run
        # As root: a test of full disks mounts a small one.
        run: sudo env "PATH=$PATH" .ci/run

  # The commands that a new user types. Tests that need Linux are skipped, with their reason.
  other-systems:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          path: the clone
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - run: mkdir "my project"
      - run: node "../the clone/scripts/add.mjs" hashring
        working-directory: my project
      - run: node -p "require('@dsys/hashring').Ring.of(['a', 'b']).owner('key')"
        working-directory: my project
      - run: npm test
        working-directory: the clone

  # Collects changesets in one pull request, and publishes when that is merged; see docs/releasing.md.
  # npm trusts this job by the names of this file and of its environment, which scripts/release/registry.ts repeats.
  release:
    if: github.event_name == 'push' && !github.event.repository.fork
    needs: everything
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: npm
    permissions:
      contents: write # tags, and the branch of the pull request
      pull-requests: write
      id-token: write # trusted publishing
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - name: Install the workspace, and check the manifests and changesets
        run: npm run check -- conventions
      - uses: changesets/action@8e7ff653316c02f4d48119ea3c54515d9625d65a # v2.2.0
        with:
          version-script: npx --no changeset version
          publish-script: npm run release -- --yes
          commit-message: Release packages
          pr-title: Release packages

  # https://docs.github.com/en/pages/getting-started-with-github-pages/using-custom-workflows-with-github-pages
  site:
    if: github.event_name == 'push' && !github.event.repository.fork
    needs: everything
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    permissions:
      contents: read
      pages: write
      id-token: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - uses: actions/configure-pages@45bfe0192ca1faeb007ade9deae92b16b8254a0d # v6.0.0
        id: pages
      - run: npm run site -- --base "$BASE_PATH/"
        env:
          # Such as "/dsys", or empty on a custom domain.
          BASE_PATH: ${{ steps.pages.outputs.base_path }}
      - uses: actions/upload-pages-artifact@fc324d3547104276b827a68afc52ff2a11cc49c9 # v5.0.0
        with:
          path: apps/docs/.vitepress/dist
      - uses: actions/deploy-pages@cd2ce8fcbc39b97be8ca5fce6e763baed58fa128 # v5.0.0
        id: deploy
