import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { blockOf } from '../../repository/docs/code-blocks.ts';
import { apply, eventually, kubeconfig, kubectl, clusterNode, readyPods, repository, tryKubectl } from './cluster.ts';
import { useCluster } from './use-cluster.ts';
import { shellQuote } from '../../../pkg/base/shell/quote.ts';

useCluster('shared');

const folder = temporaryDirectory('pages-');

/** Runs commands from the documentation in this checkout. Throws if one fails. */
async function run(commands: string): Promise<string> {
  const script = `cd ${shellQuote(repository)}; export KUBECONFIG=${shellQuote(kubeconfig)}\n${commands}`;
  const { code, stdout, stderr } = await runCommand('bash', ['-euo', 'pipefail', '-c', script]);
  if (code !== 0) throw new Error(`the commands ended with ${code}: ${stdout}${stderr}`);
  return stdout;
}

async function runOn(name: string, commands: string): Promise<string> {
  const env = { KUBECONFIG: '/etc/kubernetes/admin.conf' };
  const { code, stdout, stderr } = await clusterNode(name).exec(['bash', '-euo', 'pipefail', '-c', commands], { env });
  if (code !== 0) throw new Error(`the commands ended with ${code}: ${stdout}${stderr}`);
  return stdout;
}

describe('a workload is reachable', () => {
  afterAll(async () => {
    await tryKubectl(['delete', 'ingress/page', 'service/web', 'deployment/web', '--ignore-not-found']);
  });

  test('from the host, through a load balancer', async () => {
    expect(await run(blockOf('docs/networking.md', 'kubectl expose'))).toContain('<title>Welcome to nginx!</title>');
  });

  test('from the nodes, through an Ingress', async () => {
    const rewrite = '--annotation=nginx.ingress.kubernetes.io/rewrite-target=/';
    await kubectl('create', 'ingress', 'page', '--rule=myapp.example.com/api*=web:8888', rewrite);
    const address = await eventually(
      'it has an address',
      () => kubectl('get', 'ingress', 'page', '-o', 'jsonpath={.status.loadBalancer.ingress[0].ip}'),
      (ip) => ip !== '',
    );
    const commands = blockOf('docs/networking.md', 'kubectl get ingress').replace('ADDRESS/', `${address}/`);
    expect(
      await eventually(
        'nginx responds',
        () => runOn('m-k8s', commands),
        (output) => output.includes('nginx!'),
      ),
    ).toContain(address);
  });
});

test('a snapshot of a PVC is taken', async () => {
  const claim = `apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
`;
  const user = `apiVersion: v1
kind: Pod
metadata: {name: data, labels: {run: data}}
spec:
  terminationGracePeriodSeconds: 0
  containers: [{name: main, image: busybox, command: [sleep, "3600"], volumeMounts: [{name: v, mountPath: /v}]}]
  volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]
`;
  await apply(claim + user);
  await readyPods('run=data', 1);
  expect(await run(blockOf('docs/storage.md', 'kind: VolumeSnapshot\n'))).toContain('condition met');
  await kubectl('delete', 'volumesnapshot/before-upgrade', 'pod/data', 'pvc/data');
});

test('manifests with the classes of other clusters work', async () => {
  await apply(blockOf('docs/migrating.md', 'kind: IngressClass'));
  await apply(blockOf('docs/migrating.md', 'kind: StorageClass'));
  await apply(`apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: k3d}
spec: {storageClassName: local-path, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: k3d, labels: {run: k3d}}
spec:
  terminationGracePeriodSeconds: 0
  containers: [{name: main, image: busybox, command: [sleep, "3600"], volumeMounts: [{name: v, mountPath: /v}]}]
  volumes: [{name: v, persistentVolumeClaim: {claimName: k3d}}]
`);
  await kubectl('create', 'ingress', 'k3d', '--class=contour', '--rule=k3d.test/=k3d:80');
  await readyPods('run=k3d', 1);
  await eventually(
    'the Ingress has an address',
    () => kubectl('get', 'ingress', 'k3d', '-o', 'jsonpath={.status.loadBalancer.ingress[0].ip}'),
    (ip) => ip !== '',
  );
  await kubectl('delete', 'ingress/k3d', 'pod/k3d', 'pvc/k3d');
  await kubectl('delete', 'ingressclass/contour', 'storageclass/local-path');
});

