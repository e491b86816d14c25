import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { forbiddenAddresses, mockAddress, MockHost } from '../../support/registries/mock-host.ts';

jest.setTimeout(240_000);
const host = new MockHost();
const write = (name: string, text: string): void =>
  writeFileSync(path.join(host.directory, name), text, { mode: 0o755 });
const onNode = (...command: string[]): Promise<string> => host.coxswain(['shell', 'm-k8s', '--', ...command]);
const downloads = (): readonly string[] => host.takeRequests().filter((line) => / GET \S+\/v2\/.+\/sha256:/.test(line));

async function digestOf(repository: string, registry = 'plain.test'): Promise<string> {
  const fetchScript = `fetch('https://${registry}/v2/${repository}/manifests/1', { headers: { authorization: 'Bearer t' } })
    .then(({ headers }) => console.log(headers.get('docker-content-digest')))`;
  return (
    await host.run([process.execPath, '-e', fetchScript], { env: { NODE_EXTRA_CA_CERTS: host.caFile } })
  ).stdout.trim();
}

async function createPullSecret(): Promise<void> {
  const login = { username: 'user', password: 'secret' };
  const auths = JSON.stringify({ auths: { 'private.test': login, 'https://scheme.test': login } });
  const flags = ['--type=kubernetes.io/dockerconfigjson', `--from-literal=.dockerconfigjson=${auths}`];
  await host.kubectl(['create', 'secret', 'generic', 'login', ...flags]);
}

/** Replaces the previous suite's cluster. The host's image cache stays. */
async function replaceCluster(...args: Parameters<MockHost['create']>): Promise<void> {
  await host.coxswain(['delete', '--all']);
  await host.create(...args);
}

beforeAll(async () => {
  await host.start();
  write('bin/docker-credential-mock', `#!/bin/sh\necho '{"Username":"user","Secret":"secret"}'\n`);
  const auths = {
    'ecr.test': { auth: btoa('user:secret') },
    'acr.test': { auth: btoa('00000000-0000-0000-0000-000000000000:'), identitytoken: 'refresh' },
  };
  write('home/.docker/config.json', JSON.stringify({ credHelpers: { 'helper.test': 'mock' }, auths }));
});
afterAll(() => host.stop());

