name: pull request

on:
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    name: make ${{ matrix.target }}
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        target: [lint, lint-modules, lint-workflows, test, test-slow, test-oracle, test-race]
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
          cache-dependency-path: |
            go.sum
            lab/go.sum
      # The race detector needs a C compiler. The SSH tests start sshd in a user namespace
      # with a mount of its own, which Ubuntu denies to ordinary users by default.
      - name: Prepare the runner for the race tests
        if: matrix.target == 'test-race'
        run: |
          sudo apt-get update -q
          sudo apt-get install -y -q --no-install-recommends gcc libc6-dev openssh-client openssh-server
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: make ${{ matrix.target }}