test('the VerticalPodAutoscaler is installed', async () => {
  const [, file = ''] = blockOf('docs/reference/clusters.md', 'vpa.yaml').trim().split(' -f ');
  expect(await run(blockOf('docs/reference/clusters.md', 'vpa.yaml'))).toContain('created');
  await run(`kubectl delete -f ${file}`);
});

describe('on a node', () => {
  test('crictl shows containers, their logs and processes', async () => {
    const id = (await runOn('m-k8s', 'crictl ps --name kube-apiserver -q')).trim();
    expect(id).toMatch(/^\w{64}$/);
    const commands = blockOf('docs/troubleshooting.md', 'crictl ps -a').replaceAll(/\bID\b/g, id);
    expect(await runOn('m-k8s', commands)).toMatch(/CONTAINER +IMAGE[^]*\n\d+\n\w{64}\n$/);
  });

  test("sudo works, and etcdctl defaults to the node's etcd", async () => {
    const file = '/var/lib/page.db';
    const output = await runOn(
      'm-k8s',
      `sudo etcdctl snapshot save ${file}; sudo etcdctl snapshot status ${file}; rm ${file}`,
    );
    expect(output).toContain(`Snapshot saved at ${file}`);
  });

  test('an interactive shell always exits with 0, and a script exits with the code of its last command', async () => {
    // npx sets its own NODE variable.
    const ended = async (commands: string): Promise<string> =>
      (await run(`unset NODE; ${commands} > /dev/null 2>&1 && echo well || echo $?`)).trim();
    expect(await ended(`printf 'false\\nexit\\n' | script -qec 'make shell' /dev/null`)).toBe('well');
    expect(await ended(`make shell <<< 'exit 3'`)).toBe('2');
    expect(await ended(`make shell NODE=w9-k8s`)).toBe('2');
  });
});

describe('with a Docker Engine', () => {
  let docker = '';
  beforeAll(async () => {
    const programs = (await run('test/support/docker/fetch-docker.sh .cache')).trim();
    docker = `export PATH=${shellQuote(programs)}:$PATH\n`;
  }, 300_000);

  test('an engine starts for tests', async () => {
    const commands = blockOf('test/support/docker/README.md', 'engine.sh start').replaceAll(
      '/tmp/engine',
      `${folder}/engine`,
    );
    expect(await run(docker + commands)).toMatch(/Loaded image: \S*busybox:latest\n.* 20\d\d\n$/);
  });

  test('an image that it builds runs in the cluster', async () => {
    const project = path.join(folder, 'my-app');
    mkdirSync(project);
    writeFileSync(path.join(project, 'Dockerfile'), 'FROM docker.io/library/busybox:latest\nCMD ["sleep", "3600"]\n');
    const commands = blockOf('docs/images.md', 'coxswain load app:1')
      .replace('my-app', project)
      .replace('coxswain load', 'node dist/coxswain.cjs load --state-dir=.coxswain');
    await run(`${docker}export "$(test/support/docker/engine.sh start ${folder}/engine)"
trap 'test/support/docker/engine.sh stop ${folder}/engine' EXIT
${commands}`);
    await readyPods('run=app', 1);
    await kubectl('delete', 'pod', 'app', '--grace-period=1');
  });
});

test('the library starts a second cluster next to this one', async () => {
  // Inside the checkout, the package resolves by its own name, as in a project that installed it.
  const own = path.join(repository, '.cache/pages');
  rmSync(own, { recursive: true, force: true });
  mkdirSync(path.join(own, '.coxswain'), { recursive: true });
  try {
    cpSync(path.join(repository, '.coxswain/cache'), path.join(own, '.coxswain/cache'), {
      recursive: true,
      verbatimSymlinks: true,
    });
    const program = blockOf('docs/reference/library.md', 'startCluster').replace(
      'await cluster.stop',
      'console.log(process.env.KUBECONFIG);\n$&',
    );
    writeFileSync(path.join(own, 'start.mjs'), program);
    expect(await run(`cd ${shellQuote(own)}; ${shellQuote(process.execPath)} start.mjs`)).toContain('kubeconfig');
  } finally {
    rmSync(own, { recursive: true, force: true });
  }
}, 400_000);
