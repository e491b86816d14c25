import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { installDocker } from '../../../pkg/cluster/drivers/namespaces/docker-engine.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import type { ListedImage } from '../../../pkg/cluster/images/list-images.ts';
import { sampleImage, sampleLayoutFiles, tarOf } from '../../../pkg/cluster/images/testing/sample-images.ts';
import { blockOf, repository } from '../../repository/docs/code-blocks.ts';
import { MockHost } from '../../support/registries/mock-host.ts';
import { busyboxLayers } from '../../support/registries/mock-registries.ts';

jest.setTimeout(300_000);
const host = new MockHost();
const file = (name: string): string => path.join(host.directory, name);
const cache = path.join(repository, '.coxswain/cache');
let engineEnded: Promise<unknown> = Promise.resolve();
let env: Readonly<Record<string, string>> = {};

async function shell(script: string): Promise<string> {
  const { code, stdout, stderr } = await host.run(['bash', '-euc', script], { env });
  if (code !== 0) throw new Error(`${script} exited with ${code}: ${stdout}${stderr}`);
  return stdout;
}

/** Writes an OCI archive of images whose file /id holds their name and `version`. Returns their digests. */
function writeArchive(version: string, ...names: readonly string[]): readonly string[] {
  const below = busyboxLayers(path.join(cache, 'layout'));
  const images = Object.fromEntries(names.map((name) => [name, sampleImage(`${name} ${version}`, { below })]));
  writeFileSync(file('images.tar'), tarOf(sampleLayoutFiles(images, 'index')));
  return Object.values(images).map(({ index }) => index.digest);
}

