name: test

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  unit:
    name: npm test, Node.js ${{ matrix.node }}
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    strategy:
      fail-fast: false
      matrix:
        node: [20, 22, 24]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: npm ci
      - run: npm test

  install:
    name: npm ci, ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 10
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - run: npm install --global --ignore-scripts .
      - run: coxswain version

  create:
    name: coxswain create, ${{ matrix.driver }}, ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm]
        driver: [namespaces, docker]
    env:
      XDG_STATE_HOME: /home/runner/state
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - run: npm install --global --ignore-scripts .
      - run: sudo modprobe br_netfilter
      - if: matrix.driver == 'namespaces'
        run: |
          sudo install -m 644 deploy/apparmor/coxswain /etc/apparmor.d/
          sudo apparmor_parser -r /etc/apparmor.d/coxswain
          sudo loginctl enable-linger "$USER"
      - run: coxswain doctor --driver=${{ matrix.driver }}
      - run: test/platforms/hosts/lifecycle.sh --driver=${{ matrix.driver }}

  # Pulls from public registries. It leaves br_netfilter unloaded, as it is on a new runner.
  pulls:
    name: pull from real registries, ${{ matrix.driver }}
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        driver: [namespaces, docker]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - run: npm install --global --ignore-scripts .
      - if: matrix.driver == 'namespaces'
        run: |
          sudo apt-get update && sudo apt-get install -y uidmap
          sudo install -m 644 deploy/apparmor/coxswain /etc/apparmor.d/
          sudo apparmor_parser -r /etc/apparmor.d/coxswain
      - run: test/platforms/hosts/real-registries.sh --driver=${{ matrix.driver }}

  action:
    name: the action
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
      - uses: ./deploy/action
        id: cluster
        with:
          registry: true
          cache_key: ${{ hashFiles('deploy/demo/**') }}
          prepare: kubectl apply -f deploy/demo
      - run: |
          kubectl rollout status deployment --timeout=3m
          docker exec chart-testing-control-plane crictl ps
          docker pull registry.k8s.io/pause:3.10
          docker tag registry.k8s.io/pause:3.10 "$IMAGE"
          docker push "$IMAGE"
          kubectl run pushed --image="$IMAGE"
          kubectl wait --for=condition=Ready pod/pushed --timeout=2m
        env:
          IMAGE: ${{ steps.cluster.outputs.LOCAL_REGISTRY }}/pause:1

  # The tests use Debian's builds of etcd, HAProxy and the browsers.
  test:
    name: make ${{ matrix.target }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.target == 'test' && 45 || 120 }}
    strategy:
      matrix:
        target: ${{ fromJSON(contains(fromJSON('["schedule", "workflow_dispatch"]'), github.event_name) && '["test-all"]' || '["test"]') }}
    container:
      image: node:24-bookworm
      options: --privileged --init --cgroupns=host
      # Nodes mount overlays, which cannot be stored on the container's own overlay.
      volumes: [/tmp, /var/tmp, '/lib/modules:/lib/modules:ro']
    steps:
      - uses: actions/checkout@v5
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      # The tests of NetworkPolicies need this module, and Coxswain loads none from inside a container.
      - run: apt-get update && apt-get install -y --no-install-recommends kmod && modprobe br_netfilter
      - run: make ${{ matrix.target }} STRICT=1
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: results
          path: .cache/results
          include-hidden-files: true

  pins:
    name: Debian packages are current
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - run: npx tsx deploy/images/list-packages.ts --check

  # An ordinary user installs the published manifests, with images from the projects' registries.
  ecosystem:
    name: make ecosystem
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - run: |
          sudo apt-get update && sudo apt-get install -y uidmap
          sudo modprobe -a br_netfilter vxlan ipip ip_set xt_set
          sudo install -m 644 deploy/apparmor/coxswain /etc/apparmor.d/
          sudo apparmor_parser -r /etc/apparmor.d/coxswain
          sudo loginctl enable-linger "$USER"
      - run: make ecosystem
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: ecosystem
          path: .cache/ecosystem/logs
          include-hidden-files: true
