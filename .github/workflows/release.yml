name: Release
on:
  push:
    tags: ['v*']
permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  build:
    strategy:
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    # The image takes its base from the Debian that builds it.
    container:
      image: buildpack-deps:bookworm
      options: --init --privileged
    steps:
      - uses: actions/checkout@v7
        with:
          # Results count only for commits in the history.
          fetch-depth: 0
      - uses: ./.github/actions/setup
      - uses: azure/setup-helm@v5
      - run: apt-get install -qq buildah
      # It checks the committed results in .ci/results.
      - run: packaging/release "$GITHUB_REF_NAME"
        env:
          # The default, overlay, does not work on a container's own file system.
          STORAGE_DRIVER: vfs
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ runner.arch }}
          path: target/release

  draft:
    needs: [test, build]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
      - working-directory: X64
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          mv ../ARM64/*arm64* .
          grep arm64 ../ARM64/SHA256SUMS >>SHA256SUMS
          sha256sum --check SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes 'CHANGELOG.md has the changes and the upgrade steps.' ./*
