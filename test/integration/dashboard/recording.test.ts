import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { History } from '../../../pkg/tools/history/history.ts';
import { recordingText } from '../../../pkg/tools/history/recording.ts';
import { Steps } from '../../../pkg/tools/history/steps.ts';
import { RecordingBackend } from '../../../pkg/tools/dashboard/server/recording-backend.ts';
import { compressRecording } from '../../../pkg/tools/recording/compression.ts';
import { browserErrorsOf, nextFrame, openBrowser, viewButtons } from './browser.ts';
import { accessibilityViolations, horizontalOverflow, windowSizes as widths } from './layout-checks.ts';
import { largeCluster } from './large-cluster.ts';
import { recordedHistory } from './recorded-history.ts';
import { serveDashboard, type Served } from './serve.ts';

let directory = '';
let file = '';
let browser: Browser;
let context: BrowserContext;
let served: Served;
let page: Page;
let browserErrors: readonly string[];

beforeAll(async () => {
  directory = temporaryDirectory('page-recording-');
  file = path.join(directory, 'shop.json.gz');
  const history = recordedHistory();
  const savedAt = (history.changes.at(-1)?.at ?? 0) + 1000;
  const text = recordingText(history, new Steps(), { title: 'what happened to the shop', savedAt });
  writeFileSync(file, await compressRecording(text));
  const backend = new RecordingBackend(file);
  [served, browser] = await Promise.all([serveDashboard(backend, backend.path), openBrowser()]);
  context = await browser.newContext({ locale: 'en', viewport: { width: 1440, height: 900 }, acceptDownloads: true });
  page = await context.newPage();
  browserErrors = browserErrorsOf(page);
  await page.goto(served.address);
  await page.getByText('Recording: what happened to the shop').waitFor();
});
afterAll(async () => {
  await browser?.close();
  await served?.stop();
});
afterAll(() => expect(browserErrors).toEqual([]));

/** In the order of the tabs. */
const viewNames = ['overview', 'resources', 'problems', 'trace', 'routing', 'logs', 'etcd'] as const;

describe.each(['light', 'dark'] as const)('%s', (colorScheme) => {
  beforeAll(() => page.emulateMedia({ colorScheme }));

  test.each(viewNames.map((name, place) => [name, place] as const))(
    '%s fits the window and meets WCAG AA',
    async (_, place) => {
      await viewButtons(page).nth(place).click();
      await page.locator('#view [aria-busy]').waitFor({ state: 'detached' });
      for (const language of ['한국어', 'English']) {
        await page.setViewportSize(widths[0]);
        await page.getByRole('button', { name: language }).click();
        for (const size of widths) {
          await page.setViewportSize(size);
          await nextFrame(page);
          expect([language, size.width, await horizontalOverflow(page)]).toEqual([language, size.width, 0]);
        }
      }
      for (const size of [widths[2], widths[0]]) {
        await page.setViewportSize(size);
        await nextFrame(page);
        expect(await accessibilityViolations(page)).toEqual([]);
      }
    },
  );
});

describe('with the keyboard alone', () => {
  const revision = async (): Promise<number> =>
    Number(/\d+$/.exec((await page.locator('.tl-now').textContent()) ?? '')?.[0]);

  beforeAll(() => page.setViewportSize(widths[0]));

  test('switches views and moves the cursor', async () => {
    expect(await viewButtons(page).count()).toBe(viewNames.length);
    for (const place of viewNames.keys()) {
      await page.keyboard.press(String(place + 1));
      await nextFrame(page);
      expect(await viewButtons(page).nth(place).getAttribute('aria-current')).toBe('page');
    }
    await page.keyboard.press('1');
    await nextFrame(page);
    const latest = await revision();
    await page.keyboard.press('ArrowLeft');
    await page.keyboard.press('ArrowLeft');
    await nextFrame(page);
    expect(await revision()).toBeLessThan(latest);
    await page.keyboard.press('End');
    await nextFrame(page);
    expect(await revision()).toBe(latest);
  });

  test('Tab reaches every control, with a visible focus', async () => {
    await page.goto(served.address);
    await page.reload();
    await page.locator('.recorded').waitFor();
    const reached = new Set<string>();
    for (let step = 0; step < 40; step++) {
      await page.keyboard.press('Tab');
      const [label, isSeen] = await page.evaluate<[string, boolean]>(`(() => {
        const it = document.activeElement;
        const { outlineStyle, boxShadow } = getComputedStyle(it);
        return [it.ariaLabel ?? it.textContent.trim(), outlineStyle !== 'none' || boxShadow !== 'none'];
      })()`);
      expect([label, isSeen]).toEqual([label, true]);
      reached.add(label);
    }
    for (const label of ['Skip to content', 'Namespace', 'Workloads', 'etcd', 'Save a recording', 'Terminal', '한국어'])
      expect([...reached]).toContain(label);
  });
});

