import type { Browser, BrowserContext, Page } from 'playwright-core';
import { firstPaintFiles, writeSite } from '../../../deploy/build/write-site.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { browserErrorsOf, nextFrame, openBrowser } from './browser.ts';
import { serveSite, type ServedSite } from './site-server.ts';
import { enterLine, runCommand, waitForOutput } from './terminal.ts';

let folder = '';
let served: ServedSite;
let browser: Browser;
let visitor: BrowserContext;
let page: Page;
const browserErrors: (readonly string[])[] = [];

beforeAll(async () => {
  folder = temporaryDirectory('site-');
  await writeSite(folder);
  served = await serveSite(folder);
  browser = await openBrowser();
  visitor = await browser.newContext({ viewport: { width: 1440, height: 900 }, locale: 'en' });
  page = await open(visitor);
});
afterAll(async () => {
  await browser?.close();
  await served?.stop();
});

/** No test may cause a browser error. */
afterAll(() => expect(browserErrors.flat()).toEqual([]));

async function open(context: BrowserContext, address = served.address): Promise<Page> {
  const opened = await context.newPage();
  browserErrors.push(browserErrorsOf(opened));
  await opened.goto(address);
  return opened;
}

const threePods = /(web-\S+ +1\/1 +Running[^]*){3}/;

test('creates a Deployment with three running pods', async () => {
  await runCommand(page, 'kubectl create deployment web --image=nginx --replicas=3', /web created/);
  await runCommand(page, 'kubectl rollout status deployment/web', /successfully rolled out/);
  await runCommand(page, 'kubectl get pods', threePods);
  await page.getByText('3/3').first().waitFor();
});

test('the first paint needs at most 100 KB, and the first command at most 1.05 MB', async () => {
  // The service worker would download all files.
  const uncached = await browser.newContext({ locale: 'en', serviceWorkers: 'block' });
  const own = await serveSite(folder);
  const other = await uncached.newPage();
  await other.goto(own.address);
  await runCommand(other, 'kubectl get nodes', /node-1/);
  const bytesOf = (names: Iterable<string>): number =>
    [...names].reduce((sum, name) => sum + (own.sent.get(name) ?? Number.NaN), 0);
  expect(bytesOf(firstPaintFiles(folder))).toBeLessThanOrEqual(100_000);
  expect(bytesOf(own.sent.keys())).toBeLessThanOrEqual(1_050_000);
  await uncached.close();
  await own.stop();
});

test('loads the field documentation only for kubectl explain', async () => {
  // The service worker would download all files.
  const uncached = await browser.newContext({ locale: 'en', serviceWorkers: 'block' });
  const own = await serveSite(folder);
  const texts = (): readonly string[] => [...own.sent.keys()].filter((name) => name.startsWith('docs-'));
  const other = await uncached.newPage();
  await other.goto(own.address);
  await runCommand(other, 'kubectl get nodes', /node-1/);
  expect(texts()).toEqual([]);
  await runCommand(other, 'kubectl explain pod.spec.containers.image', /The image to run/);
  expect(texts()).toHaveLength(1);
  await uncached.close();
  await own.stop();
});

