# Merged changesets gather in one pull request; merging that publishes, each tarball with a statement of where and from
# what it was built.
name: Release

on:
  push:
    branches: [main]

concurrency: release

jobs:
  release:
    if: github.repository == 'dsys/dsys'
    runs-on: ubuntu-latest
    timeout-minutes: 131
    permissions:
      contents: write # tags, and the branch of the pull request
      pull-requests: write
      id-token: write # provenance
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - uses: mamba-org/setup-micromamba@v3
      - name: Nothing is published that has not passed
        run: sudo env "PATH=$PATH" .ci/run && sudo chown -R "$USER" .
      - name: The pnpm that has built everything publishes it
        run: ls -d "$PWD"/.tools/pnpm-*/node_modules/.bin >> "$GITHUB_PATH"
      # Version 2 of the action wants version 3 of Changesets.
      - uses: changesets/action@v1
        with:
          version: npx changeset version
          publish: npx tsx scripts/publish.ts
          commit: Release packages
          title: Release packages
        env:
          GITHUB_TOKEN: ${{ secrets.GITHUB_TOKEN }}
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
