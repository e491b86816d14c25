// Offline clusters of one user reach each other, and the loopback ports that a test allows.
import { createServer, type Server } from 'node:http';
import path from 'node:path';
import { listen } from '../../../pkg/base/http/listen.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { blockOf } from '../../repository/docs/code-blocks.ts';
import { cli, repository } from '../../support/checkout.ts';

jest.setTimeout(900_000);
const directory = temporaryDirectory('links-');
const env = {
  ...process.env,
  XDG_STATE_HOME: directory,
  KUBECONFIG: path.join(directory, 'config'),
  COXSWAIN_OFFLINE: '1',
};
const servers: Server[] = [];

function coxswain(args: readonly string[], input = ''): Promise<string> {
  return mustRun(process.execPath, [cli, ...args], { env, input });
}

/** Runs the commands of the manual's block that contains `marker`. */
function followManual(marker: string): Promise<string> {
  const functions = 'coxswain() { "$node" "$cli" "$@"; }; kubectl() { coxswain kubectl "$@"; }';
  const script = `${functions}\n${blockOf('docs/networking.md', marker)}`;
  return mustRun('sh', ['-ec', script], { env: { ...env, node: process.execPath, cli, COXSWAIN_CLUSTER: 'hub' } });
}

function inHubPod(script: string, input?: string): Promise<string> {
  return coxswain(
    ['kubectl', '--context=coxswain-hub', 'exec', '--stdin', 'client', '--', 'node', '-e', script],
    input,
  );
}

/** Prints the names of the nodes. Like Argo CD, it takes only a kubeconfig's server, CA and credentials. */
const listNodes = `const text = require('fs').readFileSync(0, 'utf8');
  const field = (name) => new RegExp(name + ': (\\\\S+)').exec(text)[1];
  const [ca, cert, key] = ['authority', 'client-certificate', 'client-key'].map((name) => atob(field(name + '-data')));
  require('https').get(field('server') + '/api/v1/nodes', { ca, cert, key }, async (response) => {
    const { items } = await require('stream/consumers').json(response);
    process.stdout.write(items.map(({ metadata }) => metadata.name).join());
  });`;

async function serve(reply: string): Promise<number> {
  const server = createServer((_, response) => response.end(reply));
  servers.push(server);
  return listen(server, { host: '127.0.0.1', port: 0 });
}

function fetchFromHub(ports: readonly number[]): Promise<string> {
  const urls = ports.map((port) => `http://host.coxswain.internal:${port}`);
  return inHubPod(`const get = (url) => fetch(url).then((response) => response.text(), () => 'closed');
    Promise.all(${JSON.stringify(urls)}.map(get)).then((replies) => process.stdout.write(replies.join()))`);
}

async function waitForClient(): Promise<void> {
  await coxswain(['kubectl', '--context=coxswain-hub', 'wait', '--for=condition=Ready', 'pod/client', '--timeout=5m']);
}

beforeAll(async () => {
  await coxswain(['create', 'hub', '--quick']);
  const command = ['node', '-e', "process.on('SIGTERM', process.exit); setInterval(() => {}, 1e6)"];
  await coxswain(['kubectl', 'run', 'client', '--image=coxswain:current', '--command', '--', ...command]);
  await waitForClient();
});
afterAll(async () => {
  for (const server of servers) server.close();
  await coxswain(['delete', '--all', '--force']);
});

test('a pod reaches a later cluster by both names, also after restarts with an older certificate', async () => {
  await coxswain(['kind', 'create', 'cluster', '--name=spoke']);
  const kubeconfigs = [
    await coxswain(['kubeconfig', 'spoke', '--internal']),
    await coxswain(['kind', 'get', 'kubeconfig', '--name=spoke', '--internal']),
  ];
  for (const kubeconfig of kubeconfigs) expect(await inHubPod(listNodes, kubeconfig)).toBe('spoke-control-plane');
  expect(await followManual('spoke --internal')).toBe('secret/spoke created\n');

  const reissue = `rm /etc/kubernetes/pki/apiserver.{crt,key}
    kubeadm init phase certs apiserver --apiserver-cert-extra-sans=127.0.0.1`;
  await coxswain(['shell', '--name=spoke', '--', 'bash', '-ec', reissue]);
  for (const name of ['spoke', 'hub']) {
    await coxswain(['stop', name]);
    await coxswain(['start', name]);
  }
  await waitForClient();
  for (const kubeconfig of kubeconfigs) expect(await inHubPod(listNodes, kubeconfig)).toBe('spoke-control-plane');
  await coxswain(['delete', 'spoke']);
});

