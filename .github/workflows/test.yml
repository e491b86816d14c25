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
  install:
    name: npm ci, ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 10
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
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
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm install --global --ignore-scripts .
      - if: matrix.driver == 'namespaces'
        run: |
          sudo install -m 644 deploy/apparmor/coxswain /etc/apparmor.d/
          sudo apparmor_parser -r /etc/apparmor.d/coxswain
          sudo loginctl enable-linger "$USER"
      - run: coxswain doctor --driver=${{ matrix.driver }}
      - run: test/platforms/hosts/lifecycle.sh --driver=${{ matrix.driver }}

  # Pulls from public registries.
  pulls:
    name: pull from real registries, ${{ matrix.driver }}
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        driver: [namespaces, docker]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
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
      - uses: actions/checkout@v7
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

  # The tests use Debian's builds of etcd and HAProxy.
  test:
    name: .ci/run
    runs-on: ubuntu-24.04
    timeout-minutes: 45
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
      - run: .ci/run
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: results
          path: .cache/results
          include-hidden-files: true
