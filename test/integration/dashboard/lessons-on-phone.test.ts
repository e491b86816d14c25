import type { Browser } from 'playwright-core';
import { writeSite } from '../../../deploy/build/write-site.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { browserErrorsOf, openBrowser } from './browser.ts';
import { serveSite, type ServedSite } from './site-server.ts';
import { runCommand } from './terminal.ts';

let folder = '';
let served: ServedSite;
let browser: Browser;

beforeAll(async () => {
  folder = temporaryDirectory('lessons-site-');
  await writeSite(folder);
  [served, browser] = await Promise.all([serveSite(folder), openBrowser()]);
});
afterAll(async () => {
  await browser?.close();
  await served?.stop();
});

test('completes a playground lesson on a phone, in Korean', async () => {
  const phone = await browser.newContext({ viewport: { width: 390, height: 844 }, locale: 'ko', hasTouch: true });
  const page = await phone.newPage();
  const browserErrors = browserErrorsOf(page);
  await page.goto(served.address);
  await page.getByRole('button', { name: '실습', exact: true }).tap();
  const drawer = page.locator('#side .lesson');
  await drawer.getByRole('button', { name: '서비스 셀렉터' }).tap();
  await drawer.getByRole('button', { name: '시작', disabled: false }).tap();
  await drawer.getByRole('button', { name: '힌트' }).tap();
  await page.locator('#term .xterm-rows').getByText('(lesson-wrong-selector)').waitFor();
  await runCommand(page, 'kubectl set selector service cart app=cart', /updated/);
  await drawer.locator('.won').waitFor();
  // The page must not scroll horizontally.
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
  expect(browserErrors).toEqual([]);
});
