import type { Browser, BrowserContext, BrowserContextOptions, Locator, Page } from 'playwright-core';
import { writeSite } from '../../../deploy/build/write-site.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import { nextFrame, openBrowser } from './browser.ts';
import { serveSite, type ServedSite } from './site-server.ts';
import { commandOutput, runCommand, waitForPrompt } from './terminal.ts';

let served: ServedSite;
let browser: Browser;

beforeAll(async () => {
  const directory = temporaryDirectory('playground-state-');
  await writeSite(directory);
  [served, browser] = await Promise.all([serveSite(directory), openBrowser()]);
});
afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));
afterAll(async () => {
  await browser?.close();
  await served?.stop();
});

const newVisitor = (options: BrowserContextOptions = {}): Promise<BrowserContext> =>
  browser.newContext({ viewport: { width: 1366, height: 768 }, locale: 'en', serviceWorkers: 'block', ...options });

async function openTab(visitor: BrowserContext, fragment = ''): Promise<Page> {
  const page = await visitor.newPage();
  await page.goto(served.address + fragment);
  return page;
}

const button = (page: Page, name: string): Locator => page.getByRole('button', { name, exact: true, disabled: false });

async function startLesson(visitor: BrowserContext, id: string): Promise<Page> {
  const page = await openTab(visitor, `#overview?lesson=${id}`);
  await button(page, 'Start').click();
  await waitForPrompt(page, `(lesson-${id}) ~ $`);
  return page;
}

const currentNamespace = (page: Page): Promise<string> =>
  commandOutput(page, 'kubectl config view --minify -o jsonpath={..namespace}');

test('the lesson about a wrong command is solved only by a pod that prints the date', async () => {
  const page = await startLesson(await newVisitor(), 'wrong-command');
  const setScript = async (script: string): Promise<void> => {
    const containers = [{ name: 'clock', command: ['sh', '-c', script] }];
    const patch = JSON.stringify({ spec: { template: { spec: { containers } } } });
    await runCommand(page, `k patch deploy clock -p '${patch}'; k rollout status deploy clock`, /successfully/);
  };
  await setScript('while true; do echo date; sleep 600; done');
  // A lesson repeats its queries every two seconds, and its check must then pass for two more.
  await page.waitForTimeout(6000);
  expect(await page.locator('.lesson .won').count()).toBe(0);
  await setScript('while true; do date; sleep 60; done');
  await page.getByText('This cluster').click();
  await button(page, 'Skip ahead 1 hour').click();
  await page.locator('.lesson .won').waitFor();
});

describe("the terminal's namespace", () => {
  test('belongs to one tab, while the files are shared', async () => {
    const visitor = await newVisitor();
    const first = await startLesson(visitor, 'scale');
    await commandOutput(first, 'kubectl get deploy');
    const second = await startLesson(visitor, 'bad-image');
    await commandOutput(second, 'echo shared > note; kubectl config set-context mine');
    await waitForPrompt(second, '(lesson-bad-image) ~ $');
    expect(await commandOutput(first, 'kubectl get deploy -o name')).toBe('deployment.apps/web\n');
    expect(await commandOutput(first, 'cat note')).toBe('shared\n');
    expect(await commandOutput(second, 'kubectl get deploy -o name')).toBe('deployment.apps/shop\n');

    const third = await openTab(visitor);
    expect(await commandOutput(third, 'kubectl config get-contexts -o name')).toContain('mine');
    expect(await currentNamespace(third)).toBe('default');
  });

  test('follows Back and Forward', async () => {
    const page = await openTab(await newVisitor());
    const select = page.getByRole('combobox', { name: 'Namespace' });
    await select.selectOption('default');
    await page.waitForURL(/namespace=default/);
    await select.selectOption('kube-system');
    await waitForPrompt(page, '(kube-system) ~ $');
    await page.goBack();
    await waitForPrompt(page, '~ $');
    expect(await currentNamespace(page)).toBe('default');
    await page.goForward();
    await waitForPrompt(page, '(kube-system) ~ $');
  });

  test('leaves a lesson that is closed after a reload', async () => {
    const visitor = await newVisitor();
    const page = await startLesson(visitor, 'scale');
    await page.waitForURL(/namespace=lesson-scale/);
    // Another tab keeps the cluster running during the reload.
    await commandOutput(await openTab(visitor), 'kubectl get nodes');
    await page.reload();
    await button(page, 'Restart').waitFor();
    await waitForPrompt(page, '(lesson-scale) ~ $');
    await button(page, 'All lessons').click();
    await waitForPrompt(page, '~ $');
    expect(await currentNamespace(page)).toBe('default');
  });
});

