import { writeFileSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import type { DashboardBackend } from '../../../pkg/tools/dashboard/server/dashboard-server.ts';
import { KubeconfigBackend } from '../../../pkg/tools/dashboard/server/kubeconfig-backend.ts';
import { startControlPlane } from '../../../pkg/libraries/embedded/control-plane.ts';
import { startBrokenCluster, type BrokenCluster } from './broken-cluster.ts';
import { browserErrorsOf, nextFrame, openBrowser } from './browser.ts';
import { FakeServer } from './fake-server.ts';
import { largeCluster } from './large-cluster.ts';
import { accessibilityViolations, horizontalOverflow, windowSizes } from './layout-checks.ts';
import { saveAndOpenRecording } from './save-recording.ts';
import { serveDashboard, type Served } from './serve.ts';
import { SwitchableBackend } from './switchable-backend.ts';

let cluster: BrokenCluster;
let browser: Browser;
/** The servers and pages of the current test. */
let opened: { readonly served: Served; readonly page: Page; readonly errors: readonly string[] }[] = [];

const stopAfterTest: (() => Promise<void>)[] = [];

const kubectl = (command: string): Promise<string> => cluster.kubectl(...command.split(' '));

async function apply(object: object): Promise<void> {
  const file = `${cluster.kubeconfig}.json`;
  writeFileSync(file, JSON.stringify(object));
  await cluster.kubectl('apply', '-f', file);
}

const widgetCrd = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'widgets.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural: 'widgets', kind: 'Widget' },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
        additionalPrinterColumns: [{ name: 'Color', type: 'string', jsonPath: '.spec.color' }],
      },
    ],
  },
};

const widget = (name: string, color: string): object => ({
  apiVersion: 'example.com/v1',
  kind: 'Widget',
  metadata: { name, namespace: 'shop', labels: { tier: 'gadgets' } },
  spec: { color },
});

beforeAll(async () => {
  [cluster, browser] = await Promise.all([startBrokenCluster(), openBrowser()]);
  await Promise.all([apply(widgetCrd), kubectl('create namespace shop'), kubectl('create namespace empty')]);
  await Promise.all(
    [
      'create deployment web --image=nginx:1.27 --replicas=2',
      'create deployment cart --image=nginx:1.3O -n shop',
      'create deployment pay --image=nginx:1.27 -n shop',
      'create secret generic login --from-literal=password=hunter2 -n shop',
      'create serviceaccount dev -n shop',
      'create rolebinding dev --clusterrole=admin --serviceaccount=shop:dev -n shop',
      'create rolebinding dev --clusterrole=admin --serviceaccount=shop:dev -n empty',
      'wait --for=condition=Established crd/widgets.example.com',
    ].map(kubectl),
  );
  await apply(widget('knob', 'red'));
  await apply(widget('knob', 'blue'));
  await kubectl('set image deployment/web nginx=nginx:1.28');
  await kubectl('rollout status deployment/web');
});
afterEach(async () => {
  const all = opened;
  opened = [];
  for (const { page, served } of all) {
    await page.close();
    await served.stop();
  }
  for (const stop of stopAfterTest.splice(0)) await stop();
  expect(all.flatMap(({ errors }) => errors)).toEqual([]);
});
afterAll(async () => {
  await browser?.close();
  await cluster?.stop();
});

const backendOf = (kubeconfig: string): DashboardBackend =>
  new KubeconfigBackend(kubeconfig, undefined, new SystemClock());

/** Opens the dashboard with extra URL parameters, by default as the cluster's administrator. */
async function open(parameters = '', backend = backendOf(cluster.kubeconfig)): Promise<Page> {
  const served = await serveDashboard(backend);
  const page = await browser.newPage({ viewport: windowSizes[0], locale: 'en' });
  opened.push({ served, page, errors: browserErrorsOf(page) });
  await page.goto(`${served.address}&${parameters}`);
  return page;
}

const rowNames = (page: Page): Promise<readonly string[]> =>
  page.locator('#view [role=rowgroup] [role=row] > :first-child .link').allTextContents();
const link = (page: Page, name: string) => page.locator('#view').getByRole('button', { name, exact: true });
const openTab = (page: Page, name: string): Promise<void> => page.locator('.tabs').getByText(name).click();
const drawerText = (page: Page, text: string | RegExp): Promise<void> =>
  page.locator('.drawer-body').getByText(text).first().waitFor();

