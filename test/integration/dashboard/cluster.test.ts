import { readdirSync } from 'node:fs';
import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { KubeconfigBackend } from '../../../pkg/dashboard/server/kubeconfig-backend.ts';
import { complaintsOf, drawn, openBrowser, viewButtons } from './browser.ts';
import { preparedTroubles } from './prepared-problems.ts';
import { serveClient, type Served } from './serve.ts';
import { startTroubledCluster, type TroubledCluster } from './broken-cluster.ts';

let cluster: TroubledCluster;
let served: Served;
let browser: Browser;
let page: Page;
let complaints: readonly string[];
/** Between these two a Deployment was deleted. */
let deleted: readonly [number, number];

beforeAll(async () => {
  [cluster, browser] = await Promise.all([startTroubledCluster(), openBrowser()]);
  const { kubectl } = cluster;
  await kubectl('create', 'deployment', 'web', '--image=nginx:1.27', '--replicas=3');
  await kubectl('create', 'deployment', 'old-shop', '--image=nginx:1.27');
  await kubectl('rollout', 'status', 'deployment/web', 'deployment/old-shop');
  await kubectl('apply', '-f', path.join(__dirname, 'problems'));
  const before = Date.now();
  await kubectl('delete', 'deployment', 'old-shop');
  deleted = [before, Date.now()];
  // The page is opened afterwards: what it shows of all this is the past.
  served = await serveClient(new KubeconfigBackend(cluster.kubeconfig, undefined, new SystemClock()));
  page = await browser.newPage({ viewport: { width: 1440, height: 900 }, locale: 'en' });
  complaints = complaintsOf(page);
  await page.goto(served.address);
  await page.getByRole('table').getByText('web', { exact: true }).first().waitFor();
});
afterAll(async () => {
  await browser?.close();
  await served?.stop();
  await cluster?.stop();
});

/** The last test sees what all of them have done. */
afterAll(() => expect(complaints).toEqual([]));

test('its token is not in the address that people copy', () => {
  expect(page.url()).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/dashboard\/$/);
});

describe('Why finds the reason of each prepared workload', () => {
  beforeAll(() => viewButtons(page).nth(2).click());

  test('each one is prepared', () => {
    const files = readdirSync(path.join(__dirname, 'problems')).filter((name) => name.endsWith('.yaml'));
    expect(preparedTroubles.map(({ file }) => file).sort()).toEqual(files.sort());
    expect(files.length).toBeGreaterThanOrEqual(8);
  });

  test.each(preparedTroubles)('$file', async ({ sentence }) => {
    const entry = page.locator('.why nav').getByText(sentence.en, { exact: true }).first();
    await entry.click();
    await page.locator('.why h1').getByText(`${sentence.en}.`, { exact: true }).waitFor();
  });
});

test('who deleted the Deployment, and when', async () => {
  await viewButtons(page).first().click();
  const line = page.locator('#side li', { hasText: /deleted old-shop/ });
  // Later changes may have pushed it out of the list: go back until it is the newest.
  for (let steps = 0; (await line.count()) === 0 && steps < 300; steps++) {
    await page.keyboard.press('ArrowLeft');
    await drawn(page);
  }
  expect(await line.first().textContent()).toContain('kubernetes-admin');
  await line.first().click();
  await drawn(page);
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

test('at any revision the page shows what kubectl gets at that revision', async () => {
  await page.keyboard.press('End');
  const seen = new Set<string>();
  for (let look = 0; look < 12; look++) {
    for (let step = 0; step < 5; step++) await page.keyboard.press('ArrowLeft');
    await drawn(page);
    const revision = /\d+$/.exec((await page.locator('.tl-now').textContent()) ?? '')?.[0] ?? '';
    const shown = await page
      .locator('.pod[aria-label]')
      .evaluateAll((pods) => pods.map((pod) => pod.getAttribute('aria-label')?.split(',')[0] ?? ''));
    const query = `resourceVersion=${revision}&resourceVersionMatch=Exact`;
    const { items } = JSON.parse(await cluster.kubectl('get', '--raw', `/api/v1/pods?${query}`)) as PodList;
    expect([revision, shown.sort()]).toEqual([revision, items.map(({ metadata }) => metadata.name).sort()]);
    seen.add(shown.join());
  }
  // Twelve times the same picture would prove little.
  expect(seen.size).toBeGreaterThan(3);
});
