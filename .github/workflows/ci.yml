name: ci
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
permissions:
  contents: read
jobs:
  all:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # the end-to-end tests build a Kubernetes of network namespaces and loop devices: root, on Debian
    container:
      image: debian:bookworm
      options: --privileged
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git make gcc libc6-dev python3 fdisk xz-utils
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version-file: .node-version
      - uses: actions/setup-go@v5
        with:
          go-version: stable
          cache: false
      # Debian 12 has no ruff; .ci/run installs the other checkers
      - uses: astral-sh/ruff-action@v3
        with:
          args: --version
      - run: GOBIN=/usr/local/bin go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run
