/** Marks a code block that no test can run. */
interface Untested {
  readonly reason: string;
}

const clusters = 'test/e2e/docs/clusters.test.ts';
const etcd = 'test/integration/docs/etcd.test.ts';
const embedded = 'test/repository/docs/embedded.test.ts';
const guides = 'test/e2e/docs/guide.test.ts';
const running = 'test/e2e/cluster/documentation.test.ts';
const dashboard = 'test/integration/dashboard/command.test.ts';
const installed = 'test/integration/examples/installed.test.ts';
const controlPlane = 'test/integration/commands/control-plane-examples.test.ts';
const fixtures = 'test/e2e/fixtures/fixtures.test.ts';
const images = 'test/e2e/registries/own-images.test.ts';
const kind = 'test/e2e/docs/kind.test.ts';
const recipes = 'test/e2e/containers/recipes.test.ts';
const smoke = 'test/e2e/smoke/cluster.test.ts';
const operators = 'test/slow/docs/check-operator.test.ts';

/**
 * Maps each Markdown file to the test that follows all of its steps, or maps a marker in each of its code blocks to the
 * test that runs that block.
 */
export const examples: Readonly<Record<string, string | Readonly<Record<string, string | Untested>>>> = {
  'README.md': {
    'make demo': 'test/platforms/hosts/new-user.sh',
    'make test': { reason: 'runs these tests' },
    'coxswain create dev': clusters,
    'coxswain image build': smoke,
    '--install-links': installed,
    startCluster: 'test/e2e/readme/readme.test.ts',
  },
  'docs/checkpoints.md': { 'coxswain checkpoint': smoke },
  'docs/administration.md': { 'systemctl daemon-reload': 'test/integration/deploy/tools.test.ts' },
  'docs/installation.md': {
    'npm install --global': 'test/platforms/hosts/first-cluster.ts',
    'tar -xf coxswain-linux': 'test/platforms/hosts/standalone/install-and-test.sh',
    'sudo install -m 644 deploy/': { reason: 'changes the host; the workflow runs it on Ubuntu' },
  },
  'docs/development/releasing.md': { 'publish-npm.ts': 'test/platforms/release/rehearse.sh' },
  'docs/docker.md': {
    'npm run build': { reason: 'needs macOS or Windows; the workflow installs Coxswain there' },
    'docker run': recipes,
  },
  'docs/clusters.md': {
    'coxswain list': clusters,
    'name: shop': clusters,
    'coxswain fork': clusters,
  },
  'docs/images.md': {
    'coxswain image build': smoke,
    'coxswain docker-env': 'test/e2e/builds/docker-env.test.ts',
    'coxswain load app:1': images,
    'coxswain image list': images,
    'docker push': images,
  },
  'docs/networking.md': {
    'kubectl expose': running,
    'kubectl get ingress': running,
    '--close-host-loopback-port': 'test/e2e/network/cluster-links.test.ts',
    '--link=': 'test/e2e/network/cluster-links.test.ts',
    'spoke --internal': 'test/e2e/network/cluster-links.test.ts',
  },
  'docs/storage.md': {
    'kind: VolumeSnapshot': running,
  },
  'docs/testing.md': {
    'FROM busybox': smoke,
    'kind: Deployment': smoke,
    startCluster: smoke,
    'def test_list': fixtures,
    'def test_chart': fixtures,
    'func TestList': fixtures,
    'class AppTest': fixtures,
    recordOnFailure: installed,
    'coxswain save ci': fixtures,
  },
  'docs/control-plane.md': {
    'go test': { reason: 'needs Go; envtest-assets.test.ts repeats the steps of the envtest library' },
    'controlPlane.reset()': installed,
    "containers: 'simulated'": embedded,
    VirtualClock: embedded,
    'until [ -s ready ]': controlPlane,
  },
  'docs/testcontainers.md': {
    'my-app:latest': 'test/e2e/containers/cluster.test.ts',
    'void main()': recipes,
    'func TestPod': recipes,
    DockerContainer: recipes,
  },
  'docs/dashboard.md': { 'make dashboard': dashboard, 'make playground': dashboard },
  'docs/what-if.md': { 'coxswain what-if drain w1-k8s': 'test/integration/commands/what-if.test.ts' },
  'docs/check-operator.md': {
    '--upgrade-from': operators,
    'helm template': operators,
  },
  'docs/servers.md': {
    'vagrant halt': { reason: 'needs Vagrant; "make vagrant-test" runs these commands' },
    'apt install': { reason: 'changes the host; "make vagrant-test" installs the package in VMs' },
    '--upload-certs': 'test/e2e/cluster/control-plane.test.ts',
  },
  'docs/migrating.md': {
    'coxswain kind --install': kind,
    'kind create cluster --name dev': kind,
    'kind: IngressClass': running,
    'kind: StorageClass': running,
    '@main\n  with:': { reason: 'needs GitHub Actions; the workflow uses the same inputs' },
    '@main # instead': { reason: 'needs GitHub Actions; the workflow uses the action' },
  },
  'docs/troubleshooting.md': { 'kubectl describe node': clusters, 'crictl ps -a': running },
  'docs/reference/check-operator.md': { 'kopf run': { reason: 'needs kopf, which Debian does not package' } },
  'docs/reference/clusters.md': { 'vpa.yaml': running },
  'docs/reference/etcd.md': { '--state=etcd.db': controlPlane, 'coxswain etcd --name': etcd, 'snapshot restore': etcd },
  'docs/reference/library.md': { startCluster: running, withSavedCluster: 'test/e2e/containers/saved.test.ts' },
  'docs/reference/networking.md': { 'set image': { reason: 'needs the CoreDNS image' } },
  'docs/development/tour.md': {
    'node --inspect': 'test/slow/docs/tour.test.ts',
    'curl -k': 'test/slow/docs/tour.test.ts',
  },
  'pkg/apiserver/admission/README.md': guides,
  'docs/development/controller.md': guides,
  'docs/development/flag.md': guides,
  'docs/development/setting.md': guides,
  'pkg/api/kinds/README.md': guides,
  'pkg/tools/dashboard/lessons/README.md': guides,
  'test/support/docker/README.md': { 'engine.sh start': running },
  'test/robustness/linearizability/README.md': { 'go run': { reason: 'needs Go and its modules' } },
  'test/upstream/README.md': {
    REPLAY_RECORD: { reason: "needs upstream's kube-apiserver" },
    'record.ts': { reason: "needs upstream's kube-apiserver" },
  },
};