test("a saved recording hides a Secret's value that a program has copied", async () => {
  await kubectl('annotate namespace shop last-login=tried:hunter2');
  const page = await open();
  await page.locator('.problem-link').waitFor();
  const recording = await saveAndOpenRecording(page);
  expect(recording).toMatch(/tried:\*\*\*\d/);
  expect(recording).not.toContain('hunter2');
});

describe('the administrator of one namespace', () => {
  async function openAsDev(namespace: string): Promise<Page> {
    const config = JSON.parse(await kubectl('config view --raw -o json')) as { clusters: { name: string }[] };
    const token = (await kubectl('create token dev -n shop')).trim();
    const contexts = [{ name: 'team', context: { cluster: config.clusters[0]?.name, user: 'dev', namespace } }];
    const file = `${cluster.kubeconfig}.dev`;
    writeFileSync(
      file,
      JSON.stringify({ ...config, 'current-context': 'team', contexts, users: [{ name: 'dev', user: { token } }] }),
    );
    return open('', backendOf(file));
  }

  test('sees that namespace with its nodes, problems and history', async () => {
    const page = await openAsDev('shop');
    await page.locator('.problem-link').waitFor();
    expect([...(await rowNames(page))].sort()).toEqual(['cart', 'pay']);
    expect(await page.locator('.node .link').first().textContent()).toMatch(/^node-[23]/);
    expect(await page.locator('.notice').count()).toBe(0);
    await page.locator('.identity', { hasText: 'Context team' }).getByText('system:serviceaccount:shop:dev').waitFor();
    expect(await page.getByLabel('Namespace').inputValue()).toBe('shop');
    await link(page, 'pay').click();
    await openTab(page, 'History');
    await drawerText(page, 'created Deployment');
  });

  test('saves a recording that still says what was forbidden', async () => {
    const page = await openAsDev('default');
    await page.locator('.notice', { hasText: 'Forbidden' }).waitFor();
    await saveAndOpenRecording(page);
    await page.locator('.notice', { hasText: /cannot list pods.* in namespace default/ }).waitFor();
    expect(await page.locator('body').textContent()).not.toMatch(/No workloads|No problems|0 pods|No changes/);
  });

  test('is told when a namespace is forbidden, and can type another one', async () => {
    const page = await openAsDev('default');
    await page.locator('.notice', { hasText: /Forbidden: you cannot list pods.* in namespace default/ }).waitFor();
    expect(await page.locator('body').textContent()).not.toMatch(/No workloads|No problems|0 pods/);
    await page.getByLabel('Namespace').selectOption({ label: 'Type a name…' });
    await page.getByPlaceholder('Namespace').fill('empty');
    await page.keyboard.press('Enter');
    await page.getByText('No workloads in namespace empty').waitFor();
    await page.waitForURL(/namespace=empty/);
  });
});

test('filters workloads by namespace, label and problems', async () => {
  const page = await open();
  await page.locator('.problem-link').waitFor();
  const namesAfter = async (action: Promise<unknown>): Promise<readonly string[]> => {
    await action;
    await nextFrame(page);
    return [...(await rowNames(page))].sort();
  };
  expect(await namesAfter(page.getByLabel('Namespace').selectOption('shop'))).toEqual(['cart', 'pay']);
  expect(await namesAfter(page.getByLabel('Problems only').check())).toEqual(['cart']);
  await page.getByLabel('Problems only').uncheck();
  expect(await namesAfter(page.getByLabel('Filter by name').fill('app=pay'))).toEqual(['pay']);
});