test('a fork and a restored cluster reach their source only by a link that the user names', async () => {
  const reachesHub = (name: string): Promise<string> => {
    const script = 'curl -ks -o /dev/null https://hub.api.coxswain.internal:6443 && echo yes || echo no';
    return coxswain(['shell', `--name=${name}`, '--', 'sh', '-c', script]);
  };
  await coxswain(['fork', 'hub', 'copy']);
  expect(await reachesHub('copy')).toBe('no\n');
  await followManual('--link=');
  expect(await reachesHub('copy')).toBe('yes\n');
  const file = path.join(directory, 'copy.tar');
  await coxswain(['save', 'copy', file]);
  await coxswain(['delete', 'copy']);
  await coxswain(['create', 'restored', `--from=${file}`]);
  expect(await reachesHub('restored')).toBe('no\n');
  await coxswain(['delete', 'restored']);
});

test('a library leaves the pods of a cluster that it has found', async () => {
  const readStart = (): Promise<string> =>
    inHubPod("process.stdout.write(require('fs').readFileSync('/proc/1/stat', 'utf8').split(' ')[21])");
  const started = await readStart();
  const script = `require(${JSON.stringify(repository)}).startCluster({ stateDirectory: process.argv[1] })
    .then((cluster) => cluster.stop())`;
  await mustRun(process.execPath, ['-e', script, path.join(directory, 'coxswain/clusters/hub')], { env });
  expect(await readStart()).toBe(started);
});

test('loopback ports open and close one by one, also in parallel, and no node restarts', async () => {
  const ports = [await serve('first'), await serve('second'), await serve('third')];
  await inHubPod("require('fs').writeFileSync('/tmp/marker', 'same container')");
  await Promise.all(ports.slice(0, 2).map((port) => coxswain(['start', 'hub', `--host-loopback-port=${port}`])));
  await followManual('--close-host-loopback-port');
  expect(await fetchFromHub(ports)).toBe('first,second,closed');
  await coxswain(['start', 'hub', `--close-host-loopback-port=${ports[0]}`]);
  expect(await fetchFromHub(ports)).toBe('closed,second,closed');
  await coxswain(['start', 'hub', '--host-loopback-port=none']);
  expect(await fetchFromHub(ports)).toBe('closed,closed,closed');
  expect(await inHubPod("process.stdout.write(require('fs').readFileSync('/tmp/marker'))")).toBe('same container');
});

test("the library's temporary cluster has both features", async () => {
  const port = await serve('served');
  const script = `const { execFileSync } = require('child_process');
    require(${JSON.stringify(repository)}).startCluster({ temporary: true, quick: true }).then(async (cluster) => {
      const curl = async (address) => (await cluster.nodes[0].exec(['curl', '-s', address])).stdout || 'closed';
      const address = await cluster.allowHostLoopbackPort(${port});
      console.log(await curl(address));
      await cluster.closeHostLoopbackPort(${port});
      console.log(await curl(address));
      const exec = ['kubectl', '--context=coxswain-hub', 'exec', '--stdin', 'client', '--', 'node', '-e'];
      const input = cluster.internalKubeconfig();
      console.log(String(execFileSync(process.execPath, [process.argv[1], ...exec, process.argv[2]], { input })));
      await cluster.stop();
    });`;
  const output = await mustRun(process.execPath, ['-e', script, cli, listNodes], { env });
  expect(output).toBe('served\nclosed\nm-k8s\n');
});
