import { mkdirSync } from 'node:fs';
import path from 'node:path';
import type { Page } from 'playwright-core';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { KubeconfigBackend } from '../../../pkg/tools/dashboard/server/kubeconfig-backend.ts';
import { nextFrame, openBrowser, viewButtons } from './browser.ts';
import { serveDashboard } from './serve.ts';
import { startBrokenCluster } from './broken-cluster.ts';

/** Writes the screenshots of the README and the manual. Run it with `node test/integration/dashboard/screenshots.ts`. */
const directory = path.join(import.meta.dirname, '../../../docs/screenshots');

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** The kubectl commands that set up the cluster. A pause after each spreads them over the timeline. */
const commands = [
  'create deployment web --image=nginx:1.27 --replicas=2',
  'expose deployment web --port=80',
  'scale deployment web --replicas=5',
  'create deployment api --image=nginx:1.27 --replicas=2',
  'create deployment cache --image=redis:7 --replicas=3',
  'create cronjob backup --image=busybox --schedule=@daily',
  'set image deployment/web nginx=nginx:1.28',
  'set image deployment/api nginx=nginx:1.3O',
  `apply -f ${path.join(import.meta.dirname, 'problems/insufficient-cpu.yaml')}`,
];

const toggleTimeline = (page: Page): Promise<void> =>
  page.getByRole('button', { name: 'Show changes by author' }).click();

const screenshots: Readonly<Record<string, (page: Page) => Promise<void>>> = {
  workloads: async (page) => {
    await viewButtons(page).first().click();
  },
  drawer: async (page) => {
    await viewButtons(page).nth(1).click();
    await page.locator('.kinds').getByText('Deployment').click();
    await page.locator('.objects').getByText('web', { exact: true }).click();
    await page.locator('.tabs').getByText('History').click();
    await page.locator('.yaml-diff').waitFor();
  },
  problems: async (page) => {
    await page.keyboard.press('Escape');
    await toggleTimeline(page);
    await viewButtons(page).nth(2).click();
    await page.locator('.problems nav button', { hasText: 'report' }).click();
  },
  past: async (page) => {
    await toggleTimeline(page);
    await viewButtons(page).first().click();
    // Step back into the rollout, until pods of both revisions are ready.
    const revisions = page.locator('.overview .row').nth(1).locator('.pod.ready');
    for (let step = 0; step < 400 && new Set(await revisions.allTextContents()).size < 2; step++) {
      await page.keyboard.press('ArrowLeft');
      await nextFrame(page);
    }
  },
};

async function main(): Promise<void> {
  const [cluster, browser] = await Promise.all([startBrokenCluster(), openBrowser()]);
  for (const command of commands) {
    await cluster.kubectl(...command.split(' '));
    await pause(3000);
  }
  const served = await serveDashboard(new KubeconfigBackend(cluster.kubeconfig, undefined, new SystemClock()));
  const page = await browser.newPage({ viewport: { width: 1360, height: 760 }, locale: 'en' });
  await page.goto(served.address);
  await page.locator('.problem-link').first().waitFor();
  await page.getByText('Loading history').waitFor({ state: 'detached' });
  // Without a Korean font on the host, the language button would show empty boxes.
  await page.evaluate("document.querySelector('.lang').style.display = 'none'");
  await toggleTimeline(page);
  await page.locator('.ribbon button').first().waitFor();
  mkdirSync(directory, { recursive: true });
  for (const [name, show] of Object.entries(screenshots)) {
    await show(page);
    await page.mouse.move(0, 0);
    await page.evaluate('document.activeElement.blur()');
    await nextFrame(page);
    await page.screenshot({ path: path.join(directory, `${name}.png`) });
  }
  await browser.close();
  await served.stop();
  await cluster.stop();
}

void main();