test('Service routing and Problems both show a NetworkPolicy that blocks DNS', async () => {
  await kubectl('expose deployment pay --port=80 -n shop');
  const metadata = { name: 'no-egress', namespace: 'shop' };
  await apply({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata,
    spec: { policyTypes: ['Egress'] },
  });
  stopAfterTest.push(async () => void (await kubectl('delete networkpolicy/no-egress service/pay -n shop')));
  const page = await open('namespace=shop');
  const goTo = (fragment: string): Promise<unknown> => page.evaluate(`location.hash = '${fragment}'`);
  await page.locator('.problem-link').first().waitFor();
  await goTo('routing?namespace=shop');
  await page.locator('.hop-card', { hasText: 'Blocked: NetworkPolicy no-egress' }).first().waitFor();
  expect(await page.getByLabel('Client pod').inputValue()).toMatch(/^pods\/shop\//);
  await goTo('problems?problem=policy-dns/deployments.apps/shop/pay');
  await page.locator('.problems h1', { hasText: 'NetworkPolicy: no-egress blocks DNS' }).waitFor();
  expect(await page.locator('.fix code').last().textContent()).toMatch(/^kubectl describe networkpolicies/);
  await goTo('problems?problem=image/deployments.apps/shop/cart');
  await page.locator('.problems h1', { hasText: 'ImagePullBackOff' }).waitFor();
});

test('the drawer of a Deployment has its summary, YAML, events and diffs', async () => {
  const page = await open();
  await link(page, 'web').press('Enter');
  await drawerText(page, 'app=web');
  await openTab(page, 'YAML');
  await drawerText(page, /image: nginx:1.28/);
  await openTab(page, 'Events');
  await drawerText(page, 'ScalingReplicaSet');
  await openTab(page, 'History');
  const update = page.locator('.revisions li', { hasText: 'updated web: image nginx:1.28' });
  await update.locator('summary', { hasText: 'kubernetes-admin' }).waitFor();
  expect(await update.locator('.removed', { hasText: 'image' }).textContent()).toContain('nginx:1.27');
  expect(await update.locator('.added', { hasText: 'image' }).textContent()).toContain('nginx:1.28');
  await page.getByLabel('Include status updates').check();
  await page.locator('.revisions summary', { hasText: 'Deployment controller updated the status' }).last().click();
  await page.locator('.revisions li', { hasText: 'updated the status' }).last().locator('.added').first().waitFor();
  await page.keyboard.press('Escape');
  await until(async () => (await page.evaluate('document.activeElement.textContent')) === 'web');
});

test('the drawer of a pod names its status, links to its owner, and types commands without running them', async () => {
  const page = await open('namespace=shop');
  await page.locator('.pod.failing[aria-label]').click();
  await drawerText(page, /^(ImagePullBackOff|ErrImagePull)$/);
  expect(await page.getByRole('button', { name: 'Shell' }).isDisabled()).toBe(true);
  await page
    .locator('.drawer')
    .getByRole('button', { name: /^ReplicaSet\/cart-/ })
    .click();
  await page.locator('.drawer').getByRole('button', { name: 'Deployment/cart' }).click();
  await page.getByRole('button', { name: 'Delete', exact: true }).click();
  await page.locator('#term .xterm-rows').getByText('kubectl delete deployments.apps/cart -n shop').waitFor();
  expect(await kubectl('get deployment cart -n shop -o name')).toContain('cart');
  await link(page, 'pay').click();
  await page.locator('.drawer h2', { hasText: 'pay' }).waitFor();
  expect(await page.getByRole('button', { name: 'Shell', exact: true }).getAttribute('title')).toMatch(
    /^kubectl exec -it pods\/pay-\S+ -n shop -c nginx -- sh$/,
  );
});

test('the drawer of a pod shows only its own log', async () => {
  const controlPlane = await startControlPlane({ nodes: 1, containers: 'simulated' });
  stopAfterTest.push(() => controlPlane.stop());
  const file = `${cluster.kubeconfig}.simulated`;
  writeFileSync(file, controlPlane.kubeconfig);
  const create = 'create deployment echo --image=busybox --replicas=2 -- sh -c'.split(' ');
  await cluster.kubectl('--kubeconfig', file, ...create, 'echo "hello from $HOSTNAME"; sleep 3600');
  const page = await open('', backendOf(file));
  await page.locator('.row', { hasText: '2/2' }).locator('.pod').first().click();
  await openTab(page, 'Logs');
  await drawerText(page, `hello from ${await page.locator('.drawer h2').textContent()}`);
  expect(await page.locator('.log-lines li').count()).toBe(1);
  await link(page, 'echo').click();
  await page.locator('.log-lines li').nth(1).waitFor();
});

test('a custom resource has a live table with its columns, and a history', async () => {
  const page = await open();
  await page.getByRole('button', { name: 'Resources' }).click();
  await page.locator('.kinds').getByText('Widget').click();
  await page.getByRole('columnheader', { name: 'Color' }).waitFor();
  await apply(widget('dial', 'green'));
  await page.getByRole('cell', { name: 'green' }).waitFor();
  await link(page, 'knob').click();
  await openTab(page, 'History');
  await page.locator('.yaml-diff .removed', { hasText: 'color: red' }).waitFor();
  expect(await page.locator('.revisions summary').first().textContent()).toContain('kubernetes-admin');
});

test('a failing nested condition is a problem, and comes first in the summary of a custom resource', async () => {
  const conditions = [
    { type: 'Accepted', status: 'True', message: 'a long message '.repeat(20) },
    { type: 'ResolvedRefs', status: 'False', reason: 'RefNotPermitted', message: 'no ReferenceGrant' },
  ];
  await apply({ ...widget('lever', 'red'), status: { color: 'grey', parents: [{ name: 'web', conditions }] } });
  stopAfterTest.push(async () => void (await kubectl('delete widget lever -n shop')));
  const page = await open();
  await page.locator('.problem-card', { hasText: 'lever Widget · shop RefNotPermitted' }).click();
  await link(page, 'widgets/lever').click();
  await drawerText(page, 'no ReferenceGrant');
  expect(await page.locator('.conditions b').allTextContents()).toEqual(['ResolvedRefs: False', 'Accepted: True']);
  expect(await page.locator('.summary-tab .yaml').allTextContents()).toEqual([
    'color: grey\nparents:\n- name: web\n',
    'color: red\n',
  ]);
  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme });
    expect([await accessibilityViolations(page), await horizontalOverflow(page)]).toEqual([[], 0]);
  }
});