describe('recordings', () => {
  test('a saved recording opens from the file chooser while offline', async () => {
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('button', { name: 'Save a recording' }).click(),
    ]);
    const saved = path.join(directory, 'saved.json.gz');
    await download.saveAs(saved);
    // The views are preloaded in the background.
    await page.waitForLoadState('networkidle');
    await context.setOffline(true);
    await page.locator('input[type=file]').setInputFiles(path.join(__dirname, 'browser.ts'));
    expect(await page.getByRole('alert').textContent()).toContain('not a cluster recording');
    await page.locator('input[type=file]').setInputFiles(saved);
    await page.getByRole('alert').waitFor({ state: 'detached' });
    expect(await page.locator('.recorded').textContent()).toContain('what happened to the shop');
    await context.setOffline(false);
  });

  test('the views of an empty cluster say that it is empty', async () => {
    const empty = new History();
    empty.addInitial(largeCluster().filter(([id]) => id === 'nodes//node-1'));
    const nothing = path.join(directory, 'nothing.json.gz');
    writeFileSync(nothing, await compressRecording(recordingText(empty, new Steps(), { title: '', savedAt: 1000 })));
    await page.locator('input[type=file]').setInputFiles(nothing);
    await page.getByText('Recording: node-1').waitFor();
    await page.keyboard.press('1');
    await page.locator('.overview').getByText('No workloads').waitFor();
    await page.keyboard.press('5');
    await page.getByText('No Services').waitFor();
  });

  test('the logo keeps the recording, and without it the page does not claim a live cluster', async () => {
    const other = await context.newPage();
    await other.goto(served.address);
    await other.getByRole('link', { name: 'Coxswain' }).click();
    await other.reload();
    await other.getByRole('button', { name: 'End of recording' }).waitFor();
    await other.goto(served.address.replace(/recording=[^&]*&/, ''));
    await other.locator('#view').getByText('this address serves no cluster').waitFor();
    expect(await other.getByRole('button', { name: 'Live' }).count()).toBe(0);
    await other.close();
  });

  test('the error about a file leaves the title, and can be closed', async () => {
    await page.locator('input[type=file]').setInputFiles(path.join(__dirname, 'browser.ts'));
    await page.getByRole('alert').waitFor();
    expect(await page.locator('.recorded').textContent()).toContain('Recording: ');
    await page.getByRole('alert').getByRole('button', { name: 'Close' }).click();
    await page.getByRole('alert').waitFor({ state: 'detached' });
  });

  test('the skip link keeps the view', async () => {
    await page.keyboard.press('3');
    await page.locator('.skip').press('Enter');
    await nextFrame(page);
    expect(await viewButtons(page).nth(2).getAttribute('aria-current')).toBe('page');
    expect(await page.evaluate('document.activeElement.id')).toBe('view');
  });

  test('a link keeps its language', async () => {
    const korean = await context.newPage();
    await korean.goto(`${served.address}&language=ko`);
    await korean.locator('.recorded').waitFor();
    await korean.waitForURL(/language=ko/);
    await korean.reload();
    await korean.getByRole('button', { name: 'English' }).click();
    await korean.waitForURL((url) => !url.hash.includes('language'));
    await korean.close();
  });

  test('a dropped file opens', async () => {
    const bytes = readFileSync(file).toString('base64');
    await page.reload();
    await page.locator('.recorded').waitFor();
    const transfer = await page.evaluateHandle(`(() => {
      const bytes = Uint8Array.from(atob('${bytes}'), (letter) => letter.charCodeAt(0));
      const transfer = new DataTransfer();
      transfer.items.add(new File([bytes], 'shop.json.gz'));
      return transfer;
    })()`);
    await page.keyboard.press('ArrowLeft');
    await page.dispatchEvent('#view', 'drop', { dataTransfer: transfer });
    await page.getByRole('button', { name: 'End of recording' }).waitFor();
  });
});
