# Everything that .ci/run has no time for: the longest unit tests, the newest Python, all crash plans, in shards, all mutants, all changes to degraded clusters, all single mistakes, the long end-to-end tests, the kernel, the CSI drivers, Kubernetes 1.30 and 1.37,
# the Dockerfile, and Ceph's official images. It also audits the packages that ship.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  unit:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .node-version
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
      # .ci/run uses Python 3.9, as Ceph's images do today; later images will have a newer one
      - run: micromamba create --quiet --yes --prefix "$PWD/build/newest-python" --override-channels --channel conda-forge python
      - run: PATH="$PWD/build/newest-python/bin:$PATH" make test-all
  crash:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        turn: [0, 1, 2, 3, 4, 5, 6, 7]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .node-version
      - run: make crash ARGS=--coverage SHARE=8 TURN=${{ matrix.turn }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: crash-coverage-${{ matrix.turn }}
          path: build/crash-coverage
  # one artifact, to be unpacked into build/crash-coverage for `make crash ARGS=--changed`
  coverage:
    needs: crash
    runs-on: ubuntu-latest
    steps:
      - uses: actions/upload-artifact/merge@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: crash-coverage
          pattern: crash-coverage-*
          delete-merged: true
  mutants:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .node-version
      - run: make mutants
  properties:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .node-version
      - run: make properties ARGS="--runs 150 --seed 20261123"
  degraded:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .node-version
      - run: make degraded
  mistakes:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .node-version
      - run: make mistakes
  real:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        target: [e2e-all]
        options: [E2E_SHARD=1/6, E2E_SHARD=2/6, E2E_SHARD=3/6, E2E_SHARD=4/6, E2E_SHARD=5/6, E2E_SHARD=6/6]
        ceph: [""]
        include:
          - { target: e2e-group, options: GROUP=csi E2E_SHARD=1/2 }
          - { target: e2e-group, options: GROUP=csi E2E_SHARD=2/2 }
          - { target: e2e-kernel }
          - { target: e2e-kernel, options: KERNEL_NODE_INIT=systemd }
          - { target: chaos }
          - { target: e2e, options: KUBERNETES=1.30 }
          - { target: e2e, options: KUBERNETES=1.37 }
          - { target: e2e, ceph: v19.2.9 }
          - { target: e2e, ceph: v20.2.6 }
          - { target: e2e, ceph: v21.2.2 }
    # the end-to-end tests build a Kubernetes of network namespaces and loop devices: root, on Debian
    container:
      image: debian:bookworm
      # the kubelets need the machine's root cgroup, the disks its /dev, the network its modules, and containerd a folder that is no overlay
      options: --privileged --cgroupns=host
      volumes: ["/dev:/dev", "/lib/modules:/lib/modules:ro", /var/tmp]
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git make gcc libatomic1 libc6-dev python3 fdisk kmod xz-utils bzip2 skopeo rabbitmq-server
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          # a test builds the images of earlier releases
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .node-version
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
      # for Kubernetes 1.37, and for the CRDs of other projects that tests of the charts download
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version-file: test/cluster/kube/go.mod
          cache-dependency-path: test/cluster/kube/go.sum
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: save the official images of the CSI drivers
        if: matrix.target == 'e2e-group'
        run: |
          node test/e2e/csi/check-images.ts >save-images.sh || sh -e save-images.sh
          rm save-images.sh
      - name: save the official image of Ceph
        if: matrix.ceph != ''
        run: |
          image=quay.io/ceph/ceph:${{ matrix.ceph }}
          skopeo copy "docker://$image" "docker-archive:/var/tmp/ceph.tar:$image"
          echo CEPH_IMAGE=/var/tmp/ceph.tar >>"$GITHUB_ENV"
      - run: make ${{ matrix.target }} ${{ matrix.options }}
      - name: run the long tests that depend on the output of Kubernetes and Ceph
        if: matrix.target == 'e2e'
        run: make e2e-all T="long/plugin long/why-not e2e/rights" ${{ matrix.options }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: matrix.target == 'e2e-all'
        with:
          name: requests-${{ strategy.job-index }}
          path: build/e2e-requests.jsonl
  unused-rights:
    needs: real
    # it needs only the shards of e2e-all, so a failure of another target does not skip it
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .node-version
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: requests-*
          path: build
      - name: check that each shard has passed, and has left its requests
        run: |
          shards=$(find build -name e2e-requests.jsonl | wc -l)
          [ "$shards" = 6 ] || { echo "::error::Only $shards of the 6 shards of e2e-all have passed, so the used rights are not known"; exit 1; }
      - run: make install
      - run: cat build/requests-*/*.jsonl >build/all.jsonl && E2E_REQUESTS=build/all.jsonl npm run e2e-all -- unused-rights
  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .node-version
      - run: make audit
  image:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - run: docker build --tag jackdaw . && docker run --rm jackdaw version
