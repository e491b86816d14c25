name: release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  package:
    name: make package, ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm]
    container:
      image: node:24-bookworm
      options: --privileged --init --cgroupns=host
    steps:
      - uses: actions/checkout@v5
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: make deps package
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.os }}
          path: |
            dist/package/*.deb
            dist/package/*.tgz
            dist/package/coxswain-image-*.tar.gz
          if-no-files-found: error

  image:
    needs: package
    runs-on: ubuntu-24.04
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v5
        with:
          path: packages
      - run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
        env:
          TOKEN: ${{ github.token }}
      - run: deploy/package/push-node-image.sh "ghcr.io/${GITHUB_REPOSITORY,,}" packages/*/coxswain-image-*.tar.gz

  attach:
    needs: package
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
      # One after the other, because both have the archive that does not depend on the architecture.
      - uses: actions/download-artifact@v5
        with:
          name: ubuntu-24.04-arm
          path: packages
      - uses: actions/download-artifact@v5
        with:
          name: ubuntu-24.04
          path: packages
      - run: sha256sum -- * > SHA256SUMS
        working-directory: packages
      - name: Create a draft with the first section of the changelog
        run: |
          awk '/^## / { section++; next } section == 1' docs/CHANGELOG.md > notes.md
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes-file notes.md packages/*
        env:
          GH_TOKEN: ${{ github.token }}
