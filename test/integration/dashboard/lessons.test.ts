import { writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { type ControlPlane, startControlPlane } from '../../../pkg/libraries/embedded/control-plane.ts';
import { KubeconfigBackend } from '../../../pkg/tools/dashboard/server/kubeconfig-backend.ts';
import { browserErrorsOf, openBrowser } from './browser.ts';
import { serveDashboard, type Served } from './serve.ts';
import { runCommand } from './terminal.ts';

let folder = '';
let plane: ControlPlane;
let served: Served;
let browser: Browser;
let page: Page;
let browserErrors: readonly string[];

beforeAll(async () => {
  [plane, browser] = await Promise.all([startControlPlane({ nodes: 2, containers: 'simulated' }), openBrowser()]);
  folder = temporaryDirectory('lessons-');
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
});

/** No test may cause a browser error. */
afterAll(() => expect(browserErrors).toEqual([]));

const drawer = () => page.locator('#side .lesson');

test('completes a lesson with the keyboard alone', async () => {
  await page.getByRole('button', { name: 'Lessons' }).press('Enter');
  await drawer().getByRole('button', { name: 'Scale a Deployment' }).press('Enter');
  await drawer().getByRole('button', { name: 'Start', exact: true, disabled: false }).press('Enter');
  await page.locator('#term .xterm-rows').getByText('(lesson-scale)').waitFor();
  await drawer().getByRole('button', { name: 'Show a hint' }).press('Enter');
  expect(await drawer().getByRole('listitem').textContent()).toMatch(/kubectl get deployment web/);
  expect(await drawer().getByText('Solved').count()).toBe(0);
  await runCommand(page, 'kubectl scale deployment web --replicas=4', /scaled/);
  await drawer().getByText('You declare the number of replicas').waitFor();
});

test('remembers solved lessons, and resumes a lesson after a reload', async () => {
  await page.reload();
  await drawer().getByRole('button', { name: 'Restart' }).waitFor();
  await drawer().getByRole('button', { name: 'All lessons' }).click();
  expect(await drawer().getByRole('listitem').filter({ hasText: 'Solved' }).allTextContents()).toEqual([
    'Scale a DeploymentSolved',
  ]);
});

test("asks before the cleanup deletes the user's changes", async () => {
  await drawer().getByRole('button', { name: 'Scale a Deployment' }).click();
  await drawer().getByText('Solved').waitFor();
  await drawer().getByRole('button', { name: 'End and clean up' }).click();
  const question = drawer().getByRole('alert');
  expect(await question.textContent()).toMatch(/deployment\/web/);
  await question.getByRole('button', { name: 'Cancel' }).click();
  await drawer().getByRole('button', { name: 'End and clean up' }).click();
  await question.getByRole('button', { name: 'Delete' }).click();
  await drawer().getByRole('button', { name: 'Start', exact: true }).waitFor({ timeout: 60_000 });
  expect(await drawer().getByText('Solved').count()).toBe(0);
  const { body } = await plane
    .transport('kubernetes-admin', 'system:masters')
    .send({ method: 'GET', path: '/api/v1/namespaces', headers: {}, signal: AbortSignal.timeout(10_000) });
  let text = '';
  for await (const part of body) text += String(part);
  expect(text).not.toContain('lesson-');
});

test('deleting the stuck pod does not solve a rollback', async () => {
  await drawer().getByRole('button', { name: 'All lessons' }).click();
  await drawer().getByRole('button', { name: 'Roll back a Deployment' }).click();
  await drawer().getByRole('button', { name: 'Start', exact: true, disabled: false }).click();
  await page.locator('#term .xterm-rows').getByText('(lesson-undo)').waitFor();
  const stuck = page.locator('.pod.failing[aria-label]');
  const [name] = ((await stuck.getAttribute('aria-label')) ?? '').split(',');
  await runCommand(page, `kubectl delete pod ${name}`, /deleted/);
  await stuck.and(page.locator(`:not([aria-label^="${name}"])`)).waitFor();
  expect(await drawer().getByText('Solved').count()).toBe(0);
  await runCommand(page, 'kubectl rollout undo deployment/web', /rolled back/);
  await drawer().getByText('Solved').waitFor();
});
