import { readFileSync } from 'node:fs';
import type { Browser } from 'playwright-core';
import { median } from '../../support/median.ts';
import { openBrowser } from './browser.ts';
import { serveSite } from './site-server.ts';
import { runCommand } from './terminal.ts';

/**
 * Measures a first visit to the playground: the download size, and the time until the first paint, the first command's
 * output and three running pods. It reports medians of BENCH_ROUNDS (5) rounds, each in a new browser.
 *
 *   node test/integration/dashboard/site-bench.ts
 */
interface Snapshot {
  readonly name: string;
  readonly ms: number;
  readonly processorMs: number;
}

interface Visit {
  readonly moments: readonly Snapshot[];
  readonly loadedKilobytes: number;
  readonly memoryMegabytes: number;
}

const pages = 'renderer';

async function processesOf(browser: Browser) {
  const session = await browser.newBrowserCDPSession();
  const { processInfo } = await session.send('SystemInfo.getProcessInfo');
  await session.detach();
  return processInfo;
}

async function processorMs(browser: Browser): Promise<number> {
  return (await processesOf(browser)).reduce((sum, { cpuTime }) => sum + cpuTime * 1000, 0);
}

/** Returns the proportional set size of the renderer processes. */
async function memoryMegabytes(browser: Browser): Promise<number> {
  const kilobytes = (await processesOf(browser))
    .filter(({ type }) => type === pages)
    .map(({ id }) => Number(/^Pss: +(\d+)/m.exec(readFileSync(`/proc/${id}/smaps_rollup`, 'utf8'))?.[1] ?? 0));
  return kilobytes.reduce((sum, one) => sum + one, 0) / 1024;
}

async function visit(): Promise<Visit> {
  const served = await serveSite('dist/site');
  const browser = await openBrowser();
  try {
    const page = await browser.newPage({ locale: 'en' });
    const [idleMs, emptyMegabytes] = [await processorMs(browser), await memoryMegabytes(browser)];
    await page.goto(served.address, { waitUntil: 'commit' });
    const moment = async (name: string, ms?: number): Promise<Snapshot> => ({
      name,
      ms: ms ?? (await page.evaluate('performance.now()')),
      processorMs: (await processorMs(browser)) - idleMs,
    });
    const line = page.getByRole('textbox', { name: 'Terminal' });
    const type = async (command: string, answer: string): Promise<void> => {
      await runCommand(page, command, new RegExp(answer));
    };
    await line.waitFor({ state: 'attached' });
    const paint = await moment(
      'first paint',
      await page.evaluate("performance.getEntriesByName('first-contentful-paint')[0].startTime"),
    );
    await type('kubectl create deployment web --image=nginx --replicas=3', 'web created');
    const answer = await moment('first answer');
    const loadedKilobytes = [...served.sent.values()].reduce((sum, bytes) => sum + bytes, 0) / 1000;
    await type('kubectl rollout status deployment/web', 'successfully rolled out');
    return {
      moments: [paint, answer, await moment('three pods')],
      loadedKilobytes,
      memoryMegabytes: (await memoryMegabytes(browser)) - emptyMegabytes,
    };
  } finally {
    await browser.close();
    await served.stop();
  }
}

async function main(): Promise<void> {
  const visits: Visit[] = [];
  for (let round = 0; round < Number(process.env['BENCH_ROUNDS'] ?? 5); round++) visits.push(await visit());
  for (const [place, name] of ['first paint', 'first answer', 'three pods'].entries()) {
    const moments = visits.flatMap(({ moments: all }) => all[place] ?? []);
    const [ms, processor] = [
      Math.round(median(moments.map((one) => one.ms))),
      Math.round(median(moments.map((one) => one.processorMs))),
    ];
    process.stdout.write(`${name}: ${ms} ms, ${processor} ms of processor time\n`);
  }
  process.stdout.write(
    `loaded until the first answer: ${Math.round(median(visits.map((one) => one.loadedKilobytes)))} KB compressed\n`,
  );
  process.stdout.write(
    `memory: ${Math.round(median(visits.map((one) => one.memoryMegabytes)))} MB more than an empty page\n`,
  );
}

void main();
