# Runs the parts of .ci/run as parallel jobs. Together they are what .ci/run does without an argument.
name: ci
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
permissions:
  contents: read
jobs:
  part:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        part: [test, mutants, crash, e2e 1/4, e2e 2/4, e2e 3/4, e2e 4/4]
    # the end-to-end tests build a Kubernetes of network namespaces and loop devices: root, on Debian
    container:
      image: debian:bookworm
      # the kubelets need the machine's root cgroup, the disks its /dev, the network its modules, and containerd a folder that is no overlay
      options: --privileged --cgroupns=host
      volumes: ["/dev:/dev", "/lib/modules:/lib/modules:ro", /var/tmp]
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git make gcc libatomic1 libc6-dev python3 fdisk kmod xz-utils bzip2
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          # a test builds the image of the last release, and the mutants of the latest changes run first
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .node-version
      # for Kubernetes, Python 3.9 and the checkers
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run ${{ matrix.part }}
