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
    'make demo': 'test/hosts/newcomer.sh',
    'make status': 'test/hosts/newcomer.sh',
    'make page': 'test/page/command.test.ts',
    'make play': 'test/page/command.test.ts',
    '--install-links': 'test/examples/installed.test.ts',
    "from 'coxswain/testing'": 'test/examples/installed.test.ts',
    'coxswain create dev': 'test/docs/clusters.e2e.test.ts',
  },
  'cmd/control-plane/README.md': {
    'import pytest': 'cmd/control-plane/examples.integration.test.ts',
    'until [ -s ready ]': 'cmd/control-plane/examples.integration.test.ts',
    "from 'node:child_process'": 'cmd/control-plane/examples.integration.test.ts',
    '--state=etcd.db': 'cmd/control-plane/examples.integration.test.ts',
  },
  'cmd/crictl/README.md': { 'crictl ps -a': 'test/lab/2-pages.test.ts' },
  'cmd/envtest-assets/README.md': {
    'go test': { not: 'it needs Go: envtest.integration.test.ts does what the library does' },
  },
  'cmd/etcd/README.md': { 'coxswain etcd': 'test/docs/programs.integration.test.ts' },
  'cmd/etcdutl/README.md': { 'snapshot restore': 'test/docs/programs.integration.test.ts' },
  'docs/images.md': {
    'coxswain load app:1': 'test/registries/own-images.e2e.test.ts',
    'docker push': 'test/registries/own-images.e2e.test.ts',
  },
  'docs/installation.md': { 'npm install --global': 'test/hosts/first-cluster.ts' },
  'docs/clusters.md': {
    'coxswain list': 'test/docs/clusters.e2e.test.ts',
    'name: shop': 'test/docs/clusters.e2e.test.ts',
    'coxswain fork': 'test/docs/clusters.e2e.test.ts',
    'kubectl expose': 'test/lab/2-pages.test.ts',
    'docker build': 'test/lab/2-pages.test.ts',
    'vagrant up': { not: 'it needs Vagrant: "make vagrant-test" starts the same machines' },
    'apt install': { not: 'it changes the machine: "make vagrant-test" installs the package on others' },
  },
  'pkg/TOUR.md': {
    'node --inspect': 'test/docs/tour.integration.test.ts',
    'curl -k': 'test/docs/tour.integration.test.ts',
  },
  'pkg/controller/snapshot/README.md': {
    'kind: VolumeSnapshot': 'test/lab/2-pages.test.ts',
    'kind: VolumeGroupSnapshot': 'test/lab/2-storage.test.ts',
  },
  'pkg/embedded/README.md': {
    startControlPlane: 'test/examples/installed.test.ts',
    recordOnFailure: 'test/examples/installed.test.ts',
  },
  'pkg/guide/admission-check.md': 'test/docs/guide.e2e.test.ts',
  'pkg/guide/controller.md': 'test/docs/guide.e2e.test.ts',
  'pkg/guide/flag.md': 'test/docs/guide.e2e.test.ts',
  'pkg/guide/kind.md': 'test/docs/guide.e2e.test.ts',
  'pkg/guide/lesson.md': 'test/docs/guide.e2e.test.ts',
  'pkg/ingress/README.md': { 'kubectl get ingress': 'test/lab/2-pages.test.ts' },
  'pkg/kubeadm/README.md': { 'kubeadm init': 'test/lab/5-control-plane.test.ts' },
  'pkg/machine/README.md': { startCluster: 'test/lab/2-pages.test.ts' },
  'pkg/played/README.md': { "containers: 'played'": 'test/docs/played.test.ts' },
  'pkg/testcontainers/README.md': {
    'my-app:latest': 'test/containers/cluster.test.ts',
    withSavedCluster: 'test/containers/saved.test.ts',
  },
  'pkg/vpa/README.md': { 'vpa.yaml': 'test/lab/2-pages.test.ts' },
  'pkg/what-if/README.md': { 'coxswain what-if drain w1-k8s': 'cmd/what-if/program.integration.test.ts' },
  'test/README.md': { 'e2e.test': { not: 'the suite is a program of upstream, which no package has' } },
  'test/docker/README.md': { 'engine.sh start': 'test/lab/2-pages.test.ts' },
  'test/judge/README.md': { 'make judge': { not: '"make test" runs the same program, on all recordings' } },
  'test/oracle/README.md': {
    'patch-*,ssa-*': { not: 'it replays for minutes: "make test" starts the same program' },
    ORACLE_RECORD: { not: 'it needs a kube-apiserver of upstream' },
  },
  'test/rights/README.md': { 'record.ts': { not: 'it needs a kube-apiserver of upstream' } },
  'vagrant/README.md': {
    'vagrant halt': { not: 'it needs Vagrant: "make vagrant-test" runs these commands' },
    'vagrant box add': { not: 'it needs Vagrant: "make vagrant-test" makes and adds the same box' },
  },
};