test('a cluster from a link or from before a reload has no invented history', async () => {
  const page = await openTab(await newVisitor());
  await runCommand(page, 'k create deployment web --image=nginx:1.27; k rollout status deploy web', /successfully/);
  await runCommand(page, 'k set image deploy web nginx=nginx:1.28; k rollout status deploy web', /successfully/);
  await page.getByText('This cluster').click();
  await button(page, 'Share a link').click();
  const link = await page.getByRole('textbox', { name: 'Share a link' }).inputValue();
  const expectUnknownHistory = async (restored: Page): Promise<void> => {
    await restored.locator('#view').getByRole('button', { name: 'web', exact: true }).click();
    await restored.getByText('Loading history').waitFor({ state: 'detached' });
    await restored.locator('.tabs').getByText('History').click();
    await restored.locator('.revisions').waitFor({ state: 'attached' });
    const history = await restored.locator('.drawer-body').textContent();
    expect(history).not.toContain('created');
    expect(history).toContain('Earlier changes are not available');
  };
  await expectUnknownHistory(await openTab(await newVisitor(), new URL(link).hash));
  // The cluster was saved while the link opened. Without a tab, its worker ends.
  await page.goto('about:blank');
  const session = await browser.newBrowserCDPSession();
  await until('the end of the worker', async () => {
    const { targetInfos } = await session.send('Target.getTargets');
    return targetInfos.every(({ type }) => type !== 'shared_worker');
  });
  await page.goto(served.address);
  await expectUnknownHistory(page);
});

/** Returns the texts of the elements that are cut off or covered at their top or bottom edge. */
async function obscured(page: Page, selector: string): Promise<readonly string[]> {
  await page.locator(selector).first().waitFor({ state: 'attached' });
  await nextFrame(page);
  return page.evaluate(`[...document.querySelectorAll(${JSON.stringify(selector)})]
    .filter((element) => {
      const { left, width, top, bottom } = element.getBoundingClientRect();
      return [top + 2, bottom - 2].some((y) => !element.contains(document.elementFromPoint(left + width / 2, y)));
    })
    .map((element) => element.textContent)`);
}

test.each(['en', 'ko'])("a phone shows a lesson's buttons and a row beside the terminal, in %s", async (locale) => {
  const phone = await newVisitor({ viewport: { width: 390, height: 800 }, hasTouch: true, locale });
  const page = await openTab(phone, '#overview?lesson=scale');
  const buttons = '.lesson button:not(.no *, .hint-command)';
  await waitForPrompt(page, '~ $');
  expect(await obscured(page, buttons)).toEqual([]);

  await page.locator('.lesson .primary:enabled').tap();
  await waitForPrompt(page, '(lesson-scale) ~ $');
  expect(await obscured(page, buttons)).toEqual([]);
  expect(await obscured(page, '#view [role=rowgroup] [role=row]')).toEqual([]);
  expect(await obscured(page, '.lesson .task')).toEqual([]);

  await page.locator(buttons).first().tap();
  expect(await obscured(page, '.hints li')).toEqual([]);
  expect(await obscured(page, buttons)).toEqual([]);

  await runCommand(page, 'kubectl scale deployment web --replicas=4', /scaled/);
  await page.locator('.won').waitFor();
  expect(await obscured(page, '.won')).toEqual([]);
  expect(await obscured(page, buttons)).toEqual([]);
});