/** The user's Docker Engine. It builds and pushes, and runs no containers. */
async function startEngine(): Promise<void> {
  const programs = (await mustRun(path.join(repository, 'test/support/docker/fetch-docker.sh'), [cache])).trim();
  const PATH = [programs, file('bin'), process.env['PATH']].filter(Boolean).join(':');
  env = { PATH, DOCKER_HOST: `unix://${file('docker.sock')}`, SSL_CERT_FILE: host.caFile };
  // It ends with its PID namespace when the file "stop" appears.
  const script = `mount -t tmpfs tmpfs /run
score=--oom-score-adjust; dockerd --help | grep -q -e $score && score=$score=0 || score=
dockerd --host=$DOCKER_HOST --data-root=$PWD/docker --bridge=none --iptables=false $score &
while [ ! -e stop ] && [ -e /proc/$! ]; do sleep 0.2; done`;
  const namespaces = ['unshare', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc', 'sh', '-c', script];
  engineEnded = host.run(namespaces, { env });
  while (!existsSync(file('docker.sock'))) await delay(100);
}

beforeAll(async () => {
  await host.start();
  await startEngine();
  // The mock host cannot reach Debian's packages, so the nodes' Docker Engine is downloaded here.
  mkdirSync(file('node-bin'));
  const deployDirectory = path.join(repository, 'deploy');
  await installDocker({ deployDirectory, cache, progress: () => undefined }, file('node-bin'));
  const start = `exec ${process.execPath} ${repository}/dist/coxswain/start.cjs`;
  writeFileSync(file('bin/coxswain'), `#!/bin/sh\n${start} "$@"\n`, { mode: 0o755 });
  writeFileSync(file('bin/kubectl'), `#!/bin/sh\n${start} kubectl "$@"\n`, { mode: 0o755 });
  mkdirSync(file('my-app'));
  writeFileSync(file('my-app/Dockerfile'), 'FROM plain.test/base:1\nCOPY id /id\nCMD ["sleep", "3600"]\n');
});
afterAll(async () => {
  writeFileSync(file('stop'), '');
  await engineEnded;
  await host.stop();
});

describe.each([
  ['containerd', ['m-k8s', 'w1-k8s'], ['--quick', '--workers=1']],
  ['docker', ['m-k8s'], ['--runtime=docker', '--workers=0', '--etcd-members=1']],
])('with %s', (runtime, nodes, flags) => {
  beforeAll(async () => {
    await host.create('default', ['--registry', '--registry-login=ecr.test', `--ca=${host.caFile}`, ...flags]);
  });
  afterAll(() => host.coxswain(['delete', '--all']));

  test('every image of an archive is on every node, also after it was loaded again', async () => {
    const names = ['localhost/nginx:latest', 'docker.io/library/nginx:1.26', 'plain.test/app:1'];
    writeArchive('first', ...names);
    await host.coxswain(['load', 'images.tar']);
    const [digest] = writeArchive('second', ...names);
    expect(await host.coxswain(['load', 'images.tar'])).toContain('replaced on m-k8s');
    const never = nodes.flatMap((nodeName) =>
      names.map((image) => ({ image, nodeName, imagePullPolicy: 'Never' }) as const),
    );
    // While another pod pulls an image, the kubelet does not treat it as preloaded.
    const preloaded = await host.runPods(never);
    expect([...preloaded, ...(await host.runPods([...names, `localhost/nginx@${digest}`]))]).toEqual(
      [...never.map(({ image }) => image), ...names, names[0]].map((name) => `${name} second`),
    );
    expect(await host.events('BuiltInImage')).toEqual([]);
  });

  test("other images come from their registries, with a pull secret or the host's login", async () => {
    const auths = { 'ecr.test': { auth: btoa('user:secret') } };
    writeFileSync(file('home/.docker/config.json'), JSON.stringify({ auths }));
    const login = ['--docker-server=private.test', '--docker-username=user', '--docker-password=secret'];
    await host.kubectl(['create', 'secret', 'docker-registry', 'login', ...login]);
    const images = ['private.test/app:1', 'ecr.test/app:1', 'localhost:5003/app:1'];
    expect(await host.runPods([...images, 'busybox'].map((image) => ({ image, secret: 'login' })))).toEqual([
      ...images,
      'registry-1.docker.io/library/busybox:latest',
    ]);
  });

  test('the guide loads an image from Docker', async () => {
    writeFileSync(file('my-app/id'), 'loaded');
    await shell(blockOf('docs/images.md', 'coxswain load app:1'));
    expect(await host.runPods([{ image: 'app:1', imagePullPolicy: 'Never' }])).toEqual(['loaded']);
  });

  test('the guide lists, tags and removes an image', async () => {
    const output = await shell(blockOf('docs/images.md', 'coxswain image list'));
    expect(output).toMatch(/docker\.io\/library\/app:1 .* loaded +all\n/);
    expect(output).toContain('removed: docker.io/library/nginx:1.21.4');
    expect(await host.coxswain(['image', 'ls', '--all', '-o', 'name'])).not.toContain('nginx:1.21.4');
  });

  test('a replaced build leaves the nodes, and a pulled image can be tagged for all of them', async () => {
    const listed = async (): Promise<readonly ListedImage[]> =>
      JSON.parse(await host.coxswain(['image', 'list', '-o', 'json'])) as ListedImage[];
    writeArchive('former', 'plain.test/rebuilt:1');
    await host.coxswain(['load', 'images.tar']);
    const formerId = (await listed()).find(({ name }) => name === 'plain.test/rebuilt:1')?.id;
    writeArchive('current', 'plain.test/rebuilt:1');
    await host.coxswain(['load', 'images.tar']);
    expect(formerId).toMatch(/^sha256:/);
    expect((await listed()).map(({ id }) => id)).not.toContain(formerId);
    if (runtime !== 'containerd') return;
    await host.runPods([{ image: 'plain.test/pulled:1', nodeName: 'm-k8s' }]);
    await host.coxswain(['image', 'tag', 'plain.test/pulled:1', 'copy:1']);
    const pod = { image: 'copy:1', nodeName: 'w1-k8s', imagePullPolicy: 'Never' } as const;
    expect(await host.runPods([pod])).toEqual(['plain.test/pulled:1']);
  });

  test('the guide pushes to the local registry, which is announced, and whose tags move', async () => {
    const announced = await host.kubectl([
      'get',
      '-n',
      'kube-public',
      'configmap',
      'local-registry-hosting',
      '-o',
      'json',
    ]);
    expect(JSON.parse(announced)).toMatchObject({ data: { 'localRegistryHosting.v1': 'host: "localhost:5001"\n' } });
    for (const text of ['first push', 'second push']) {
      writeFileSync(file('my-app/id'), text);
      await shell(blockOf('docs/images.md', 'docker push').replace(/^coxswain create.*/, ''));
      expect(await host.runPods(['localhost:5001/app:dev'])).toEqual([text]);
    }
    expect(await host.runPods(['localhost:5001/absent'])).toEqual([
      expect.stringContaining('push it to localhost:5001'),
    ]);
  });
});