test('at 1280 pixels, a problem is shown in full, and its card names the namespace', async () => {
  const page = await open();
  await page.setViewportSize({ width: 1280, height: 720 });
  await page.locator('.problem-card', { hasText: 'cart Deployment · shop' }).waitFor();
  await nextFrame(page);
  const overflow = `[...document.querySelectorAll('.problem-link span')]
    .map((text) => text.scrollWidth - text.clientWidth + text.scrollHeight - text.clientHeight)`;
  expect(await page.evaluate(overflow)).toEqual([0]);
});

test('the changes of a namespace include its own creation, but not that of others', async () => {
  const page = await open('namespace=empty');
  await page.locator('.lines', { hasText: 'created namespace empty' }).waitFor();
  expect(await page.locator('.frame').textContent()).not.toContain('created namespace shop');
});

test('a cluster without etcd has no tab for it, and a link to it explains why', async () => {
  const page = await open();
  await link(page, 'web').waitFor();
  await page.getByRole('button', { name: 'etcd' }).waitFor({ state: 'detached' });
  await page.evaluate("location.hash = 'etcd'");
  await page.getByText('store their objects without etcd').waitFor();
});

test('the drawer marks the pods that run an earlier template', async () => {
  await kubectl('rollout pause deployment/pay -n shop');
  await kubectl('set image deployment/pay nginx=nginx:1.28 -n shop');
  stopAfterTest.push(async () => {
    await kubectl('set image deployment/pay nginx=nginx:1.27 -n shop');
    await kubectl('rollout resume deployment/pay -n shop');
  });
  const page = await open('object=deployments.apps/shop/pay');
  await drawerText(page, '1 of 1 from an earlier template, with nginx:1.27');
  expect(await page.locator('.outdated').textContent()).toBe('earlier template: nginx:1.27');
});

test('search finds objects of any kind by name and by label, and a Secret is hidden until revealed', async () => {
  const page = await open();
  await link(page, 'web').waitFor();
  await page.keyboard.press('/');
  const query = page.getByRole('combobox', { name: 'Search by name' });
  await query.fill('tier=gadgets');
  await page.locator('#results').getByText('knob').waitFor();
  await query.fill('shop login');
  await page.locator('#results').getByText('Secret · shop').waitFor();
  await query.press('Enter');
  await openTab(page, 'YAML');
  await drawerText(page, 'kind: Secret');
  const encoded = Buffer.from('hunter2').toString('base64');
  expect(await page.content()).not.toContain(encoded);
  await page.getByLabel('Show Secret data').check();
  await drawerText(page, encoded);
});

test.each(['light', 'dark'] as const)(
  'the drawer fits the window and meets WCAG AA in %s mode',
  async (colorScheme) => {
    const page = await open('object=deployments.apps/default/web');
    await page.emulateMedia({ colorScheme });
    await drawerText(page, 'app=web');
    for (const tab of ['Summary', 'YAML', 'Events', 'Logs', 'History']) {
      await openTab(page, tab);
      for (const size of windowSizes.toReversed()) {
        await page.setViewportSize(size);
        await nextFrame(page);
        expect([tab, size.width, await horizontalOverflow(page)]).toEqual([tab, size.width, 0]);
      }
      expect(await accessibilityViolations(page)).toEqual([]);
    }
  },
);

