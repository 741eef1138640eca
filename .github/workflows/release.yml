# For a tag such as v1.2.3: runs deploy/release.sh, and publishes its files as a release.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: sudo apt-get update && sudo apt-get install -y debootstrap debian-archive-keyring
      - uses: mamba-org/setup-micromamba@v2
      - run: sudo env PATH="$PATH" DFS_TAG="$GITHUB_REF_NAME" deploy/release.sh
      - run: tar -xzf build/dist/zdfs-*-x86_64.tar.gz && cd zdfs-*-x86_64 && ./dfsd --version
      - uses: actions/upload-artifact@v7
        with:
          name: dist
          path: build/dist/
          compression-level: 0
          if-no-files-found: error

  # Only this job may write, and it runs no code of the build.
  publish:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: dist
      - run: sha256sum --check SHA256SUMS
      - run: |
          manual=$GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME/deploy/manual
          gh release create "$GITHUB_REF_NAME" ./* --verify-tag --title "ZDFS ${GITHUB_REF_NAME#v}" \
            --notes "[Install]($manual/start/install.md) or [upgrade]($manual/operate/upgrading.md)."
