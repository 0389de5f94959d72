name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  everything:
    runs-on: ubuntu-latest
    timeout-minutes: 131
    strategy:
      fail-fast: false
      matrix:
        node: [20, 22, 24, 26]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ matrix.node }}
      - uses: mamba-org/setup-micromamba@v3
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
        os: [macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v7
        with:
          path: the clone
      - uses: actions/setup-node@v7
        with:
          node-version: 22
      - run: mkdir "my project"
      - run: node "../the clone/scripts/add.mjs" hashring
        working-directory: my project
      - run: node -p "require('@dsys/hashring').Ring.of(['a', 'b']).owner('key')"
        working-directory: my project
      - run: npm test
        working-directory: the clone
