# Runs the gate for main and for pull requests. Each night, and on request, both halves of `.ci/run full` run instead,
# and the dependencies are audited.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  ci:
    name: ${{ matrix.part || 'gate' }}
    strategy:
      fail-fast: false
      matrix:
        part: >-
          ${{ fromJSON((github.event_name == 'push' || github.event_name == 'pull_request')
            && '[""]' || '["tests", "check"]') }}
    runs-on: ubuntu-latest
    timeout-minutes: 210
    # .ci/run installs Debian's packages as root.
    # The init process reaps the servers that tests kill.
    container:
      image: node:26-bookworm
      options: --init
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrade tests take an earlier release from the history.
          fetch-depth: 0
          persist-credentials: false
      - name: Let Git read the checkout, which another user owns
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Install the JDK that compiled the embedded classes
        uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - name: Install Python, for the tests of the Python adapters
        if: matrix.part == 'tests'
        # The builds of setup-python need a newer glibc than the container has. Those of uv do not.
        run: |
          apt-get update -qq && apt-get install -y -qq python3-venv
          python3 -m venv /opt/uv && /opt/uv/bin/pip install --quiet uv
          /opt/uv/bin/uv python install
          dirname "$(/opt/uv/bin/uv python find)" >> "$GITHUB_PATH"
      - name: Install Rust, for the tests of raft-rs
        if: matrix.part == 'tests'
        uses: dtolnay/rust-toolchain@stable
      - name: Install Go, for the tests of the Go adapters
        if: matrix.part == 'tests'
        uses: actions/setup-go@v7
        with:
          go-version-file: examples/adapters/etcd/go.mod
          cache: false
      - run: .ci/run ${{ matrix.part }}

  audit:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 10
    container:
      image: node:26-bookworm
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Look for known vulnerabilities in the locked dependencies
        run: npm audit --package-lock-only
