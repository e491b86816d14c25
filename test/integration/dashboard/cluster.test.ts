import { readdirSync } from 'node:fs';
import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { KubeconfigBackend } from '../../../pkg/tools/dashboard/server/kubeconfig-backend.ts';
import { browserErrorsOf, nextFrame, openBrowser, viewButtons } from './browser.ts';
import { preparedProblems } from './prepared-problems.ts';
import { serveDashboard, type Served } from './serve.ts';
import { startBrokenCluster, type BrokenCluster } from './broken-cluster.ts';

let cluster: BrokenCluster;
let served: Served;
let browser: Browser;
let page: Page;
let browserErrors: readonly string[];
/** The time range in which a Deployment was deleted. */
let deleted: readonly [number, number];

beforeAll(async () => {
  [cluster, browser] = await Promise.all([startBrokenCluster(), openBrowser()]);
  const { kubectl } = cluster;
  await kubectl('create', 'deployment', 'web', '--image=nginx:1.27', '--replicas=3');
  await kubectl('create', 'deployment', 'old-shop', '--image=nginx:1.27');
  await kubectl('rollout', 'status', 'deployment/web', 'deployment/old-shop');
  await kubectl('apply', '-f', path.join(__dirname, 'problems'));
  const before = Date.now();
  await kubectl('delete', 'deployment', 'old-shop');
  deleted = [before, Date.now()];
  // The dashboard opens afterward, so it must load all of this as history.
  served = await serveDashboard(new KubeconfigBackend(cluster.kubeconfig, undefined, new SystemClock()));
  page = await browser.newPage({ viewport: { width: 1440, height: 900 }, locale: 'en' });
  browserErrors = browserErrorsOf(page);
  await page.goto(served.address);
  await page.getByRole('table').getByText('web', { exact: true }).first().waitFor();
  await page.getByText('Loading history').waitFor({ state: 'detached' });
});
afterAll(async () => {
  await browser?.close();
  await served?.stop();
  await cluster?.stop();
});

/** Checks the browser errors of all tests. */
afterAll(() => expect(browserErrors).toEqual([]));

test('removes the token from the URL', () => {
  expect(page.url()).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/dashboard\/$/);
});

describe('Problems finds the cause of each broken workload', () => {
  beforeAll(() => viewButtons(page).nth(2).click());

  test('every manifest has an expectation', () => {
    const files = readdirSync(path.join(__dirname, 'problems')).filter((name) => name.endsWith('.yaml'));
    expect(preparedProblems.map(({ file }) => file).sort()).toEqual(files.sort());
    expect(files.length).toBeGreaterThanOrEqual(8);
  });

  test.each(preparedProblems)('$file', async ({ sentence }) => {
    const entry = page.locator('.problems nav').getByText(sentence.en).first();
    await entry.click();
    await page.locator('.problems h1').getByText(sentence.en, { exact: true }).waitFor();
  });
});

test('shows who deleted a Deployment, and when', async () => {
  await viewButtons(page).first().click();
  const line = page.locator('#side li', { hasText: /deleted Deployment old-shop/ });
  // Later changes may have pushed it out of the list, so step back until it appears.
  for (let steps = 0; (await line.count()) === 0 && steps < 300; steps++) {
    await page.keyboard.press('ArrowLeft');
    await nextFrame(page);
  }
  expect(await line.first().textContent()).toContain('kubernetes-admin');
  await line.first().click();
  await nextFrame(page);
  const time = Number(await page.getByRole('slider').getAttribute('aria-valuenow'));
  expect(time).toBeGreaterThanOrEqual(deleted[0] - 1000);
  expect(time).toBeLessThanOrEqual(deleted[1] + 1000);
});

interface PodList {
  readonly items: readonly {
    readonly metadata: { readonly name: string };
    readonly spec: { readonly nodeName?: string };
  }[];
}

test('shows the same pods as the API server at any revision', async () => {
  await page.keyboard.press('End');
  const seen = new Set<string>();
  for (let look = 0; look < 12 || (seen.size <= 3 && look < 100); look++) {
    for (let step = 0; step < 5; step++) await page.keyboard.press('ArrowLeft');
    await nextFrame(page);
    const revision = /\d+$/.exec((await page.locator('.tl-now').textContent()) ?? '')?.[0] ?? '';
    const shown = await page
      .locator('.pod[aria-label]')
      .evaluateAll((pods) => pods.map((pod) => pod.getAttribute('aria-label')?.split(',')[0] ?? ''));
    const query = `resourceVersion=${revision}&resourceVersionMatch=Exact`;
    const { items } = JSON.parse(await cluster.kubectl('get', '--raw', `/api/v1/pods?${query}`)) as PodList;
    expect([revision, shown.sort()]).toEqual([revision, items.map(({ metadata }) => metadata.name).sort()]);
    seen.add(shown.join());
  }
  // Identical states would prove little.
  expect(seen.size).toBeGreaterThan(3);
});
