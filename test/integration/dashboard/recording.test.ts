import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { source as axeSource, type AxeResults } from 'axe-core';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { History } from '../../../pkg/recording/history/history.ts';
import { recordingText } from '../../../pkg/recording/history/recording.ts';
import { Steps } from '../../../pkg/recording/history/steps.ts';
import { RecordingBackend } from '../../../pkg/dashboard/server/recording-backend.ts';
import { compressRecording } from '../../../pkg/recording/compression.ts';
import { complaintsOf, drawn, openBrowser, viewButtons } from './browser.ts';
import { largeCluster } from './large-cluster.ts';
import { recordedHistory } from './recorded-history.ts';
import { serveClient, type Served } from './serve.ts';

let folder = '';
let file = '';
let browser: Browser;
let context: BrowserContext;
let served: Served;
let page: Page;
let complaints: readonly string[];

beforeAll(async () => {
  folder = mkdtempSync(path.join(tmpdir(), 'page-recording-'));
  file = path.join(folder, 'shop.json.gz');
  const history = recordedHistory();
  const savedAt = (history.changes.at(-1)?.at ?? 0) + 1000;
  const text = recordingText(history, new Steps(), { title: 'what happened to the shop', savedAt });
  writeFileSync(file, await compressRecording(text));
  const subject = new RecordingBackend(file);
  [served, browser] = await Promise.all([serveClient(subject, subject.path), openBrowser()]);
  context = await browser.newContext({ locale: 'en', viewport: { width: 1440, height: 900 }, acceptDownloads: true });
  page = await context.newPage();
  complaints = complaintsOf(page);
  await page.goto(served.address);
  await page.getByText('Recording: what happened to the shop').waitFor();
});
afterAll(async () => {
  await browser?.close();
  await served?.stop();
  rmSync(folder, { recursive: true, force: true });
});
afterAll(() => expect(complaints).toEqual([]));

/** As the buttons stand. */
const viewNames = ['stage', 'journey', 'why', 'packet', 'logs', 'raft'] as const;

const widths = [
  { width: 1440, height: 900 },
  { width: 1024, height: 768 },
  { width: 390, height: 844 },
] as const;

/** `0` is what fits; what is wider than the window can only be seen by scrolling sideways. */
const overhang = (): Promise<number> =>
  page.evaluate('document.documentElement.scrollWidth - document.documentElement.clientWidth');

async function violations(): Promise<readonly string[]> {
  await page.evaluate(axeSource);
  const { violations: found } = await page.evaluate<AxeResults>(
    "axe.run(document, { runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa'] })",
  );
  return found.flatMap(({ id, nodes }) => nodes.map(({ html, failureSummary }) => `${id}: ${html} ${failureSummary}`));
}

describe.each(['light', 'dark'] as const)('%s', (colorScheme) => {
  beforeAll(() => page.emulateMedia({ colorScheme }));

  test.each(viewNames.map((name, place) => [name, place] as const))('%s fits, and can be read', async (_, place) => {
    await viewButtons(page).nth(place).click();
    for (const language of ['한국어', 'English']) {
      await page.getByRole('button', { name: language }).click();
      for (const size of widths) {
        await page.setViewportSize(size);
        await drawn(page);
        expect([language, size.width, await overhang()]).toEqual([language, size.width, 0]);
      }
    }
    for (const size of [widths[2], widths[0]]) {
      await page.setViewportSize(size);
      await drawn(page);
      expect(await violations()).toEqual([]);
    }
  });
});

describe('with the keyboard alone', () => {
  const revision = async (): Promise<number> =>
    Number(/\d+$/.exec((await page.locator('.tl-now').textContent()) ?? '')?.[0]);

  beforeAll(() => page.setViewportSize(widths[0]));

  test('views and time', async () => {
    expect(await viewButtons(page).count()).toBe(viewNames.length);
    for (const place of viewNames.keys()) {
      await page.keyboard.press(String(place + 1));
      await drawn(page);
      expect(await viewButtons(page).nth(place).getAttribute('aria-current')).toBe('page');
    }
    await page.keyboard.press('1');
    await drawn(page);
    const latest = await revision();
    await page.keyboard.press('ArrowLeft');
    await page.keyboard.press('ArrowLeft');
    await drawn(page);
    expect(await revision()).toBeLessThan(latest);
    await page.keyboard.press('End');
    await drawn(page);
    expect(await revision()).toBe(latest);
  });

  test('everything that can be used is reached by Tab, and is seen to be', async () => {
    await page.waitForURL(/#stage/);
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
    for (const label of ['Skip to the cluster', 'Stage', 'Raft', 'Save a recording', 'Terminal', '한국어'])
      expect([...reached]).toContain(label);
  });
});

describe('recordings', () => {
  test('one that is saved from the page opens again by the file chooser, without a network', async () => {
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('button', { name: 'Save a recording' }).click(),
    ]);
    const saved = path.join(folder, 'saved.json.gz');
    await download.saveAs(saved);
    // The views load while nobody waits.
    await page.waitForLoadState('networkidle');
    await context.setOffline(true);
    await page.locator('input[type=file]').setInputFiles(path.join(__dirname, 'browser.ts'));
    expect(await page.getByRole('alert').textContent()).toContain('not a cluster recording');
    await page.locator('input[type=file]').setInputFiles(saved);
    await page.getByRole('alert').waitFor({ state: 'detached' });
    expect(await page.locator('.recorded').textContent()).toContain('what happened to the shop');
    await context.setOffline(false);
  });

  test('one of a cluster in which nothing runs says so in each view', async () => {
    const empty = new History();
    empty.addInitial(largeCluster().filter(([id]) => id === 'nodes//machine-1'));
    const nothing = path.join(folder, 'nothing.json.gz');
    writeFileSync(nothing, await compressRecording(recordingText(empty, new Steps(), { title: '', savedAt: 1000 })));
    await page.locator('input[type=file]').setInputFiles(nothing);
    await page.getByText('Recording: machine-1').waitFor();
    await page.keyboard.press('1');
    await page.locator('.stage').getByText('Nothing runs yet').waitFor();
    await page.keyboard.press('4');
    await page.getByText('There is no Service yet').waitFor();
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

  test('a file that is dropped on the page is shown', async () => {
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
    await page.getByRole('button', { name: 'The end' }).waitFor();
  });
});
