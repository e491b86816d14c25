import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { freePort } from '../../../pkg/cluster/host/free-port.ts';
import { runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { sampleImage, sampleLayoutFiles, tarOf } from '../../../pkg/cluster/images/testing/sample-images.ts';
import { blockOf, repository } from '../../repository/docs/code-blocks.ts';

jest.setTimeout(900_000);

const home = mkdtempSync(path.join(tmpdir(), 'kind-'));
const env = {
  HOME: home,
  XDG_STATE_HOME: undefined,
  KUBECONFIG: undefined,
  COXSWAIN_OFFLINE: '1',
  DOCKER_HOST: `unix://${home}/no-engine.sock`,
  PATH: `${home}/.local/bin:${home}/bin:${process.env['PATH']}`,
};

async function run(commands: string): Promise<string> {
  const script = `cd; kubectl() { coxswain kubectl "$@"; }\n${commands}`;
  const { code, stdout, stderr } = await runCommand('bash', ['-euo', 'pipefail', '-c', script], { env });
  if (code !== 0) throw new Error(`${commands} exited with ${code}: ${stdout}${stderr}`);
  return stdout.trim();
}

beforeAll(async () => {
  mkdirSync(path.join(home, 'bin'));
  symlinkSync(path.join(repository, 'dist/coxswain/start.cjs'), path.join(home, 'bin/coxswain'));
  await run(blockOf('docs/migrating.md', 'coxswain kind --install'));
});
afterAll(async () => {
  await run('coxswain delete --all');
  rmSync(home, { recursive: true });
});

test("the guide's commands run", async () => {
  const output = await run(blockOf('docs/migrating.md', 'kind create cluster --name dev'));
  expect(output).toMatch(/^NAME.*\ndev-control-plane +Ready +control-plane[^]*kube-apiserver/);
  expect(output).not.toMatch(/ingress|metrics/);
  expect(await run('coxswain list -o name')).toBe('');
});

describe('a cluster from a kind file', () => {
  let port = 0;
  const node = (name: string, field: string): Promise<string> =>
    run(`kubectl get node shop-${name} -o jsonpath='{${field}}'`);
  const page = (): Promise<string> =>
    run(`curl -sf --noproxy '*' --retry 60 --retry-all-errors --retry-delay 1 127.0.0.1:${port}`);

  beforeAll(async () => {
    port = await freePort();
    writeFileSync(
      path.join(home, 'kind.yaml'),
      `kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
name: shop
kubeadmConfigPatches:
- "{kind: KubeletConfiguration, maxPods: 42}"
- "{kind: KubeProxyConfiguration, metricsBindAddress: '0.0.0.0:10249'}"
- "{kind: ClusterConfiguration, apiServer: {certSANs: [shop.test]}, networking: {dnsDomain: shop.local}}"
nodes:
- role: control-plane
- role: worker
  labels: {tier: web}
  extraMounts: [{hostPath: ./site, containerPath: /site}]
  extraPortMappings: [{containerPort: 80, hostPort: ${port}}]
  kubeadmConfigPatches: ["{kind: JoinConfiguration, nodeRegistration: {taints: [{key: a, effect: PreferNoSchedule}]}}"]
`,
    );
    expect(await run('kind create cluster --config kind.yaml --wait 60s')).toBe('');
  });

  test('has the patched settings', async () => {
    expect(await node('worker', '.status.capacity.pods} {.metadata.labels.tier} {.spec.taints[0].key')).toBe(
      '42 web a',
    );
    expect(await run('kubectl -n kube-system get cm kube-proxy -o yaml')).toContain(
      'metricsBindAddress: 0.0.0.0:10249',
    );
    expect(await run('kubectl --tls-server-name=shop.test get storageclass -o name')).toMatch(/\/standard$/);
  });

  test("has kind's CNI file, which names no file of the node, and no add-on has lacked its ServiceAccount", async () => {
    expect(await run('docker exec shop-worker cat /etc/cni/net.d/10-kindnet.conflist')).not.toContain('resolvConf');
    expect(await run('kubectl get events -A --field-selector reason=FailedCreate -o name')).toBe('');
  });

  test("serves a mounted file at a pod's host port, and resolves the patched domain", async () => {
    const container = {
      name: 'web',
      image: 'busybox',
      command: ['httpd', '-f', '-h', '/site'],
      ports: [{ containerPort: 80, hostPort: 80 }],
      volumeMounts: [{ name: 'site', mountPath: '/site' }],
    };
    const spec = {
      containers: [container],
      volumes: [{ name: 'site', hostPath: { path: '/site' } }],
      terminationGracePeriodSeconds: 1,
    };
    await run(`echo hello | coxswain shell shop-worker -- cp /dev/stdin /site/index.html
      grep hello site/index.html
      coxswain shell shop-control-plane -- test ! -e /site
      kubectl run web --image=busybox --overrides='${JSON.stringify({ spec })}'`);
    expect(await page()).toBe('hello');
    await run('kubectl -n kube-system rollout status deployment/coredns');
    expect(await run('kubectl exec web -- nslookup -type=a kubernetes.default.svc.shop.local')).toContain('10.96.0.1');
  });

  test('loads an image without registry settings, and has the docker commands for nodes', async () => {
    writeFileSync(path.join(home, 'app.tar'), tarOf(sampleLayoutFiles({ 'r.test/app:1': sampleImage('app') })));
    const output = await run(`docker exec shop-worker mount -t tmpfs none /etc/containerd/certs.d
      kind -q load image-archive app.tar --name shop
      docker exec shop-worker umount /etc/containerd/certs.d
      docker cp site shop-control-plane:/opt/copy; docker cp shop-control-plane:/opt/copy/. back; cat back/index.html
      docker ps --filter label=io.x-k8s.kind.role=worker --format '{{.Names}}'
      docker exec -u 1000 -e A=b -w /opt shop-worker sh -c 'echo $(id -u) $A $PWD'`);
    expect(output).toBe('hello\nshop-worker\n1000 b /opt');
  });

  test.each([
    ['65534', '65534 65534 /'],
    ['nobody:7', '65534 7 /'],
    ['4000', '4000 0 /'],
  ])('docker exec -u %s has the group and the home that Docker gives', async (user, expected) => {
    expect(await run(`docker exec -u ${user} shop-worker sh -c 'echo $(id -u) $(id -g) $HOME'`)).toBe(expected);
  });

  test("docker inspect has the ID of a node's first process", async () => {
    const ofHost = await run(`readlink /proc/$(docker inspect --format '{{ .State.Pid }}' shop-worker)/ns/net`);
    expect(ofHost).toBe(await run('docker exec shop-worker readlink /proc/1/ns/net'));
  });

  test('docker pauses, stops and starts a node', async () => {
    const state = `docker inspect --format '{{.State.Status}}' shop-worker`;
    const request = `curl -sf --noproxy '*' --max-time 1 127.0.0.1:${port} || echo down`;
    expect(await run(`docker pause shop-worker; ${state}; ${request}`)).toBe('shop-worker\npaused\ndown');
    expect(await run(`docker unpause shop-worker; ${state}`)).toBe('shop-worker\nrunning');
    expect(await page()).toBe('hello');
    expect(await run(`docker stop shop-worker; ${state}; ${request}`)).toBe('shop-worker\nexited\ndown');
    expect(await run('kubectl get --raw /readyz; docker start shop-worker')).toBe('okshop-worker');
    expect(await page()).toBe('hello');
  });

  test('exports its logs, and keeps its node names through a restart, a new worker and a restore', async () => {
    expect(await run('kind export logs --name shop logs; ls logs | grep shop')).toBe(
      'logs\nshop-control-plane\nshop-worker',
    );
    await run('coxswain stop shop; coxswain start shop --workers 2');
    expect([await page(), await node('worker2', '.metadata.name')]).toEqual(['hello', 'shop-worker2']);
    await run('coxswain start shop --workers 1; coxswain save shop shop.tar; kind delete cluster --name shop');
    await run('coxswain create copy --from shop.tar');
    expect(await run('kubectl get nodes -o name')).toBe('node/shop-control-plane\nnode/shop-worker');
  });
});
