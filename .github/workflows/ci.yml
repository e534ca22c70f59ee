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
      # the kubelets need the machine's root cgroup, the disks its /dev, and containerd a folder that is no overlay
      options: --privileged --cgroupns=host
      volumes: ["/dev:/dev", /var/tmp]
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git make gcc libc6-dev python3 fdisk xz-utils bzip2
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version-file: .node-version
      # for Kubernetes, Python 3.9 and the checkers
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run
