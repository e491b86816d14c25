import type { Browser, Page } from 'playwright-core';
import { writeSite } from '../../../deploy/build/write-site.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import { browserErrorsOf, openBrowser } from './browser.ts';
import { serveSite, type ServedSite } from './site-server.ts';
import { enterLine, runCommand, waitForOutput } from './terminal.ts';

// test/integration/playground runs the complete public tutorials. These tests cover what each of them needs from a browser.

let directory = '';
let served: ServedSite;
let browser: Browser;
let page: Page;
let browserErrors: readonly string[];

beforeAll(async () => {
  directory = temporaryDirectory('playground-');
  await writeSite(directory);
  browser = await openBrowser();
});
afterAll(async () => {
  await browser?.close();
});
beforeEach(async () => {
  served = await serveSite(directory);
  page = await browser.newPage({ viewport: { width: 1366, height: 768 }, locale: 'en', serviceWorkers: 'block' });
  browserErrors = browserErrorsOf(page);
  await page.goto(served.address);
});
afterEach(async () => {
  await page.close();
  await served.stop();
  expect(browserErrors.filter((error) => !error.includes('blocked by Playwright'))).toEqual([]);
});

const run = (command: string, pattern: RegExp): Promise<void> => runCommand(page, command, pattern);
const button = (name: string) => page.getByRole('button', { name, exact: true });

test('the first screen runs a command with one click, after a download of at most 1.05 MB', async () => {
  await page.getByText('the containers are simulated').waitFor();
  await button('Run this command').click();
  await waitForOutput(page, /web created/);
  expect([...served.sent.values()].reduce((sum, bytes) => sum + bytes, 0)).toBeLessThanOrEqual(1_050_000);
});

test('Kubernetes Basics: a proxy in a second shell, variables and a node port', async () => {
  await run('k create deployment app --image=gcr.io/google-samples/kubernetes-bootcamp:v1', /created/);
  await run('k expose deployment app --type=NodePort --port 8080; k rollout status deployment app', /successfully/);
  await run('kubectl proxy', /Starting to serve/);
  await button('New shell').click();
  await run(
    'export POD=$(k get pods -o name); curl localhost:8001/api/v1/namespaces/default/pods/${POD#*/}:8080/proxy/',
    /v=1/,
  );
  await run('k set image deployment/app *=docker.io/jocatalin/kubernetes-bootcamp:v2', /updated/);
  await run(
    'until curl -s "$(minikube ip):$(k get svc app -o jsonpath={..nodePort})" | grep v=2; do sleep 1; done',
    /v=2/,
  );
});

test('quick reference: contexts, here-documents and pipes', async () => {
  await run('k create namespace shop && k config set-context --current --namespace=shop', /modified/);
  const secret = '{apiVersion: v1, kind: Secret, metadata: {name: login}, data: {user: $(printf ada | base64)}}';
  await run(`kubectl apply -f - <<EOF\n${secret}\nEOF`, /login created/);
  await run(
    `k get secrets -o json | jq -r '.items[] | .metadata.namespace, (.data.user | @base64d)' | xargs`,
    /shop ada/,
  );
  await run(
    `k get secrets | awk '/login/ { print $1 }' | sed s/^/secret\\\\// | xargs kubectl delete`,
    /"login" deleted/,
  );
});

test('CKAD: generate a manifest, edit it, and keep it across a reload', async () => {
  await run('k run box --image=busybox --dry-run=client -o yaml -- sleep 1h > pod.yaml; ls', /pod\.yaml/);
  const replaceInEditor = async (from: string, to: string): Promise<void> => {
    const editor = page.getByRole('dialog').getByRole('textbox');
    await editor.fill((await editor.inputValue()).replace(from, to));
    await editor.press('Control+s');
  };
  await enterLine(page, 'vi pod.yaml; echo closed');
  await replaceInEditor('run: box', 'tier: one');
  await waitForOutput(page, /closed/);
  await page.locator('#term .screens[data-busy=false]').waitFor();
  await page.reload();
  await run('k create -f pod.yaml', /box created/);
  await enterLine(page, 'k edit pod box');
  await replaceInEditor('tier: one', 'tier: two');
  await waitForOutput(page, /edited/);
  await run('k get pods --show-labels', /tier=two/);
});

test('a misspelled image fails to pull and does not solve lesson 1', async () => {
  await button('Start lesson 1').click();
  await page.getByRole('button', { name: 'Start', exact: true, disabled: false }).click();
  await page.locator('#term .xterm-rows').getByText('(lesson-first-pod)').waitFor();
  await run(
    'k run web --image=ngnix; until k get pods | grep -i pull; do sleep 1; done',
    /ErrImagePull|ImagePullBackOff/,
  );
  expect(await page.locator('.lesson .won').count()).toBe(0);
  await run('k set image pod/web web=nginx', /updated/);
  await page.locator('.lesson .won').waitFor();
});

test('the terminal is resizable and stays open on other views', async () => {
  await run('echo remembered', /remembered/);
  const height = async (): Promise<number> => (await page.locator('#term').boundingBox())?.height ?? 0;
  const before = await height();
  await page.getByRole('separator', { name: 'Resize' }).press('ArrowUp');
  await until('a taller terminal', async () => (await height()) > before + 20);
  await page.locator('#top nav button').last().click();
  await run('history', /echo remembered/);
});
