import { mkdirSync } from 'node:fs';
import path from 'node:path';
import type { Page } from 'playwright-core';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { KubeconfigBackend } from '../../../pkg/dashboard/server/kubeconfig-backend.ts';
import { nextFrame, openBrowser, viewButtons } from './browser.ts';
import { serveDashboard } from './serve.ts';
import { startBrokenCluster } from './broken-cluster.ts';

/** The pictures of README.md, in a folder that no package has. Run with `make page-shots`. */
const folder = path.join(__dirname, 'shots');

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** What somebody types, with the time to see what comes of it. */
const commands = [
  'create deployment web --image=nginx:1.27 --replicas=2',
  'expose deployment web --port=80',
  'scale deployment web --replicas=5',
  'create deployment api --image=nginx:1.27 --replicas=2',
  'set image deployment/web nginx=nginx:1.28',
  'set image deployment/api nginx=nginx:1.3O',
  `apply -f ${path.join(__dirname, 'problems/no-room.yaml')}`,
];

const pictures: Readonly<Record<string, (page: Page) => Promise<void>>> = {
  stage: async (page) => {
    await viewButtons(page).first().click();
  },
  why: async (page) => {
    await viewButtons(page).nth(2).click();
    await page.locator('.why nav button', { hasText: 'report' }).click();
  },
  past: async (page) => {
    await viewButtons(page).first().click();
    // Into the middle of the rollout: pods of both versions.
    const versions = page.locator('.stage .row').nth(1).locator('.cell .pod.ready');
    for (let step = 0; step < 400 && new Set(await versions.allTextContents()).size < 2; step++) {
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
  const page = await browser.newPage({ viewport: { width: 1280, height: 760 }, locale: 'en' });
  await page.goto(served.address);
  await pause(3000);
  mkdirSync(folder, { recursive: true });
  for (const [name, show] of Object.entries(pictures)) {
    await show(page);
    await page.mouse.move(0, 0);
    await page.evaluate('document.activeElement.blur()');
    await nextFrame(page);
    await page.screenshot({ path: path.join(folder, `${name}.png`) });
  }
  await browser.close();
  await served.stop();
  await cluster.stop();
}

void main();
