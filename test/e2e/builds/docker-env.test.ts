// `coxswain docker-env`, for an ordinary user whose host has neither an engine nor a network.
// The tests of Tilt and ko run if those are in PATH. conda-forge has both.
import { copyFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { must } from '../../../pkg/base/assert.ts';
import { installed, testWith } from '../../../pkg/base/testing/host-features.ts';
import { findExecutable } from '../../../pkg/cluster/host/find-executable.ts';
import { checkResult, mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { blockOf } from '../../repository/docs/code-blocks.ts';
import { Developer } from './developer.ts';

jest.setTimeout(600_000);

const developer = new Developer('user subordinate-ids');
const Dockerfile = `# syntax=docker/dockerfile:1
FROM busybox
COPY --parents text/* /
RUN ip route | grep 'default via 192.168.213.1 '
CMD ["cat", "/text/message"]
`;
const tiltFiles = {
  Tiltfile: "docker_build('example-app', '.')\nk8s_yaml('job.yaml')\n",
  'job.yaml': `apiVersion: batch/v1
kind: Job
metadata: {name: tilt}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: app, image: example-app}]}}}`,
};

const shell = async (script: string): Promise<string> => checkResult([script], await developer.withDocker(script));
const project = (message: string): string => developer.project({ Dockerfile, 'text/message': message });

/** The program may be in a directory that the user cannot read. */
function provide(program: string): void {
  copyFileSync(must(findExecutable(program), `${program} is installed`), path.join(developer.home, 'bin', program));
}

async function expectTiltToDeploy(message: string): Promise<void> {
  provide('tilt');
  await shell(`cd ${developer.project(tiltFiles, project(message))}; DO_NOT_TRACK=1 tilt ci --port=0 --timeout=3m >&2`);
  expect(await developer.coxswain('kubectl', 'logs', 'job/tilt')).toBe(message);
}

afterAll(() => developer.remove());

describe('a cluster of coxswain create', () => {
  beforeAll(() => developer.createCluster(['--quick', '--workers=1'], false));

  test("the manual's commands build an image that every node has when they return", async () => {
    const script = `cd ${project('first')}; ${blockOf('docs/images.md', 'coxswain docker-env')}`;
    checkResult([script], await developer.run(['sh', '-ec', script]));
    expect(await developer.coxswain('image', 'list')).toMatch(/library\/app:dev .* loaded +all/);
    expect(await developer.podOutput('app:dev')).toBe('first');
  });

  test('only the owner can open the socket', async () => {
    const socket = await shell('printf %s "$DOCKER_HOST"');
    const { uid, mode } = statSync(new URL(socket).pathname);
    expect(uid).toBe(statSync(developer.home).uid);
    expect(mode & 0o777).toBe(0o600);
  });

  test("the engine follows the cluster's images, and passes on tags and loads", async () => {
    await developer.build('-t', 'app:dev', project('second'));
    await shell('docker tag app:dev copy:1; docker save -o copy.tar copy:1; coxswain image remove copy:1');
    expect(await shell('docker images')).not.toContain('copy');
    await shell('docker load -i copy.tar; docker rmi copy:1');
    expect(await developer.podOutput('copy:1')).toBe('second');
  });

  test('the classic builder works too, and its base image does not become a loaded one', async () => {
    const context = developer.project({ Dockerfile: 'FROM busybox\nRUN ip route > /routes' });
    await shell(`DOCKER_BUILDKIT=0 docker --log-level=error build -t classic ${context}`);
    expect(await developer.podOutput('classic', 'cat /routes')).toContain('default via 192.168.213.1 ');
    expect(await developer.coxswain('image', 'list', '--all')).toMatch(/busybox:latest .* built-in/);
  });

  test('a failed build reports its step, and a container is refused', async () => {
    const context = developer.project({ Dockerfile: `FROM busybox\n${'# A long file\n'.repeat(20_000)}RUN exit 3` });
    await expect(shell(`docker build -t broken ${context}`)).rejects.toThrow(/failed to solve: .*exit code: 3/);
    await expect(shell('docker run app:dev')).rejects.toThrow(/only builds images/);
  });

  test.each([
    ['a global flag', 'docker --context default build -t route .'],
    ['a named context', 'docker context create named; env -u DOCKER_HOST docker --context named build -t route .'],
    ['an archive', 'tar -cz . | docker build -t route -'],
    [
      'the API',
      `tar -c . | curl -f --unix-socket "\${DOCKER_HOST#unix://}" -X POST -T - 'docker/build?version=2&t=route'`,
    ],
  ])('a build through %s gives the same files', async (route, command) => {
    const text = `${Dockerfile.replace('busybox', 'app:dev')}COPY Dockerfile /\n`;
    await shell(`cd ${developer.project({ Dockerfile: text }, project(route))}; ${command}`);
    expect(await developer.podOutput('route', 'cat /text/message /Dockerfile')).toBe(route + text);
  });

  test('a step can use host-gateway, two pivots, and what release 2.3.0 has accepted', async () => {
    const text = `FROM busybox AS first
COPY --parents a/./b/g /o/
FROM busybox
COPY --parents a/b/g /o/
RUN --mount=from=first,target=/first,z ls /o/a/b/g /first/o/b/g
RUN echo 127.0.0.1 added | tee -a /etc/hosts /etc/resolv.conf
RUN ! grep added /etc/hosts /etc/resolv.conf
RUN awk '/gateway|host.docker.internal/ { print $1 }' /etc/hosts | uniq -c | grep '^ *2 '`;
    const context = developer.project({ Dockerfile: text, 'a/b/g': '' });
    expect(await developer.withDocker(`docker build --add-host=gateway:host-gateway ${context}`)).toMatchObject({
      code: 0,
    });
  });

  test("the push of Tilt's tag is skipped only for this cluster's context", async () => {
    const push = 'docker push registry.invalid/app:tilt-0123456789abcdef';
    await expect(shell(push)).rejects.toThrow();
    expect(await shell(`docker tag app:dev registry.invalid/app:tilt-0123456789abcdef; ${push}`)).toContain('skips');
    await expect(shell(`KUBECONFIG=other ${push}`)).rejects.toThrow(/offline/);
  });

  testWith(installed('tilt'))('an unchanged Tiltfile needs no registry', () => expectTiltToDeploy('by Tilt'));

  testWith(installed('ko'), installed('go'))('ko publishes to ko.local', async () => {
    provide('ko');
    const goRoot = (await mustRun('go', ['env', 'GOROOT'])).trim();
    const module = developer.project({
      'go.mod': 'module example.test/hello\n',
      'main.go': 'package main\n\nfunc main() { print("by ko") }\n',
    });
    const variables = `PATH=${goRoot}/bin:$PATH KO_DOCKER_REPO=ko.local KO_DEFAULTBASEIMAGE=ko.local/base`;
    const image = await shell(`cd ${module}; docker tag app:dev ko.local/base; ${variables} ko build --sbom=none .`);
    expect(await developer.podOutput(image.trim())).toBe('by ko');
  });

  test('the variables outlast a prune and a restart, and a push reaches the local registry', async () => {
    const name = 'localhost:5001/pushed:1';
    // A connection that an earlier client has left open would keep the engine in use.
    await shell(`coxswain prune | grep 'Removed the build cache'; coxswain stop --force; coxswain start --registry
      docker build -t ${name} ${project('pushed')}; docker push ${name}`);
    const request = "fetch('http://127.0.0.1:5001/v2/pushed/manifests/1').then(({ status }) => console.log(status))";
    expect((await developer.run(['node', '-e', request])).stdout).toBe('200\n');
  });

  // The engine does not pull a layer that it has unpacked from an archive.
  test.each([
    ['tagged', 'curl_build t=tagged'],
    ['quiet', `docker tag "$(curl_build q=1 | grep -o 'sha256:[0-9a-f]*')" quiet`],
    ['buildkit', 'curl_build t=other; docker build --no-cache -t buildkit .'],
  ])('a %s build works on a base image whose layer came with another compression', async (name, command) => {
    const base = `localhost:5001/${name}-base:1`;
    const baseContext = developer.project({ Dockerfile: 'FROM busybox\nCOPY base /', base: name });
    const context = developer.project({ Dockerfile: `FROM ${base}\nCOPY version /`, version: ' build' });
    await shell(`cd ${baseContext}
      docker build --provenance=false -t ${base} -o type=image,push=true,store=false .
      docker build -t archived -o type=docker,compression=uncompressed,force-compression=true,dest=../base.tar .
      coxswain prune; docker load -i ../base.tar
      curl_build() { tar -c . | curl -f --unix-socket "\${DOCKER_HOST#unix://}" -X POST -T - "docker/build?$1"; }
      cd ${context}; ${command}`);
    expect(await developer.podOutput(name, 'cat /base /version')).toBe(`${name} build`);
  });

  test("a login reaches a registry on the host, and goes into the user's own configuration", async () => {
    await developer.startRegistry(5002);
    await shell('coxswain stop --force; coxswain start --offline=false; docker login -u user -p secret localhost:5002');
    expect(await shell('cat .docker/config.json')).toContain('localhost:5002');
  });
});

describe('a cluster of kind', () => {
  beforeAll(async () => {
    await developer.coxswain('delete', '--force');
    await developer.createKindCluster();
  });

  test('without docker-env and an engine, docker build goes to the builder of the current context', async () => {
    const script = `docker build -t scaffold:1 ${project('scaffold')}; kind load docker-image scaffold:1`;
    const { code, stderr } = await developer.run(['sh', '-ec', script]);
    expect(stderr).toContain('No container engine responds. Using the builder of the cluster "kind".');
    expect(code).toBe(0);
    expect(await developer.podOutput('scaffold:1', undefined, 'kind-control-plane')).toBe('scaffold');
  });

  test('kind load docker-image accepts the result of docker build', async () => {
    await shell(`docker build -t operator:1 ${project('operator')}; kind load docker-image operator:1`);
    expect(await developer.podOutput('operator:1', undefined, 'kind-control-plane')).toBe('operator');
  });

  test('without an engine, it accepts only an image that the cluster has', async () => {
    expect((await developer.run(['kind', 'load', 'docker-image', 'operator:1'])).code).toBe(0);
    expect((await developer.run(['kind', 'load', 'docker-image', 'operator:2'])).code).toBe(1);
  });

  test('the variables of docker-env survive the deletion and creation of the cluster in another shell', async () => {
    await shell(`(eval "$(coxswain docker-env --unset)"; kind delete cluster; kind create cluster)
      docker version; docker build -t again:1 ${project('again')}`);
    expect(await developer.podOutput('again:1', undefined, 'kind-control-plane')).toBe('again');
  });

  testWith(installed('tilt'))('an unchanged Tiltfile loads through kind', () => expectTiltToDeploy('through kind'));
});
