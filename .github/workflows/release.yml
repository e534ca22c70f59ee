# For a tag such as v0.2.0: publishes the image and the charts on ghcr.io, and the package, the single programs and the SBOMs as files of a
# GitHub release. With the variable PUBLISH_ON_NPM, it also publishes the package on npm. It signs an attestation for the image and for each file.
# CONTRIBUTING.md lists what a maintainer sets up once.
#
# The jobs that build may only read the repository. The jobs that sign or publish run no code of the repository or of its packages.
name: release
on:
  push:
    tags: ["v[0-9]*"]
permissions:
  contents: read
defaults:
  run:
    # named, because only then does a failure within a pipe fail the step
    shell: bash
jobs:
  test:
    uses: ./.github/workflows/ci.yml
  pack:
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .node-version
      - name: pack the package, the charts and the program for this platform
        run: |
          npm ci --ignore-scripts
          tools/release "$GITHUB_REF_NAME" "ghcr.io/${GITHUB_REPOSITORY,,}" build/release
          # an artifact keeps neither modes nor hidden files
          tar -cf release.tar build/release
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: release
          path: release.tar
  # each platform builds its own, because macOS must sign it, because V8's code cache fits one platform, and so that each is run before it is published
  programs:
    needs: pack
    strategy:
      matrix:
        # Node cannot make a single program for macOS on Intel
        runner: [ubuntu-24.04-arm, macos-latest]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
      - run: tar -xf release.tar
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: build/release/sources/.node-version
      - name: build the program, and run it without Node
        working-directory: build/release/sources
        run: |
          npm ci --ignore-scripts
          JACKDAW_COMMIT=${GITHUB_SHA::12} node_modules/.bin/node tools/build.mjs --single --archive
          PATH=/nonexistent build/single/jackdaw demo --once --nodes 1 --upgrade no
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: files-of-${{ matrix.runner }}
          path: |
            build/release/sources/build/single/*.tar.gz
            build/release/sources/build/single/*.cdx.json
  images:
    needs: pack
    strategy:
      matrix:
        # These jobs and `push` share one release of Ubuntu: if Docker loads an image from another kind of store, it may push uncompressed layers.
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    env:
      ARCH: ${{ matrix.arch }}
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
      - name: build the image, run it, and take its SBOM
        run: |
          tar -xf release.tar
          docker build --tag "jackdaw:$ARCH" --build-arg "JACKDAW_COMMIT=${GITHUB_SHA::12}" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" build/release/sources
          docker run --rm "jackdaw:$ARCH" version
          docker run --rm --entrypoint cat "jackdaw:$ARCH" /app/sbom.cdx.json >"jackdaw-image-$ARCH.cdx.json"
          docker save --output "$ARCH.tar" "jackdaw:$ARCH"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: image-${{ matrix.arch }}
          path: ${{ matrix.arch }}.tar
          retention-days: 3
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: files-of-image-${{ matrix.arch }}
          path: jackdaw-image-${{ matrix.arch }}.cdx.json
  gather:
    needs: [programs, images]
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
      - run: tar -xf release.tar
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          # only these four, because every earlier job of this run can add an artifact
          pattern: files-of-{ubuntu-24.04-arm,macos-latest,image-amd64,image-arm64}
          merge-multiple: true
          path: build/release
      - name: write the checksums, and put all files into one folder
        run: |
          node build/release/sources/tools/index-release.mjs build/release
          mv build/release/charts/* build/release
          rm -r build/release/{charts,sources}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: files
          path: build/release
  attest-files:
    needs: gather
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      attestations: write
      id-token: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: files
          path: files
      # this covers the charts in the registry too, because `helm pull` returns the same file
      - uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-path: files/*
  push:
    needs: attest-files
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    permissions:
      attestations: write
      id-token: write
      packages: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          # only these two, because every earlier job of this run can add an artifact
          pattern: image-{amd64,arm64}
          merge-multiple: true
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: files
          path: files
      - name: log in to the registry
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
      - name: push the image of each platform, and one tag for both
        id: image
        run: |
          name=ghcr.io/${GITHUB_REPOSITORY,,}
          image=$name:${GITHUB_REF_NAME#v}
          for arch in amd64 arm64; do
            docker load --input "$arch.tar"
            rm "$arch.tar"
            docker tag "jackdaw:$arch" "$image-$arch"
            docker push "$image-$arch"
          done
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
          digest=$(docker buildx imagetools inspect "$image" --format '{{json .Manifest}}' | jq --exit-status --raw-output .digest)
          printf '%s\n' "name=$name" "digest=$digest" >>"$GITHUB_OUTPUT"
      - uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6 # v4.2.2
        with:
          subject-name: ${{ steps.image.outputs.name }}
          subject-digest: ${{ steps.image.outputs.digest }}
          push-to-registry: true
          # such a record needs a further right
          create-storage-record: false
      - name: push the charts
        run: for chart in files/rook-ceph-*.tgz; do helm push "$chart" "oci://ghcr.io/${GITHUB_REPOSITORY,,}/charts"; done
    outputs:
      digest: ${{ steps.image.outputs.digest }}
  publish:
    needs: push
    runs-on: ubuntu-latest
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: files
          path: files
      - name: create the release on GitHub
        env:
          GH_TOKEN: ${{ github.token }}
          DIGEST: ${{ needs.push.outputs.digest }}
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}@$DIGEST
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag \
            --notes "The changes are in CHANGELOG.md. The image is $image." files/*
  # A package that an organization pushes for the first time is private, and the push does not say so.
  pull:
    needs: publish
    if: ${{ !github.event.repository.private }}
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - name: read the image and the charts without a login
        run: |
          name=ghcr.io/${GITHUB_REPOSITORY,,}
          version=${GITHUB_REF_NAME#v}
          status=0
          hidden() { echo "::error::Users cannot pull $1. Make this package public in its settings on GitHub, and run this job again."; status=1; }
          docker buildx imagetools inspect "$name:$version" || hidden "$name"
          for chart in rook-ceph rook-ceph-cluster; do
            helm pull "oci://$name/charts/$chart" --version "$version" || hidden "$name/charts/$chart"
          done
          exit "$status"
  npm:
    needs: publish
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      # for npm's trusted publishing and its provenance
      id-token: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: files
          path: files
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          registry-url: https://registry.npmjs.org
      - name: publish the package on npm
        env:
          PUBLISH_ON_NPM: ${{ vars.PUBLISH_ON_NPM }}
          # npm tries trusted publishing first, and a token only after that
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
        run: |
          if [ "$PUBLISH_ON_NPM" != true ] && [ -z "$NODE_AUTH_TOKEN" ]; then
            echo "::warning::The package was not published on npm, because the variable PUBLISH_ON_NPM is not true. CONTRIBUTING.md has the steps."
            exit 0
          fi
          npm publish "./files/jackdaw-${GITHUB_REF_NAME#v}.tgz" --ignore-scripts --provenance --access public
