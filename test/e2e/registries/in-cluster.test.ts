import { readFileSync } from 'node:fs';
import path from 'node:path';
import { MockHost } from '../../support/registries/mock-host.ts';

jest.setTimeout(240_000);
const host = new MockHost();
const onNode = (script: string, input = ''): Promise<string> =>
  host.coxswain(['shell', '--', 'sh', '-c', script], { input });

const serviceAddress = '10.96.0.50';
const registries = ['localhost:5003', 'localhost:5443', '127.0.0.1:30500', `${serviceAddress}:5003`];

async function startRegistry(): Promise<void> {
  const program = readFileSync(path.join(__dirname, '../../support/registries/node-registry.cjs'), 'utf8');
  await onNode('cat > /tmp/registry.cjs && setsid -f node /tmp/registry.cjs > /tmp/registry.log 2>&1', program);
  const nodeAddress = await host.kubectl(['get', 'nodes', '-o=jsonpath={.items[0].status.addresses[0].address}']);
  const service = `
apiVersion: v1
kind: Service
metadata: {name: registry}
spec: {type: NodePort, clusterIP: ${serviceAddress}, ports: [{port: 5003, nodePort: 30500}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: registry, labels: {kubernetes.io/service-name: registry}}
addressType: IPv4
endpoints: [{addresses: [${nodeAddress}]}]
ports: [{port: 5003}]`;
  await host.kubectl(['create', '-f', '-'], service);
  const directory = `/etc/containerd/certs.d/${serviceAddress}:5003`;
  await onNode(`mkdir -p ${directory} && cat > ${directory}/hosts.toml`, `[host."http://${serviceAddress}:5003"]`);
  await onNode('until curl -s -m 2 127.0.0.1:30500; do sleep 0.5; done');
}

async function createPullSecret(name: string, password: string): Promise<void> {
  const auths = Object.fromEntries(registries.map((registry) => [registry, { username: 'user', password }]));
  const content = `--from-literal=.dockerconfigjson=${JSON.stringify({ auths })}`;
  await host.kubectl(['create', 'secret', 'generic', name, '--type=kubernetes.io/dockerconfigjson', content]);
}

beforeAll(() => host.start());
afterAll(() => host.stop());

describe.each([
  // The host has a registry at port 5003 too, whose images have their full names in /id.
  { flag: '--offline=false', ids: ['localhost:5003/app:1', ...registries.slice(1)] },
  { flag: '--offline', ids: registries },
])('a cluster with $flag', ({ flag, ids }) => {
  beforeAll(async () => {
    await host.coxswain(['delete', '--all']);
    await host.create('registry', ['--quick', flag]);
    await startRegistry();
    await createPullSecret('right', 'secret');
    await createPullSecret('wrong', 'guessed');
  });

  test('pulls from a registry that runs in it', async () => {
    const pods = registries.map((registry) => ({ image: `${registry}/app:1`, secret: 'right' }));
    expect(await host.runPods(pods)).toEqual(ids);
  });

  test("reports that registry's own errors", async () => {
    const image = '127.0.0.1:30500/app:2';
    const [anonymous, refused, untrusted] = await host.runPods([image, { image, secret: 'wrong' }, 'm-k8s:5443/app:2']);
    expect(anonymous).toContain('no basic auth credentials');
    expect(refused).toContain('401 Unauthorized');
    expect(untrusted).toContain('x509');
  });
});