describe('a cluster behind a proxy on the loopback', () => {
  const results = new Map<string, string | undefined>();
  const runs = {
    redis: 'registry-1.docker.io/library/redis:latest',
    'nginx:1.26': 'registry-1.docker.io/library/nginx:1.26',
    'registry.k8s.io/team/app:1': 'backend.test/team/app:1',
    'plain.test/team/app:moving': 'plain.test/team/app:moving (first push)',
    ...Object.fromEntries(
      [
        ...['ghcr.io', 'quay.io'].map((registry) => `${registry}/team/app:1`),
        ...['ecr', 'plain', 'private', 'scheme', 'helper', 'acr', 'behind-proxy'].map(
          (name) => `${name}.test/team/app:1`,
        ),
        ...['team/zstd:1', 'team/my_app:1', 'team/my/app:1', 'nginx:latest'].map((name) => `plain.test/${name}`),
        ...['plain.test/twin/a:1', 'plain.test/twin/b:1', 'localhost:5003/app:1'],
      ].map((name) => [name, name]),
    ),
  };
  let requests: readonly string[] = [];

  beforeAll(async () => {
    const proxy = { HTTPS_PROXY: 'http://user:secret@127.0.0.1:3128', NO_PROXY: 'plain.test,evil.test' };
    const logins = ['ecr', 'helper', 'acr'].map((name) => `--registry-login=${name}.test`);
    await replaceCluster('first', ['--quick', ...logins], { NODE_EXTRA_CA_CERTS: host.caFile, ...proxy });
    await createPullSecret();
    const images = [...Object.keys(runs), 'limited.test/team/app:1', 'evil.test/team/app:1'];
    const policy = (image: string): 'Always' | 'IfNotPresent' => (image === 'nginx:1.26' ? 'IfNotPresent' : 'Always');
    const outputs = await host.runPods(
      images.map((image) => ({ image, secret: 'login', imagePullPolicy: policy(image) })),
    );
    images.forEach((image, at) => results.set(image, outputs[at]));
    requests = host.takeRequests();
  });

  test.each(Object.entries(runs))('%s runs %s', (image, id) => {
    expect(results.get(image)).toBe(id);
  });

  test('containerd makes every request, through the proxy unless NO_PROXY names the registry', () => {
    const agents = requests.filter((line) => !line.startsWith('CONNECT')).map((line) => line.split(' ')[3]);
    expect(agents.filter((agent) => agent?.startsWith('containerd/') !== true)).toEqual([]);
    expect(requests).toEqual(expect.arrayContaining(['CONNECT ghcr.io:443', 'CONNECT cdn01.quay.io:443']));
    expect(requests).not.toContain('CONNECT plain.test:443');
  });

  test('a rate limit is reported, and costs no GET request, which Docker Hub would count', () => {
    expect(results.get('limited.test/team/app:1')).toMatch(/^FAILS: .*429 Too Many Requests/);
    expect(requests.filter((line) => line.startsWith('429 GET'))).toEqual([]);
  });

  test("a registry cannot redirect a node to the host's loopback", () => {
    expect(results.get('evil.test/team/app:1')).toMatch(/^FAILS/);
    expect(requests.filter((line) => line.includes(' loopback.test'))).toEqual([]);
  });

  test("an image has its registry's digest, also when its index has no media type", async () => {
    const [app, pinned, untyped] = await Promise.all(
      ['app', 'pinned', 'untyped'].map((name) => digestOf(`team/${name}`)),
    );
    expect(await host.runPods([`plain.test/team/pinned@${pinned}`, `plain.test/team/untyped@${untyped}`])).toEqual([
      'plain.test/team/pinned:1',
      'plain.test/team/untyped:1',
    ]);
    expect(await onNode('crictl', 'inspecti', 'plain.test/team/app:1')).toContain(`plain.test/team/app@${app}`);
  });

  test('a tag moves, and no built-in image was used', async () => {
    write('moved', '');
    expect(await host.runPods(['plain.test/team/app:moving'])).toEqual(['plain.test/team/app:moving (second push)']);
    expect(await host.events('BuiltInImage')).toEqual([]);
  });

  test("pods reach the internet, but not the host's loopback, a metadata service, or cluster addresses outside", async () => {
    const targets = ['web.example', '169.254.53.2', '169.254.53.3', ...forbiddenAddresses];
    const script = `for to in ${targets.join(' ')}; do (timeout 5 wget -qO- http://$to:8000/ > /dev/null 2>&1 && echo $to) & done; wait`;
    const fetchScript = `timeout 3 wget -qO- 'http://192.168.213.1:5000/credentials?registry=ecr.test' 2>&1; echo`;
    const image = 'plain.test/team/app:1';
    host.takeRequests();
    const [ofPod, ofNode, login] = await host.runPods([
      { image, script },
      { image, script: script.replace('web.example', mockAddress), hostNetwork: true },
      { image, script: fetchScript, hostNetwork: true },
    ]);
    expect([ofPod, ofNode, login]).toEqual(['web.example', mockAddress, expect.stringContaining('403')]);
    expect(new Set(host.takeRequests().filter((line) => line.startsWith('web')))).toEqual(
      new Set([`web ${mockAddress}`]),
    );
  });
});