test('a problem in another namespace is not called resolved', async () => {
  await kubectl('create deployment typo --image=nginx:1.3O');
  stopAfterTest.push(async () => void (await kubectl('delete deployment typo --ignore-not-found')));
  const page = await open('problem=image/deployments.apps/default/typo&namespace=default');
  await page.getByRole('button', { name: /^Problems/ }).click();
  await link(page, 'deployments/typo').waitFor();
  await page.getByLabel('Namespace').selectOption('shop');
  await link(page, 'deployments/cart').waitFor();
  await page.getByLabel('Namespace').selectOption({ index: 0 });
  await link(page, 'deployments/typo').waitFor();
  await kubectl('delete deployment typo');
  await page.getByText('This problem is resolved.').waitFor();
});

test("a recreated pod does not show its predecessor's events", async () => {
  await kubectl('run twin --image=nginx:1.3O');
  stopAfterTest.push(async () => void (await kubectl('delete pod twin --now')));
  const page = await open('object=pods/default/twin');
  await openTab(page, 'Events');
  await drawerText(page, /nginx:1.3O/);
  await kubectl('delete pod twin --now');
  await kubectl('run twin --image=nginx:1.27');
  await drawerText(page, /nginx:1.27/);
  expect(await page.locator('.events').textContent()).not.toContain('nginx:1.3O');
});

test('the logs of two runs of a container are divided', async () => {
  await cluster.kubectl('run', 'again', '--image=busybox', '--', 'sh', '-c', 'echo once; sleep 1; exit 1');
  stopAfterTest.push(async () => void (await kubectl('delete pod again --now')));
  const page = await open('object=pods/default/again');
  await openTab(page, 'Logs');
  await drawerText(page, 'again/again started again');
});

describe('the suggested command for a request that fits no node', () => {
  const container = (name: string, memory: string): object => ({
    name,
    image: 'nginx:1.27',
    resources: { requests: { memory } },
  });
  const small = container('app', '64Mi');
  const large = container('large', '900Gi');
  const sidecar = { ...large, restartPolicy: 'Always' };
  const labels = { app: 'hungry' };
  const deployment = (spec: object): object => ({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  });

  test.each([
    ['a sidecar', deployment({ initContainers: [sidecar], containers: [small] })],
    ['the second container', deployment({ containers: [small, large] })],
    ['a bare pod', { apiVersion: 'v1', kind: 'Pod', spec: { containers: [small, large] } }],
  ])('changes only %s, and the pod is scheduled', async (_, object) => {
    await apply({ ...object, metadata: { name: 'hungry', labels } });
    stopAfterTest.push(async () => void (await kubectl('delete deployments,pods -l app=hungry --now')));
    const page = await open('namespace=default');
    await page.locator('.problem-card', { hasText: 'hungry' }).click();
    await page.getByRole('button', { name: 'Open in terminal' }).first().click();
    await page.locator('#term .xterm-rows').getByText('hungry').first().waitFor();
    await page.keyboard.press('Enter');
    const requests = 'jsonpath={.items[?(@.spec.nodeName)].spec.containers[0].resources.requests.memory}';
    await until(async () => (await kubectl(`get pods -l app=hungry -o ${requests}`)) === '64Mi');
  });
});

