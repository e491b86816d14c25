/** A block that no test can run, with the reason. */
export interface NotRun {
  readonly not: string;
}

/**
 * For each page the words that tell a block from its others, and the test that takes it from the page and runs it; or
 * the test that follows the whole page.
 */
export const ways: Readonly<Record<string, string | Readonly<Record<string, string | NotRun>>>> = {
  'README.md': {
    'make demo': 'test/platforms/hosts/newcomer.sh',
    'make status': 'test/platforms/hosts/newcomer.sh',
    'make page': 'test/integration/dashboard/command.test.ts',
    'make play': 'test/integration/dashboard/command.test.ts',
    '--install-links': 'test/integration/examples/installed.test.ts',
    "from 'coxswain/testing'": 'test/integration/examples/installed.test.ts',
    'coxswain create dev': 'test/docs/clusters.e2e.test.ts',
  },
  'cmd/control-plane/README.md': {
    'import pytest': 'cmd/control-plane/examples.integration.test.ts',
    'until [ -s ready ]': 'cmd/control-plane/examples.integration.test.ts',
    "from 'node:child_process'": 'cmd/control-plane/examples.integration.test.ts',
    '--state=etcd.db': 'cmd/control-plane/examples.integration.test.ts',
  },
  'cmd/crictl/README.md': { 'crictl ps -a': 'test/e2e/cluster/2-pages.test.ts' },
  'cmd/envtest-assets/README.md': {
    'go test': { not: 'it needs Go: envtest.integration.test.ts does what the library does' },
  },
  'cmd/etcd/README.md': { 'coxswain etcd': 'test/docs/programs.integration.test.ts' },
  'cmd/etcdutl/README.md': { 'snapshot restore': 'test/docs/programs.integration.test.ts' },
  'docs/images.md': {
    'coxswain load app:1': 'test/support/registries/own-images.e2e.test.ts',
    'docker push': 'test/support/registries/own-images.e2e.test.ts',
  },
  'docs/installation.md': { 'npm install --global': 'test/platforms/hosts/first-cluster.ts' },
  'docs/clusters.md': {
    'coxswain list': 'test/docs/clusters.e2e.test.ts',
    'name: shop': 'test/docs/clusters.e2e.test.ts',
    'coxswain fork': 'test/docs/clusters.e2e.test.ts',
    'kubectl expose': 'test/e2e/cluster/2-pages.test.ts',
    'docker build': 'test/e2e/cluster/2-pages.test.ts',
    'vagrant up': { not: 'it needs Vagrant: "make vagrant-test" starts the same machines' },
    'apt install': { not: 'it changes the machine: "make vagrant-test" installs the package on others' },
  },
  'docs/development/tour.md': {
    'node --inspect': 'test/docs/tour.integration.test.ts',
    'curl -k': 'test/docs/tour.integration.test.ts',
  },
  'pkg/controller/snapshot/README.md': {
    'kind: VolumeSnapshot': 'test/e2e/cluster/2-pages.test.ts',
    'kind: VolumeGroupSnapshot': 'test/e2e/cluster/2-storage.test.ts',
  },
  'pkg/embedded/README.md': {
    startControlPlane: 'test/integration/examples/installed.test.ts',
    recordOnFailure: 'test/integration/examples/installed.test.ts',
  },
  'docs/development/admission-check.md': 'test/docs/guide.e2e.test.ts',
  'docs/development/controller.md': 'test/docs/guide.e2e.test.ts',
  'docs/development/flag.md': 'test/docs/guide.e2e.test.ts',
  'docs/development/kind.md': 'test/docs/guide.e2e.test.ts',
  'docs/development/lesson.md': 'test/docs/guide.e2e.test.ts',
  'pkg/addons/ingress/README.md': { 'kubectl get ingress': 'test/e2e/cluster/2-pages.test.ts' },
  'pkg/kubeadm/README.md': { 'kubeadm init': 'test/e2e/cluster/5-control-plane.test.ts' },
  'pkg/cluster/README.md': { startCluster: 'test/e2e/cluster/2-pages.test.ts' },
  'pkg/embedded/simulator/README.md': { "containers: 'played'": 'test/docs/played.test.ts' },
  'pkg/cluster/testcontainers/README.md': {
    'my-app:latest': 'test/e2e/containers/cluster.test.ts',
    withSavedCluster: 'test/e2e/containers/saved.test.ts',
  },
  'pkg/addons/vpa/README.md': { 'vpa.yaml': 'test/e2e/cluster/2-pages.test.ts' },
  'pkg/what-if/README.md': { 'coxswain what-if drain w1-k8s': 'cmd/what-if/main.integration.test.ts' },
  'test/README.md': { 'e2e.test': { not: 'the suite is a program of upstream, which no package has' } },
  'test/support/docker/README.md': { 'engine.sh start': 'test/e2e/cluster/2-pages.test.ts' },
  'test/parity/decisions/README.md': { 'make judge': { not: '"make test" runs the same program, on all recordings' } },
  'test/parity/replay/README.md': {
    'patch-*,ssa-*': { not: 'it replays for minutes: "make test" starts the same program' },
    ORACLE_RECORD: { not: 'it needs a kube-apiserver of upstream' },
  },
  'test/parity/permissions/README.md': { 'record.ts': { not: 'it needs a kube-apiserver of upstream' } },
  'vagrant/README.md': {
    'vagrant halt': { not: 'it needs Vagrant: "make vagrant-test" runs these commands' },
    'vagrant box add': { not: 'it needs Vagrant: "make vagrant-test" makes and adds the same box' },
  },
};
