import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Browser, Locator, Page } from 'playwright-core';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import {
  type ControlPlane,
  type ControlPlaneOptions,
  startControlPlane,
} from '../../../pkg/libraries/embedded/control-plane.ts';
import { KubeconfigBackend } from '../../../pkg/tools/dashboard/server/kubeconfig-backend.ts';
import { nextFrame, openBrowser } from './browser.ts';
import { saveAndOpenRecording } from './save-recording.ts';
import { serveDashboard, type Served } from './serve.ts';
import { SwitchableBackend } from './switchable-backend.ts';
import { commandOutput } from './terminal.ts';

let browser: Browser;
let plane: ControlPlane;
let kubeconfig = '';
let backend: SwitchableBackend;
let served: Served;
let page: Page;

async function kubectl(command: string, ...args: readonly string[]): Promise<string> {
  const { stdout } = await promisify(execFile)('kubectl', ['--kubeconfig', kubeconfig, ...command.split(' '), ...args]);
  return stdout;
}

const backendOf = (file: string): KubeconfigBackend => new KubeconfigBackend(file, undefined, new SystemClock());

async function startPlane(options: ControlPlaneOptions = {}): Promise<void> {
  plane = await startControlPlane({ nodes: 1, containers: 'simulated', ...options });
  kubeconfig = path.join(temporaryDirectory('live-history-'), 'kubeconfig');
  writeFileSync(kubeconfig, plane.kubeconfig, { mode: 0o600 });
}

/** Replaces the control plane with one that has its objects, but not its old revisions. */
async function restartPlane(): Promise<void> {
  const from = plane.snapshot();
  const after = (await plane.currentRevision()) + 1000;
  await plane.stop();
  await startPlane({ from, after });
}

const row = (name: string): Locator => page.locator('#view').getByRole('button', { name, exact: true });

async function openDashboard(): Promise<void> {
  await page.goto(`${served.address}&namespace=default`);
  await row('web').waitFor();
  await page.getByText('Loading history').waitFor({ state: 'detached' });
  await page.getByRole('button', { name: 'Terminal' }).click();
}

async function moveCursor(time: number): Promise<void> {
  await page.evaluate(`location.hash = 'overview?namespace=default&time=${time}'`);
  await page.locator('.in-past').waitFor();
}

beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser?.close());
beforeEach(async () => {
  await startPlane();
  await kubectl('create deployment web --image=nginx');
  await kubectl('rollout status deployment/web');
  backend = new SwitchableBackend(backendOf(kubeconfig));
  served = await serveDashboard(backend);
  page = await browser.newPage({ viewport: { width: 1440, height: 900 }, locale: 'en' });
});
afterEach(async () => {
  await page?.close();
  await served?.stop();
  await plane?.stop();
});

test('a recording has no value that a failed container has printed, and no password from its arguments', async () => {
  await kubectl('create secret generic login --from-literal=password=from-the-secret');
  const container = {
    name: 'leaky',
    image: 'busybox',
    command: ['sh', '-c', 'echo "cannot use $TOKEN or $PASSWORD"; exit 1'],
    env: [
      { name: 'TOKEN', value: 'from-the-variable' },
      { name: 'PASSWORD', valueFrom: { secretKeyRef: { name: 'login', key: 'password' } } },
    ],
    terminationMessagePolicy: 'FallbackToLogsOnError',
  };
  const overrides = JSON.stringify({ apiVersion: 'v1', spec: { containers: [container] } });
  await kubectl('run leaky --image=busybox --restart=Never', `--overrides=${overrides}`);
  await kubectl('run client --image=mysql -- mysql -pfrom-the-option --db-pwd=from-the-flag');
  await until('the termination message', async () =>
    (await kubectl('get pod leaky -o json')).includes('cannot use from-the-variable or from-the-secret'),
  );
  await openDashboard();
  const recording = await saveAndOpenRecording(page);
  expect(recording).toContain('FallbackToLogsOnError');
  expect(recording).toContain('--db-pwd=');
  expect(recording.match(/from-the-\w+/g)).toBeNull();
});

describe('the terminal does not state what the page calls unknown', () => {
  test('in an outage', async () => {
    await openDashboard();
    const before = Date.now();
    expect(await commandOutput(page, 'kubectl get pods')).toContain('Running');
    backend.stop();
    await page.getByText('The current state is unknown').waitFor();
    const during = Date.now();
    backend.start();
    await page.getByRole('button', { name: 'Live' }).waitFor();
    await moveCursor(during);
    const output = await commandOutput(page, 'kubectl get pods');
    expect(output).toContain('The state at this time is unknown');
    expect(output).not.toContain('Running');
    await moveCursor(before);
    await row('web').waitFor();
    expect(await commandOutput(page, 'kubectl get pods')).toContain('Running');
  });

  test('before the oldest known revision', async () => {
    await restartPlane();
    backend.start(backendOf(kubeconfig));
    await openDashboard();
    await moveCursor(Date.now() - 3_600_000);
    await page.locator('#view').getByText('The history does not reach back').waitFor();
    const output = await commandOutput(page, 'kubectl get pods');
    expect(output).toContain('The history does not reach back');
    expect(output).not.toContain('Running');
  });

  test('for lists that were forbidden', async () => {
    await kubectl('create role reader --verb=list,watch --resource=pods,deployments,replicasets');
    await kubectl('create rolebinding reader --role=reader --serviceaccount=default:default');
    const tokenRequest = `${kubeconfig}.json`;
    writeFileSync(tokenRequest, '{"apiVersion":"authentication.k8s.io/v1","kind":"TokenRequest","spec":{}}');
    const response = await kubectl(
      'create --raw /api/v1/namespaces/default/serviceaccounts/default/token -f',
      tokenRequest,
    );
    const { status } = JSON.parse(response) as { readonly status: { readonly token: string } };
    await kubectl(`config set-credentials reader --token=${status.token}`);
    await kubectl('config set-context --current --user=reader');
    backend.start(backendOf(kubeconfig));
    await openDashboard();
    await moveCursor(Date.now());
    expect(await commandOutput(page, 'kubectl get pods')).toContain('Running');
    expect(await commandOutput(page, 'kubectl get services')).toContain('cannot list `services`');
    expect(await commandOutput(page, 'kubectl get pods -n kube-system')).toContain('only of namespace `default`');
    expect(await commandOutput(page, 'kubectl get pods -A')).toContain('only of namespace `default`');
  });
});

test.each(['refusing', 'holding'] as const)(
  'a restart that is over before the page reconnects is a gap, with a proxy that is %s requests',
  async (state) => {
    await openDashboard();
    expect(await commandOutput(page, 'kubectl get pods')).toContain('Running');
    const probe = page.waitForRequest(/\/version$/);
    backend.stop(state);
    await probe;
    await nextFrame(page);
    const during = Date.now();
    await restartPlane();
    await kubectl('delete deployment web');
    await kubectl('create deployment before-reconnect --image=nginx');
    backend.start(backendOf(kubeconfig));

    await row('before-reconnect').waitFor();
    await row('web').waitFor({ state: 'detached' });
    await kubectl('create deployment after-reconnect --image=nginx');
    await row('after-reconnect').waitFor();
    await page.getByRole('button', { name: 'Live' }).waitFor();
    await moveCursor(during);
    expect(await page.locator('#view').textContent()).toContain('The state at this time is unknown');
  },
);
