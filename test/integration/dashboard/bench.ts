import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { recordingText } from '../../../pkg/tools/history/recording.ts';
import { Steps } from '../../../pkg/tools/history/steps.ts';
import { RecordingBackend } from '../../../pkg/tools/dashboard/server/recording-backend.ts';
import { compressRecording } from '../../../pkg/tools/recording/compression.ts';
import { median } from '../../support/median.ts';
import { openBrowser } from './browser.ts';
import { busyHistory, largeCluster } from './large-cluster.ts';
import { FakeServer } from './fake-server.ts';
import { serveDashboard, type Served } from './serve.ts';

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 5);
/** The number of cursor steps per measurement. */
const steps = 40;

const print = (what: string, value: string): boolean =>
  process.stdout.write(`${what.padEnd(58)} ${value.padStart(10)}\n`);

const other = process.env['BENCH_OTHER'];

/**
 * The current build, and optionally another one to compare with. They alternate, so that host load affects both
 * equally.
 */
const builds: readonly { readonly name: string; readonly dist?: string }[] = [
  { name: '' },
  ...(other === undefined ? [] : [{ name: ', other build', dist: other }]),
];

/** Measures the time from opening the URL until all pods are counted on screen, and the cost of scrolling. */
async function firstPaint(browser: Browser): Promise<void> {
  const served = await Promise.all(
    builds.map(async ({ name, dist }) => ({
      name,
      times: [] as number[],
      cpuTimes: [] as number[],
      scrollTimes: [] as number[],
      ...(await serveDashboard(new FakeServer(largeCluster(250, 50)), undefined, dist)),
    })),
  );
  for (let round = 0; round < rounds; round++)
    for (const { address, times, cpuTimes, scrollTimes } of served) {
      const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
      await page.goto('about:blank');
      const build = await measured('', page);
      const began = performance.now();
      await page.goto(address, { waitUntil: 'commit' });
      await page.getByText('250 workloads, 5,000 pods').waitFor();
      times.push(performance.now() - began);
      cpuTimes.push(await build.busyMs());
      await page.keyboard.press('2');
      await page.locator('.objects').waitFor();
      await untilQuiet(build);
      scrollTimes.push(
        await stepTime(build, () => page.evaluate("document.querySelector('.table-frame').scrollBy(0, 200)")),
      );
      await page.close();
    }
  for (const { name, times, cpuTimes, scrollTimes, stop } of served) {
    await stop();
    print(`5,000 pods in 50 namespaces on screen${name}`, `${median(times).toFixed(0)} ms`);
    print(`  of that, main thread CPU${name}`, `${median(cpuTimes).toFixed(0)} ms`);
    print(`scrolling their table by 200 px, main thread CPU${name}`, `${median(scrollTimes).toFixed(1)} ms`);
  }
}

interface Measured {
  readonly name: string;
  readonly page: Page;
  /** The total CPU time of the page's main thread. */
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

/** Waits until background work has finished, so that it is not counted as part of a step. */
async function untilQuiet({ page, busyMs }: Measured): Promise<void> {
  for (let before = 0, now = await busyMs(); now - before > 20;) {
    await page.waitForTimeout(500);
    [before, now] = [now, await busyMs()];
  }
}

/** Returns the main thread's CPU time per action. */
async function stepTime({ page, busyMs }: Measured, act: () => Promise<unknown>): Promise<number> {
  const began = await busyMs();
  for (let step = 0; step < steps; step++) {
    await act();
    await page.evaluate('new Promise(requestAnimationFrame)');
  }
  return ((await busyMs()) - began) / steps;
}

/** The views by their shortcut key. */
const views = { 1: 'Workloads', 2: 'Resources', 3: 'Problems', 4: 'Trace', 6: 'Logs' } as const;

async function compareSteps(pages: readonly Measured[]): Promise<void> {
  for (const [key, view] of Object.entries(views)) {
    const times = new Map<Measured, number[]>(pages.map((build) => [build, []]));
    for (const { page } of pages) await page.keyboard.press(key);
    for (const build of pages) await untilQuiet(build);
    for (let round = 0; round <= rounds; round++)
      for (const [build, own] of times) {
        const time = await stepTime(build, () =>
          build.page.keyboard.press(round % 2 === 0 ? 'ArrowLeft' : 'ArrowRight'),
        );
        // The first round warms up the JIT.
        if (round > 0) own.push(time);
      }
    for (const [{ name }, own] of times)
      print(`one cursor step in ${view}, main thread CPU${name}`, `${median(own).toFixed(1)} ms`);
  }
}

async function cursor(browser: Browser): Promise<void> {
  const directory = mkdtempSync(path.join(tmpdir(), 'page-bench-'));
  const file = path.join(directory, 'busy.json.gz');
  const history = busyHistory();
  const savedAt = (history.changes.at(-1)?.at ?? 0) + 1000;
  const packed = await compressRecording(recordingText(history, new Steps(), { title: 'busy', savedAt }));
  writeFileSync(file, packed);
  print('recording of 2,000 pods and 5,000 changes', `${(packed.length / 1000).toFixed(0)} kB`);
  const pages: Measured[] = [];
  const served: Served[] = [];
  for (const { name, dist } of builds) {
    const backend = new RecordingBackend(file);
    const one = await serveDashboard(backend, backend.path, dist);
    served.push(one);
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
    await page.goto(one.address);
    await page.locator('.recorded').waitFor();
    pages.push(await measured(name, page));
  }
  await compareSteps(pages);
  for (const one of served) await one.stop();
  rmSync(directory, { recursive: true });
}

async function main(): Promise<void> {
  const browser = await openBrowser();
  try {
    await firstPaint(browser);
    await cursor(browser);
  } finally {
    await browser.close();
  }
}

void main();
