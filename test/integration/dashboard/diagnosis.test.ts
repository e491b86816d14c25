// The objects were recorded on a cluster with the real kubelet and containerd.
import type { Browser, Page } from 'playwright-core';
import { cases } from '../diagnosis/cases.ts';
import { readRecording } from '../diagnosis/recorded-server.ts';
import { browserErrorsOf, openBrowser, viewButtons } from './browser.ts';
import { FakeServer } from './fake-server.ts';
import { accessibilityViolations, horizontalOverflow, windowSizes } from './layout-checks.ts';
import { serveDashboard, type Served } from './serve.ts';

const broken = cases.flatMap(({ name, finding, fix }) => (finding === undefined ? [] : [{ name, finding, fix }]));

let served: Served;
let browser: Browser;
let page: Page;
let browserErrors: readonly string[];

beforeAll(async () => {
  const { objects, ...recorded } = readRecording();
  [served, browser] = await Promise.all([
    serveDashboard(new FakeServer(Object.entries(objects), recorded)),
    openBrowser(),
  ]);
  page = await browser.newPage({ viewport: windowSizes[0], locale: 'en' });
  browserErrors = browserErrorsOf(page);
  await page.goto(served.address);
  await viewButtons(page).nth(2).click();
  await page.locator('.problems').waitFor();
});
afterAll(async () => {
  await browser?.close();
  await served?.stop();
});
afterAll(() => expect(browserErrors).toEqual([]));

async function select(name: string): Promise<void> {
  const subject = page.locator('.problem-subject', { hasText: new RegExp(`^${name} \\S+$| · ${name}$`) });
  const entry = page.locator('.problems nav button', { has: subject });
  await entry.dispatchEvent('click');
  await entry.and(page.locator('[aria-current]')).waitFor();
}

/** Returns the selected problem in the form that the cases match: summary, explanation, message, hint and log. */
const shownText = (): Promise<string> =>
  page.evaluate(`['h1', '.lead', 'blockquote', '.log-hint', '.log-tail']
    .map((part) => document.querySelector('.problems article ' + part)?.textContent).join(' ').replaceAll('\\n', ' ')`);

test('lists one problem for each broken workload, and none for the healthy ones', async () => {
  expect(await page.locator('.problems nav button').count()).toBe(broken.length);
});

test.each(broken)('$name shows its cause and a next step', async ({ name, finding, fix }) => {
  await select(name);
  const pattern = new RegExp(finding.source.replaceAll('`', ''));
  if (!pattern.test(await shownText())) await page.locator('.log-tail').waitFor();
  expect(await shownText()).toMatch(pattern);
  const commands = await page.locator('.problems .fix code').allTextContents();
  expect(commands.at(-1)).toMatch(/^kubectl (get|describe|logs) /);
  expect(commands[0]).toMatch(fix ?? /^kubectl /);
});

test.each(['light', 'dark'] as const)(
  'a problem with a log fits the window and meets WCAG AA in %s',
  async (scheme) => {
    await page.emulateMedia({ colorScheme: scheme });
    await select('port-in-use');
    await page.locator('.log-hint', { hasText: 'is in use by container' }).waitFor();
    for (const size of windowSizes.toReversed()) {
      await page.setViewportSize(size);
      expect([await accessibilityViolations(page), await horizontalOverflow(page)]).toEqual([[], 0]);
    }
  },
);
