import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { writeSite } from '../../../deploy/build/write-site.ts';
import { browserErrorsOf, openBrowser } from './browser.ts';
import { serveSite, type ServedSite } from './site-server.ts';

let folder = '';
let served: ServedSite;
let browser: Browser;
let visitor: BrowserContext;
let page: Page;
const browserErrors: (readonly string[])[] = [];

beforeAll(async () => {
  folder = mkdtempSync(path.join(tmpdir(), 'site-'));
  await writeSite(folder);
  served = await serveSite(folder);
  browser = await openBrowser();
  visitor = await browser.newContext({ viewport: { width: 1440, height: 900 }, locale: 'en' });
  page = await open(visitor);
});
afterAll(async () => {
  await browser?.close();
  await served?.stop();
  rmSync(folder, { recursive: true, force: true });
});

/** The last test sees what all of them have done. */
afterAll(() => expect(browserErrors.flat()).toEqual([]));

async function open(context: BrowserContext, address = served.address): Promise<Page> {
  const opened = await context.newPage();
  browserErrors.push(browserErrorsOf(opened));
  await opened.goto(address);
  return opened;
}

/** Types a command, and waits until the terminal has said this. */
async function type(where: Page, command: string, answer: RegExp): Promise<void> {
  const line = where.getByRole('textbox', { name: 'Terminal' });
  await line.fill(command);
  await line.press('Enter');
  await where.locator('#term pre').last().filter({ hasText: answer }).waitFor();
}

const threePods = /(web-\S+ +1\/1 +Running[^]*){3}/;

test('from nothing to three running pods by typing', async () => {
  await type(page, 'kubectl create deployment web --image=nginx --replicas=3', /web created/);
  const kilobytes = (names: readonly string[]): number =>
    names.reduce((sum, name) => sum + (served.sent.get(name) ?? 0), 0) / 1000;
  const names = [...served.sent.keys()];
  const cluster = names.findIndex((name) => name.startsWith('cluster-'));
  // The page asks for its cluster last.
  expect(kilobytes(names.slice(0, cluster))).toBeLessThan(90);
  expect(kilobytes(names.slice(cluster, cluster + 1))).toBeLessThan(680);
  await type(page, 'kubectl rollout status deployment/web', /successfully rolled out/);
  await type(page, 'kubectl get pods', threePods);
  await page.getByText('3 of 3 ready').waitFor();
});

test('a field is explained, by texts that came for this question', async () => {
  // Browsers that keep the page load everything after a while.
  const forgetful = await browser.newContext({ locale: 'en', serviceWorkers: 'block' });
  const own = await serveSite(folder);
  const texts = (): readonly string[] => [...own.sent.keys()].filter((name) => name.startsWith('docs-'));
  const other = await forgetful.newPage();
  await other.goto(own.address);
  await type(other, 'kubectl get nodes', /node-1/);
  expect(texts()).toEqual([]);
  await type(other, 'kubectl explain pod.spec.containers.image', /The image to run/);
  expect(texts()).toHaveLength(1);
  await forgetful.close();
  await own.stop();
});

test('somebody types into a container, and sees its page', async () => {
  const line = page.getByRole('textbox', { name: 'Terminal' });
  await line.fill('kubectl exec -it deploy/web -- sh');
  await line.press('Enter');
  await page.locator('#term label').getByText('/ #').waitFor();
  await type(page, 'hostname', /^\/ # hostname\nweb-\S+\n$/);
  await type(page, 'exit', /exit\n$/);
  await type(page, 'kubectl port-forward deploy/web 8080:80', /Forwarding from 127.0.0.1:8080 -> 80/);
  const browser = page.getByRole('region', { name: 'Browser' });
  // It is written a moment after its field is there.
  const address = browser.getByRole('textbox', { name: 'Address' });
  while ((await address.inputValue()) !== 'http://localhost:8080/') await page.waitForTimeout(20);
  await browser.frameLocator('iframe').getByText('Welcome to nginx!').waitFor();
  await line.press('Control+c');
  await browser.waitFor({ state: 'hidden' });
}, 60_000);

test('an hour later, a CronJob has run', async () => {
  await type(page, 'kubectl create cronjob tick --image=busybox --schedule="*/20 * * * *"', /tick created/);
  await page.getByText('This cluster').click();
  await page.getByRole('button', { name: 'Skip ahead 1 hour' }).click();
  await page.locator('.cluster-menu button:enabled').first().waitFor();
  await page.keyboard.press('Escape');
  await type(page, 'kubectl get jobs', /(tick-\d+ +Complete[^]*){3}/);
});

test('a link shows this state to somebody else', async () => {
  await page.getByText('This cluster').click();
  await page.getByRole('button', { name: 'Share a link' }).click();
  const link = await page.getByRole('textbox', { name: 'Share a link' }).inputValue();
  await page.keyboard.press('Escape');
  const other = await open(await browser.newContext({ locale: 'en' }), link);
  await type(other, 'kubectl get pods', threePods);
  await type(other, 'kubectl delete deployment web', /deleted/);
  // It is a cluster of its own, and begins anew.
  await other.reload();
  await type(other, 'kubectl get pods', threePods);
  await other.context().close();
  await type(page, 'kubectl get pods', threePods);
});

test('two tabs have one cluster, and it outlives both, without a network, too', async () => {
  const second = await open(visitor);
  await type(second, 'kubectl create namespace from-the-second', /created/);
  await type(page, 'kubectl get namespaces', /from-the-second/);
  await page.evaluate('navigator.serviceWorker.ready');
  // Longer than it takes to save it.
  await page.waitForTimeout(1000);
  await second.close();
  await page.close();
  await visitor.setOffline(true);
  page = await open(visitor);
  await type(page, 'kubectl get namespaces', /from-the-second/);
  await type(page, 'kubectl get pods', threePods);
  await visitor.setOffline(false);
});

test('a phone can type, too', async () => {
  const phone = await browser.newContext({ viewport: { width: 390, height: 844 }, locale: 'en', hasTouch: true });
  const small = await open(phone);
  await type(small, 'kubectl create deployment web --image=nginx --replicas=3', /web created/);
  await type(small, 'kubectl rollout status deployment/web', /successfully rolled out/);
  await small.getByText('3 of 3 ready').waitFor();
  await phone.close();
});

test('it can start over', async () => {
  await page.getByText('This cluster').click();
  await page.getByRole('button', { name: 'Reset cluster' }).click();
  await page.getByRole('button', { name: 'Delete everything?' }).click();
  await page.getByText('Type this into the terminal').waitFor();
  await type(page, 'kubectl get pods', /No resources found/);
});
