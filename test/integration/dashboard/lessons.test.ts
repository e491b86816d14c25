import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { type ControlPlane, startControlPlane } from '../../../pkg/embedded/control-plane.ts';
import { KubeconfigBackend } from '../../../pkg/dashboard/server/kubeconfig-backend.ts';
import { browserErrorsOf, openBrowser } from './browser.ts';
import { serveDashboard, type Served } from './serve.ts';

let folder = '';
let plane: ControlPlane;
let served: Served;
let browser: Browser;
let page: Page;
let browserErrors: readonly string[];

beforeAll(async () => {
  [plane, browser] = await Promise.all([startControlPlane({ nodes: 2, containers: 'simulated' }), openBrowser()]);
  folder = mkdtempSync(path.join(tmpdir(), 'lessons-'));
  const kubeconfig = path.join(folder, 'kubeconfig');
  writeFileSync(kubeconfig, plane.kubeconfig, { mode: 0o600 });
  served = await serveDashboard(new KubeconfigBackend(kubeconfig, undefined, new SystemClock()));
  page = await browser.newPage({ viewport: { width: 1440, height: 900 }, locale: 'en' });
  browserErrors = browserErrorsOf(page);
  await page.goto(served.address);
});
afterAll(async () => {
  await browser?.close();
  await served?.stop();
  await plane?.stop();
  rmSync(folder, { recursive: true, force: true });
});

/** The last test sees what all of them have done. */
afterAll(() => expect(browserErrors).toEqual([]));

const drawer = () => page.locator('#side .lesson');

test('a lesson from the list to its last sentence, by the keyboard alone', async () => {
  await page.getByRole('button', { name: 'Lessons' }).press('Enter');
  await drawer().getByRole('button', { name: 'More pods' }).press('Enter');
  await drawer().getByRole('button', { name: 'Begin', disabled: false }).press('Enter');
  const line = page.getByRole('textbox', { name: 'Terminal' });
  await line.waitFor();
  await page.locator('#term').getByText('lesson-scale').waitFor();
  await drawer().getByRole('button', { name: 'A hint' }).press('Enter');
  expect(await drawer().getByRole('listitem').textContent()).toMatch(/kubectl get deployment web/);
  expect(await drawer().getByText('Solved').count()).toBe(0);
  await line.fill('kubectl scale deployment web --replicas=4');
  await line.press('Enter');
  await drawer().getByText('You say how many pods there should be').waitFor();
});

test('what was solved is kept, and the lesson goes on after a reload', async () => {
  await page.reload();
  await drawer().getByRole('button', { name: 'Begin anew' }).waitFor();
  await drawer().getByRole('button', { name: 'All lessons' }).click();
  expect(await drawer().getByRole('listitem').filter({ hasText: 'Solved' }).allTextContents()).toEqual([
    'More podsSolved',
  ]);
});

test('leaving asks before it removes what somebody changed', async () => {
  await drawer().getByRole('button', { name: 'More pods' }).click();
  await drawer().getByRole('button', { name: 'Leave and clean up' }).click();
  const question = drawer().getByRole('alert');
  expect(await question.textContent()).toMatch(/deployment\/web/);
  await question.getByRole('button', { name: 'Keep it' }).click();
  await drawer().getByRole('button', { name: 'Leave and clean up' }).click();
  await question.getByRole('button', { name: 'Remove it' }).click();
  await drawer().getByRole('button', { name: 'Begin', exact: true }).waitFor({ timeout: 60_000 });
  const { body } = await plane
    .transport('kubernetes-admin', 'system:masters')
    .send({ method: 'GET', path: '/api/v1/namespaces', headers: {}, signal: AbortSignal.timeout(10_000) });
  let text = '';
  for await (const part of body) text += String(part);
  expect(text).not.toContain('lesson-');
});
