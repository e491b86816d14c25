name: nightly

on:
  schedule:
    - cron: '47 3 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # One job for each stage that "make test-all" and "make test STAGE=random" add to CI. Each installs its Debian packages.
  stage:
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        include:
          - { stage: cluster, micromamba: true }
          - { stage: e2e, go: true, micromamba: true }
          - { stage: slow, go: true, micromamba: true }
          - { stage: clients, go: true, micromamba: true, languages: true }
          - { stage: long, go: true, languages: true }
          - { stage: fixtures, go: true, languages: true }
          - { stage: dashboard }
          - { stage: containers, go: true, micromamba: true, languages: true }
          - { stage: cri }
          - { stage: upgrade, history: true }
          - { stage: simulated-hosts }
          - { stage: hosts, micromamba: true }
          - { stage: new-sequences }
          - { stage: new-inputs }
          - { stage: oracles, go: true }
          - { stage: differential, go: true, micromamba: true }
    container:
      image: node:26-bookworm
      options: --privileged --init --cgroupns=host
      # Nodes mount overlays, which cannot be stored on the container's own overlay.
      volumes: [/tmp, /var/tmp, '/lib/modules:/lib/modules:ro']
    steps:
      - uses: actions/checkout@v7
      - run: git config --system --add safe.directory '*'
      # Ubuntu's kernel restricts the user namespaces of ordinary users, also in a container.
      - run: echo 0 > /proc/sys/kernel/apparmor_restrict_unprivileged_userns
      - if: matrix.history
        run: git fetch --unshallow
      - if: matrix.go
        uses: actions/setup-go@v7
        with:
          go-version: '1.27'
          cache: false
      - if: matrix.micromamba
        uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - if: matrix.languages
        uses: actions/setup-python@v7
      - if: matrix.languages
        uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - if: matrix.languages
        name: Install Maven
        env:
          releases: https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven
        run: |
          curl --fail --silent --show-error "$releases/3.10.3/apache-maven-3.10.3-bin.tar.gz" | tar -xz -C /opt
          echo /opt/apache-maven-3.10.3/bin >> "$GITHUB_PATH"
      - run: make test STAGE=${{ matrix.stage }} STRICT=1
        env:
          # Two oracles need one particular version of Go.
          GOTOOLCHAIN: auto
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: results-${{ matrix.stage }}
          path: .cache/results
          include-hidden-files: true

  pins:
    name: Debian packages are current
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      # Debian updates a pinned package in most weeks, and that is no fault of the commit.
      - run: |
          if ! node deploy/images/list-packages.ts --check > outdated.txt; then
            grep . outdated.txt # A check that failed for another reason lists nothing.
            echo '::warning::Debian has updated pinned packages'
          fi

  # An ordinary user installs the published manifests, with images from the projects' registries.
  ecosystem:
    name: make ecosystem
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: |
          sudo apt-get update && sudo apt-get install -y uidmap
          sudo modprobe -a br_netfilter vxlan ipip ip_set xt_set
          sudo install -m 644 deploy/apparmor/coxswain /etc/apparmor.d/
          sudo apparmor_parser -r /etc/apparmor.d/coxswain
          sudo loginctl enable-linger "$USER"
      - run: make ecosystem
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: ecosystem
          path: .cache/ecosystem/logs
          include-hidden-files: true