test('the time of an outage is a gap, also in a recording', async () => {
  const backend = new SwitchableBackend(backendOf(cluster.kubeconfig));
  const served = await serveDashboard(backend);
  const page = await browser.newPage({ viewport: { width: 1280, height: 720 }, locale: 'en' });
  // The browser logs each failed request.
  opened.push({ served, page, errors: [] });
  await page.goto(`${served.address}&namespace=default`);
  await page.getByText('No problems found').waitFor();
  await page.getByText('Loading history').waitFor({ state: 'detached' });
  backend.stop();
  await page.getByText('The current state is unknown').waitFor();
  const during = Date.now();
  await nextFrame(page);
  const labels = await Promise.all((await page.locator('.time-axis span').all()).map((label) => label.boundingBox()));
  for (const [index, box] of labels.slice(1).entries()) {
    expect(box?.x).toBeGreaterThanOrEqual((labels[index]?.x ?? 0) + (labels[index]?.width ?? 0));
  }
  backend.start();
  await page.getByRole('button', { name: 'Live' }).waitFor();
  const expectGap = async (): Promise<void> => {
    await page.evaluate(`location.hash = 'overview?time=${during}'`);
    await page.locator('#view').getByText('The state at this time is unknown').waitFor();
    expect(await page.locator('.pod').count()).toBe(0);
    expect(await page.getByText('No problems found').count()).toBe(0);
    expect(await page.locator('.gap').count()).toBeGreaterThan(0);
  };
  await expectGap();
  await saveAndOpenRecording(page);
  await page.waitForURL((url) => !url.hash.includes('time='));
  await expectGap();
  await page.getByRole('button', { name: 'Back to the cluster' }).click();
  await page.getByRole('button', { name: 'Live' }).waitFor();
  await link(page, 'web').waitFor();
});

test('a recording says that it hides the values of variables', async () => {
  await kubectl('run masked --image=nginx:1.27 --env=PASSWORD=hunter2');
  stopAfterTest.push(async () => void (await kubectl('delete pod masked --now')));
  const page = await open();
  await link(page, 'masked').waitFor();
  await saveAndOpenRecording(page);
  await link(page, 'masked').click();
  await openTab(page, 'YAML');
  await drawerText(page, 'kind: Pod');
  await drawerText(page, 'The recording hides values');
  expect(await page.content()).not.toContain('hunter2');
});

test('the full URL works in a tab that was opened without the token', async () => {
  const served = await serveDashboard(backendOf(cluster.kubeconfig));
  const page = await browser.newPage({ viewport: windowSizes[0], locale: 'en' });
  opened.push({ served, page, errors: [] });
  await page.goto(served.address.replace(/#.*/, ''));
  await page.getByText('API server error').waitFor();
  await page.goto(served.address);
  await link(page, 'web').waitFor();
  expect(page.url()).not.toContain('token');
});

test('the Back and Forward buttons step through views and objects, and a reload keeps dark mode', async () => {
  const page = await open();
  await link(page, 'web').click();
  await page.locator('.drawer').waitFor();
  await page.getByRole('button', { name: 'Resources' }).click();
  await page.locator('.kinds').waitFor();
  await page.goBack();
  await page.locator('.overview').waitFor();
  await page.goBack();
  await page.locator('.drawer').waitFor({ state: 'detached' });
  await page.goForward();
  await page.locator('.drawer').waitFor();
  await page.getByRole('button', { name: 'Toggle dark mode' }).click();
  await page.reload();
  await page.locator('html[data-theme=dark] .drawer').waitFor();
});

describe('5,000 pods in 50 namespaces', () => {
  test('nothing is shown until every list has returned', async () => {
    const server = new FakeServer(largeCluster(5, 5));
    let release = (): void => undefined;
    const released = new Promise<void>((resolve) => (release = resolve));
    const handle = server.handle.bind(server);
    server.handle = (request, response) =>
      request.url === '/api/v1/pods' ? void released.then(() => handle(request, response)) : handle(request, response);
    const page = await open('', server);
    await page.locator('.identity').waitFor();
    await page.locator('#view').getByText('Loading…').waitFor();
    expect(await page.locator('body').textContent()).not.toMatch(/No workloads|No problems|app-0/);
    release();
    await page.getByText('5 workloads, 100 pods').waitFor();
  });

  test('only the visible rows are rendered, and scrolling reaches the last one', async () => {
    const page = await open('', new FakeServer(largeCluster(250, 50)));
    const scrollToEnd = async (rowCount: number): Promise<void> => {
      await page.evaluate("document.querySelector('.table-frame').scrollTo(0, 1e9)");
      await page.locator(`[aria-rowindex="${rowCount + 1}"]`).waitFor();
      expect((await rowNames(page)).length).toBeLessThan(70);
    };
    await page.getByText('250 workloads, 5,000 pods').waitFor();
    await scrollToEnd(250);
    await page.getByRole('button', { name: 'Resources' }).click();
    await page.locator('.objects[aria-rowcount="5001"]').waitFor();
    await scrollToEnd(5000);
    await page.getByLabel('Namespace').selectOption('team-7');
    await page.locator('.objects[aria-rowcount="101"]').waitFor();
  });
});
