// The stage "docker-smoke" of "make test": one pod for each way to run a cluster in a Docker Engine.
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { getContainerRuntimeClient } from 'testcontainers';
import { freePort } from '../../../pkg/base/testing/free-ports.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { CoxswainContainer } from '../../../pkg/libraries/testcontainers/library.ts';
import { cli } from '../../support/checkout.ts';
import { rememberEngine } from './remember-engine.ts';
import { until } from './until.ts';

jest.setTimeout(900_000);

// The engine can be the user's own.
let restoreEngine: (() => Promise<void>) | undefined;
beforeAll(async () => {
  restoreEngine = await rememberEngine();
});
afterAll(() => restoreEngine?.());

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory('first-pod-');
});

function coxswain(...args: readonly string[]): Promise<string> {
  const env = { KUBECONFIG: path.join(directory, 'kubeconfig'), XDG_STATE_HOME: directory };
  return mustRun(process.execPath, [cli, ...args], { env });
}

/** Runs a web server, and returns the page that another pod gets from its Service by name. */
async function pageThroughService(image = 'nginx:1.22.1'): Promise<string> {
  await coxswain('kubectl', 'create', 'deployment', 'web', `--image=${image}`);
  await coxswain('kubectl', 'expose', 'deployment', 'web', '--port=80');
  const script = 'until timeout 5 wget -qO- http://web/; do sleep 1; done';
  await coxswain('kubectl', 'create', 'job', 'client', '--image=busybox', '--', 'sh', '-c', script);
  await coxswain('kubectl', 'wait', '--for=condition=Complete', 'job/client', '--timeout=240s');
  return coxswain('kubectl', 'logs', 'job/client');
}

test('a built image runs in a cluster of Testcontainers, behind a published load balancer', async () => {
  const cluster = await new CoxswainContainer().withExposedPorts(80).start();
  try {
    writeFileSync(path.join(directory, 'kubeconfig'), cluster.kubeConfig);
    const context = temporaryDirectory('context-');
    const dockerfile = 'FROM busybox\nRUN echo built here > /index.html\nCMD ["httpd", "-f"]\n';
    writeFileSync(path.join(context, 'Dockerfile'), dockerfile);
    await cluster.buildImage({ tag: 'web:1', context });
    expect(await pageThroughService('web:1')).toContain('built here');
    const linkedFiles = ['find', '/', '-xdev', '-type', 'f', '-links', '+1'];
    expect(await coxswain('kubectl', 'exec', 'deployment/web', '--', ...linkedFiles)).toBe('');
    await coxswain('kubectl', 'patch', 'service', 'web', '--patch={"spec":{"type":"LoadBalancer"}}');
    const response = await until(() => fetch(`http://${cluster.getHost()}:${cluster.getMappedPort(80)}/`));
    expect(await response.text()).toContain('built here');
  } finally {
    await cluster.stop();
  }
});

test('a pod runs in a cluster of the docker driver, and "delete" removes its container', async () => {
  const { dockerode } = (await getContainerRuntimeClient()).container;
  const clusterContainers = async (): Promise<readonly unknown[]> =>
    (await dockerode.listContainers({ all: true })).filter(({ Labels }) => JSON.stringify(Labels).includes(directory));
  try {
    await coxswain('create', '--driver=docker', '--workers=1', `--api-port=${await freePort()}`);
    expect(await clusterContainers()).toHaveLength(1);
    expect(await pageThroughService()).toContain('Welcome to nginx!');
  } finally {
    await coxswain('delete', '--force');
  }
  expect(await clusterContainers()).toEqual([]);
});