test('opens a shell in a container, and previews a forwarded port', async () => {
  await runCommand(page, 'kubectl exec -it deploy/web -- sh', /\/ # $/);
  await enterLine(page, 'hostname');
  await waitForOutput(page, /^\/ # hostname\nweb-\S+\n\/ # $/);
  await enterLine(page, 'exit');
  await runCommand(page, 'kubectl port-forward deploy/web 8080:80', /Forwarding from 127.0.0.1:8080 -> 80/);
  const browser = page.getByRole('region', { name: 'Browser' });
  // The value is set in an effect, after the field is rendered.
  const address = browser.getByRole('textbox', { name: 'Address' });
  while ((await address.inputValue()) !== 'http://localhost:8080/') await page.waitForTimeout(20);
  await browser.frameLocator('iframe').getByText('Welcome to nginx!').waitFor();
  await page.keyboard.press('Control+c');
  await browser.waitFor({ state: 'hidden' });
}, 60_000);

test('skipping ahead one hour runs a CronJob', async () => {
  await runCommand(page, 'kubectl create cronjob tick --image=busybox --schedule="*/20 * * * *"', /tick created/);
  await page.getByText('This cluster').click();
  await page.getByRole('button', { name: 'Skip ahead 1 hour' }).click();
  await page.locator('.cluster-menu button:enabled').first().waitFor();
  await page.keyboard.press('Escape');
  await runCommand(page, 'kubectl get jobs', /(tick-\d+ +Complete[^]*){3}/);
});

test('a shared link opens the same state in another browser', async () => {
  await page.getByText('This cluster').click();
  await page.getByRole('button', { name: 'Share a link' }).click();
  const link = await page.getByRole('textbox', { name: 'Share a link' }).inputValue();
  await page.keyboard.press('Escape');
  const other = await open(await browser.newContext({ locale: 'en' }), link);
  await runCommand(other, 'kubectl get pods', threePods);
  await runCommand(other, 'kubectl delete deployment web', /deleted/);
  // A shared cluster is not saved, so a reload resets it.
  await other.reload();
  await runCommand(other, 'kubectl get pods', threePods);
  await other.goto(served.address);
  await runCommand(other, 'kubectl get pods', /No resources found/);
  // The link also works in a tab that already shows a playground.
  await other.goto(link);
  await other.getByText('3/3').first().waitFor();
  await other.context().close();
  await runCommand(page, 'kubectl get pods', threePods);
});

test('two tabs share one cluster, which survives closing them and opens offline', async () => {
  const second = await open(visitor);
  await runCommand(second, 'kubectl create namespace from-the-second', /created/);
  await runCommand(page, 'kubectl get namespaces', /from-the-second/);
  await page.evaluate('navigator.serviceWorker.ready');
  // Longer than the save interval.
  await page.waitForTimeout(1000);
  await second.close();
  await page.close();
  await visitor.setOffline(true);
  page = await open(visitor);
  await runCommand(page, 'kubectl get namespaces', /from-the-second/);
  await runCommand(page, 'kubectl get pods', threePods);
  await visitor.setOffline(false);
});

test('works on a phone', async () => {
  const phone = await browser.newContext({ viewport: { width: 390, height: 844 }, locale: 'en', hasTouch: true });
  const small = await open(phone);
  await runCommand(small, 'kubectl create deployment web --image=nginx --replicas=3', /web created/);
  await runCommand(small, 'kubectl rollout status deployment/web', /successfully rolled out/);
  await small.getByText('3/3').first().waitFor();
  await phone.close();
});

describe('with an open lesson', () => {
  async function isLessonOpen(): Promise<boolean> {
    await nextFrame(page);
    return page.getByRole('button', { name: 'Start', exact: true }).isVisible();
  }

  beforeEach(async () => {
    await page.evaluate("location.hash = 'overview?lesson=scale'");
    await page.getByRole('button', { name: 'Start', exact: true }).waitFor();
  });

  test('Escape closes only the menu, and the next one closes the lesson', async () => {
    await page.getByText('This cluster').click();
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'Reset cluster' }).waitFor({ state: 'hidden' });
    expect(await isLessonOpen()).toBe(true);
    await page.keyboard.press('Escape');
    expect(await isLessonOpen()).toBe(false);
  });

  test('Escape closes only the search, also if its field has lost the focus', async () => {
    await page.keyboard.press('/');
    const search = page.getByRole('dialog');
    await search.getByRole('status').click();
    await page.keyboard.press('Escape');
    await search.waitFor({ state: 'hidden', timeout: 5000 });
    expect(await isLessonOpen()).toBe(true);
  });
});

test('resets the cluster, which ends an open lesson', async () => {
  await page.evaluate("location.hash = 'overview?lesson=scale'");
  const start = page.getByRole('button', { name: 'Start', exact: true, disabled: false });
  await start.click();
  await page.getByRole('button', { name: 'Restart' }).waitFor();
  await page.getByText('This cluster').click();
  await page.getByRole('button', { name: 'Reset cluster' }).click();
  await page.getByRole('button', { name: 'Delete everything?' }).click();
  await start.waitFor();
  await page.getByRole('button', { name: 'Run this command' }).waitFor();
  await runCommand(page, 'kubectl get pods', /No resources found/);
});
