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
      - name: check the tag
        run: |
          version=$(node --print 'require("./package.json").version')
          [ "$GITHUB_REF_NAME" = "v$version" ] || { echo "the tag is $GITHUB_REF_NAME, but package.json has the version $version" >&2; exit 1; }
          printf '%s\n' "VERSION=$version" "IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}" >>"$GITHUB_ENV"
      - name: pack the charts
        run: |
          # the published chart installs the published image
          sed -i -e "s|repository: jackdaw/operator$|repository: $IMAGE|; s|tag: dev$|tag: $VERSION|; /There is no released image/d" charts/rook-ceph/values.yaml
          sed -i -e "s|\"jackdaw/operator\",\"tag\":\"dev\"|\"$IMAGE\",\"tag\":\"$VERSION\"|" charts/rook-ceph/files/value-defaults.json
          helm package charts/* --version "$VERSION" --app-version "$VERSION" --destination build/charts
      - name: pack the package
        run: |
          npm ci
          # npm accepts a provenance only from the repository that the package names
          npm pkg set repository="git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
          npm pack --pack-destination build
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
          platforms: linux/amd64,linux/arm64
          push: true
          tags: ${{ env.IMAGE }}:${{ env.VERSION }}
          labels: org.opencontainers.image.source=${{ github.server_url }}/${{ github.repository }}
      - name: publish the charts
        run: for chart in build/charts/*.tgz; do helm push "$chart" "oci://$IMAGE/charts"; done
      - name: publish the package
        env:
          GH_TOKEN: ${{ github.token }}
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
        run: |
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes "The changes are in CHANGELOG.md. The image is $IMAGE:$VERSION." build/*.tgz build/charts/*.tgz
          [ -z "$NODE_AUTH_TOKEN" ] || npm publish "./build/jackdaw-$VERSION.tgz" --provenance --access public
