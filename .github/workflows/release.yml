# For a tag such as v0.2.0: publishes the image and the charts on ghcr.io, and the package as a file of a GitHub release.
# With the secret NPM_TOKEN, it also publishes the package on npm.
name: release
on:
  push:
    tags: ["v[0-9]*"]
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/ci.yml
  publish:
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: write
      packages: write
      id-token: write
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version-file: .node-version
          registry-url: https://registry.npmjs.org
      - uses: azure/setup-helm@v4
      - name: pack the package and the charts
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}
          make install
          tools/release "$GITHUB_REF_NAME" "$image" build/release
          printf '%s\n' "VERSION=${GITHUB_REF_NAME#v}" "IMAGE=$image" "COMMIT=${GITHUB_SHA::12}" >>"$GITHUB_ENV"
      - uses: docker/setup-qemu-action@v3
      - uses: docker/setup-buildx-action@v3
      - uses: docker/login-action@v3
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - name: publish the image
        uses: docker/build-push-action@v6
        with:
          context: build/release/sources
          build-args: JACKDAW_COMMIT=${{ env.COMMIT }}
          platforms: linux/amd64,linux/arm64
          push: true
          tags: ${{ env.IMAGE }}:${{ env.VERSION }}
          labels: org.opencontainers.image.source=${{ github.server_url }}/${{ github.repository }}
      - name: publish the charts
        run: for chart in build/release/charts/*.tgz; do helm push "$chart" "oci://$IMAGE/charts"; done
      - name: publish the package
        env:
          GH_TOKEN: ${{ github.token }}
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
        run: |
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes "The changes are in CHANGELOG.md. The image is $IMAGE:$VERSION." build/release/*.tgz build/release/charts/*.tgz
          [ -z "$NODE_AUTH_TOKEN" ] || npm publish "./build/release/jackdaw-$VERSION.tgz" --provenance --access public
