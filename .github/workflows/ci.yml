# Runs both parts of .ci/run side by side, for main and for pull requests, without caches.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  ci:
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        part: [tests, check]
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # .ci/run installs Debian's packages as root. Debian 12 has JDK 17, which compiled the embedded classes.
    # The init process reaps the servers that tests kill.
    container:
      image: node:24-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v5
        with:
          # The upgrade tests take an earlier release from the history.
          fetch-depth: 0
          persist-credentials: false
      - name: Let Git read the checkout, which another user owns
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Install Rust, for the tests of raft-rs
        if: matrix.part == 'tests'
        uses: dtolnay/rust-toolchain@stable
      - name: Install Go, to build actionlint
        if: matrix.part == 'tests'
        uses: actions/setup-go@v6
        with:
          go-version-file: examples/adapters/etcd/go.mod
          cache: false
      - name: Install actionlint, for the test of this file
        if: matrix.part == 'tests'
        run: GOBIN=/usr/local/bin go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
      - run: .ci/run ${{ matrix.part }}
