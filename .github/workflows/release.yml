name: release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  tag:
    name: the tag matches package.json
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v7
      - run: deploy/package/check-tag.sh "$GITHUB_REF_NAME" "$GITHUB_REPOSITORY"

  test:
    needs: tag
    uses: ./.github/workflows/test.yml

  package:
    name: make package, ${{ matrix.arch }}
    needs: tag
    runs-on: ${{ matrix.arch == 'arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    timeout-minutes: 45
    strategy:
      matrix:
        arch: [x64, arm64]
    container:
      image: node:26-bookworm
      options: --privileged --init --cgroupns=host
    steps:
      - uses: actions/checkout@v7
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: make deps package RELEASE=1
      # Both jobs build the archive that does not depend on the architecture. Only one copy is tested and published.
      - if: matrix.arch == 'arm64'
        run: rm dist/package/coxswain-[0-9]*.tgz
      - uses: actions/upload-artifact@v7
        with:
          name: packages-${{ matrix.arch }}
          path: |
            dist/package/*.deb
            dist/package/*.tgz
            dist/package/*.tar.gz
          if-no-files-found: error

  cluster:
    name: a cluster from the ${{ matrix.source }}, ${{ matrix.arch }}
    needs: package
    runs-on: ${{ matrix.arch == 'arm64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        arch: [x64, arm64]
        source: [archive, image]
    env:
      ARCH: ${{ matrix.arch }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/download-artifact@v8
        with:
          pattern: packages-*
          merge-multiple: true
          path: packages
      - run: npm install --global "./packages/coxswain-${GITHUB_REF_NAME#v}.tgz"
      - if: matrix.source == 'archive'
        run: |
          npm install --global ./packages/coxswain-node-linux-"$ARCH"-*.tgz
          sudo apt-get update && sudo apt-get install -y uidmap
          sudo install -m 644 deploy/apparmor/coxswain /etc/apparmor.d/
          sudo apparmor_parser -r /etc/apparmor.d/coxswain
          sudo loginctl enable-linger "$USER"
          test/platforms/release/try-packages.sh namespaces
      - if: matrix.source == 'image'
        run: |
          docker load --input packages/coxswain-image-linux-"$ARCH"-*.tar.gz
          test/platforms/release/try-packages.sh docker

  image:
    needs: [test, cluster]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          pattern: packages-*
          merge-multiple: true
          path: packages
      - run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
        env:
          TOKEN: ${{ github.token }}
      - run: deploy/package/push-node-image.sh "ghcr.io/${GITHUB_REPOSITORY,,}" packages/coxswain-image-*.tar.gz

  attach:
    needs: [test, cluster]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          pattern: packages-*
          merge-multiple: true
          path: packages
      - run: sha256sum -- * > SHA256SUMS
        working-directory: packages
      - name: Create a draft with the first section of the changelog
        run: |
          awk '/^## / { section++; next } section == 1' docs/CHANGELOG.md > notes.md
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes-file notes.md packages/*
        env:
          GH_TOKEN: ${{ github.token }}