describe('a second cluster, with its CA in SSL_CERT_FILE and with mirrors', () => {
  const images = ['redis', 'plain.test/twin/a:1', 'plain.test/twin/b:1'];
  const privateImage = 'private.test/team/app:1';

  beforeAll(async () => {
    await replaceCluster('earlier', ['--quick'], { SSL_CERT_FILE: host.caFile });
    await createPullSecret();
    await host.runPods([...images, { image: privateImage, secret: 'login' }]);
    const mirrors = ['--mirror=example.org=https://mirror.test', '--mirror=example.net=http://127.0.0.1:5003'];
    const flags = ['--quick', '--workers=1', '--registry-login=scheme.test', ...mirrors];
    await replaceCluster('second', flags, { SSL_CERT_FILE: host.caFile });
    await createPullSecret();
  });

  test('downloads nothing that an earlier one pulled, and still resolves tags at the registry', async () => {
    host.takeRequests();
    const pods = images.map((image, at) => ({ image, nodeName: at === 1 ? 'm-k8s' : 'w1-k8s' }));
    expect(await host.runPods(pods)).toEqual(['registry-1.docker.io/library/redis:latest', ...images.slice(1)]);
    const requests = host.takeRequests();
    expect(requests.filter((line) => line.includes('sha256:'))).toEqual([]);
    expect(requests).toContainEqual(expect.stringContaining('200 HEAD plain.test/v2/twin/a/manifests/1'));
  });

  test("gives a private image's cached layers only to a pull with credentials", async () => {
    const image = privateImage;
    const digest = await digestOf('team/app', 'private.test');
    host.takeRequests();
    const denied = expect.stringMatching(/^FAILS: .*401 Unauthorized/) as string;
    expect(await host.runPods([image, `private.test/team/app@${digest}`])).toEqual([denied, denied]);
    expect(await host.runPods([{ image, secret: 'login' }])).toEqual([image]);
    expect(downloads()).toEqual([]);
  });

  test('downloads a layer once for two nodes that pull it at the same time', async () => {
    host.takeRequests();
    const pods = ['m-k8s', 'w1-k8s'].map((nodeName) => ({ image: 'ghcr.io/other/app:1', nodeName }));
    expect(await host.runPods(pods)).toEqual(['ghcr.io/other/app:1', 'ghcr.io/other/app:1']);
    const blobs = downloads().filter((line) => line.startsWith('200'));
    expect([blobs.length, new Set(blobs).size]).toEqual([4, 4]);
  });

  test('unpacks an image once for two nodes, each of which lists it by itself', async () => {
    const image = 'plain.test/shared:1';
    const script = 'stat -c %i /id';
    const [first] = await host.runPods([{ image, nodeName: 'm-k8s', script }]);
    expect(await host.coxswain(['shell', 'w1-k8s', '--', 'crictl', 'images'])).not.toContain('plain.test/shared');
    expect(await host.runPods([{ image, nodeName: 'w1-k8s', script }])).toEqual([first]);
    await host.coxswain(['shell', 'm-k8s', '--', 'crictl', 'rmi', image]);
    expect(await host.runPods([{ image, nodeName: 'w1-k8s', imagePullPolicy: 'Never' }])).toEqual([image]);
  });

  test('pulls from mirrors, also from one on the loopback', async () => {
    const outputs = await host.runPods(['example.org/app:1', 'example.net/app:1']);
    expect(outputs).toEqual(['mirror.test/app:1', '127.0.0.1:5003/app:1']);
  });

  test("does not use the user's login for a registry that was not named, and says how to name it", async () => {
    expect(await host.runPods(['ecr.test/team/app:1'])).toEqual([
      expect.stringMatching(/^FAILS: .*"coxswain start --registry-login scheme.test --registry-login ecr.test"/),
    ]);
  });

  test('uses a login that is made while it runs', async () => {
    mkdirSync(path.join(host.directory, 'home/.config/containers'), { recursive: true });
    write(
      'home/.config/containers/auth.json',
      JSON.stringify({ auths: { 'scheme.test': { auth: btoa('user:secret') } } }),
    );
    expect(await host.runPods(['scheme.test/team/late:1'])).toEqual(['scheme.test/team/late:1']);
  });
});

describe('a cluster whose packets to Docker Hub are dropped', () => {
  const drop = (verb: string): Promise<unknown> =>
    host.run(['iptables', verb, 'INPUT', '-p', 'tcp', '-d', mockAddress, '--dport', '443', '-j', 'DROP']);

  test('fails to pull nginx with advice, and runs the real one when the network is back', async () => {
    await host.coxswain(['delete', '--all']);
    await drop('-A');
    await host.create('third', ['--quick', `--ca=${host.caFile}`]);
    const pod = { image: 'nginx:1.26', imagePullPolicy: 'IfNotPresent' } as const;
    expect(await host.runPods([pod])).toEqual([expect.stringMatching(/^FAILS: .*"coxswain start --offline"/)]);
    expect(await host.events('BuiltInImage')).toEqual([]);
    await drop('-D');
    expect(await host.runPods([pod])).toEqual(['registry-1.docker.io/library/nginx:1.26']);
  });
});

describe("a cluster that does not trust the registries' CA", () => {
  test('reports the error of the certificate, also for nginx', async () => {
    await replaceCluster('untrusting', ['--quick']);
    const failed = expect.stringMatching(/^FAILS: .*x509/) as string;
    expect(await host.runPods(['plain.test/team/app:1', 'nginx:1.26'])).toEqual([failed, failed]);
  });
});

describe('a cluster that is restarted with --offline', () => {
  test('contacts nothing', async () => {
    await replaceCluster('fourth', ['--quick', `--ca=${host.caFile}`]);
    await host.coxswain(['start', 'fourth', '--offline']);
    host.takeRequests();
    const script = `timeout 3 wget -qO- http://${mockAddress}:8000/ 2> /dev/null || printf isolated`;
    expect(await host.runPods([{ image: 'busybox', script }, 'redis', 'localhost:5003/app:1'])).toEqual([
      'isolated',
      expect.stringMatching(/^FAILS: .*image redis:latest is not in this cluster.*"coxswain load IMAGE"/),
      expect.stringMatching(/^FAILS: .*the cluster is offline/),
    ]);
    expect(await host.events('BuiltInImage')).toContainEqual(expect.stringMatching(/^Normal: .*"busybox".* offline$/));
    expect(host.takeRequests()).toEqual([]);
  });
});
