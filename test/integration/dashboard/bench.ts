import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { recordingText } from '../../../pkg/recording/history/recording.ts';
import { Steps } from '../../../pkg/recording/history/steps.ts';
import { RecordingBackend } from '../../../pkg/dashboard/server/recording-backend.ts';
import { compressRecording } from '../../../pkg/recording/compression.ts';
import { openBrowser } from './browser.ts';
import { busyHistory, largeCluster } from './large-cluster.ts';
import { PaperServer } from './fake-server.ts';
import { serveClient, type Served } from './serve.ts';

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 5);
/** For each figure. */
const steps = 40;

const median = (values: readonly number[]): number =>
  [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;

const print = (what: string, value: string): boolean =>
  process.stdout.write(`${what.padEnd(58)} ${value.padStart(10)}\n`);

const podsShown =
  "[...document.querySelectorAll('.packed b')].reduce((sum, { textContent }) => sum + Number(textContent), 0)";

const other = process.env['BENCH_OTHER'];

/** The present build, and another to compare it with. The builds take turns, so that whatever else the machine does meets both. */
const builds: readonly { readonly name: string; readonly dist?: string }[] = [
  { name: '' },
  ...(other === undefined ? [] : [{ name: ', other build', dist: other }]),
];

/** From the click on a link until the pods stand there. */
async function firstPicture(browser: Browser): Promise<void> {
  const served = await Promise.all(
    builds.map(async ({ name, dist }) => ({
      name,
      times: [] as number[],
      ...(await serveClient(new PaperServer(largeCluster()), undefined, dist)),
    })),
  );
  for (let round = 0; round < rounds; round++)
    for (const { address, times } of served) {
      const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
      await page.goto('about:blank');
      const began = performance.now();
      await page.goto(address, { waitUntil: 'commit' });
      while ((await page.evaluate(podsShown)) !== 2000);
      times.push(performance.now() - began);
      await page.close();
    }
  for (const { name, times, stop } of served) {
    await stop();
    print(`first picture of 2,000 pods, median${name}`, `${median(times).toFixed(0)} ms`);
  }
}

interface Measured {
  readonly name: string;
  readonly page: Page;
  /** Processor time of the page's main thread since it began. */
  readonly busyMs: () => Promise<number>;
}

async function measured(name: string, page: Page): Promise<Measured> {
  const session = await page.context().newCDPSession(page);
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  const busyMs = async (): Promise<number> => {
    const { metrics } = await session.send('Performance.getMetrics');
    return (metrics.find(({ name: metric }) => metric === 'TaskDuration')?.value ?? Number.NaN) * 1000;
  };
  return { name, page, busyMs };
}

/** What the page does while nobody waits is not part of a step. */
async function untilQuiet({ page, busyMs }: Measured): Promise<void> {
  for (let before = 0, now = await busyMs(); now - before > 20; ) {
    await page.waitForTimeout(500);
    [before, now] = [now, await busyMs()];
  }
}

/** How long the browser's main thread works for one press of an arrow key. */
async function stepTime({ page, busyMs }: Measured, key: string): Promise<number> {
  const began = await busyMs();
  for (let step = 0; step < steps; step++) {
    await page.keyboard.press(key);
    await page.evaluate('new Promise(requestAnimationFrame)');
  }
  return ((await busyMs()) - began) / steps;
}

/** By the keys that open them. */
const views = { 1: 'Stage', 2: 'Journey', 3: 'Why', 5: 'Logs' } as const;

async function compareSteps(pages: readonly Measured[]): Promise<void> {
  for (const [key, view] of Object.entries(views)) {
    const times = new Map<Measured, number[]>(pages.map((build) => [build, []]));
    for (const { page } of pages) await page.keyboard.press(key);
    for (const build of pages) await untilQuiet(build);
    for (let round = 0; round <= rounds; round++)
      for (const [build, own] of times) {
        const time = await stepTime(build, round % 2 === 0 ? 'ArrowLeft' : 'ArrowRight');
        // The first round compiles.
        if (round > 0) own.push(time);
      }
    for (const [{ name }, own] of times)
      print(`a step of the cursor on ${view}, main thread${name}`, `${median(own).toFixed(1)} ms`);
  }
}

async function cursor(browser: Browser): Promise<void> {
  const folder = mkdtempSync(path.join(tmpdir(), 'page-bench-'));
  const file = path.join(folder, 'busy.json.gz');
  const history = busyHistory();
  const savedAt = (history.changes.at(-1)?.at ?? 0) + 1000;
  const packed = await compressRecording(recordingText(history, new Steps(), { title: 'busy', savedAt }));
  writeFileSync(file, packed);
  print('recording of 2,000 pods and 5,000 changes', `${(packed.length / 1000).toFixed(0)} kB`);
  const pages: Measured[] = [];
  const served: Served[] = [];
  for (const { name, dist } of builds) {
    const subject = new RecordingBackend(file);
    const one = await serveClient(subject, subject.path, dist);
    served.push(one);
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
    await page.goto(one.address);
    await page.locator('.recorded').waitFor();
    pages.push(await measured(name, page));
  }
  await compareSteps(pages);
  for (const one of served) await one.stop();
  rmSync(folder, { recursive: true });
}

async function main(): Promise<void> {
  const browser = await openBrowser();
  try {
    await firstPicture(browser);
    await cursor(browser);
  } finally {
    await browser.close();
  }
}

void main();
