import { existsSync } from 'node:fs';
import path from 'node:path';
import { chromium, type Browser, type Page } from 'playwright-core';

const names = ['chromium-headless-shell', 'chromium', 'google-chrome'];

export function findChromium(): string | undefined {
  const given = process.env['CHROMIUM'];
  const directories = (process.env['PATH'] ?? '').split(path.delimiter);
  return given ?? names.flatMap((name) => directories.map((directory) => path.join(directory, name))).find(existsSync);
}

export function openBrowser(variables: NodeJS.ProcessEnv = {}): Promise<Browser> {
  const executablePath = findChromium();
  if (executablePath === undefined) throw new Error('Chromium not found: run "make deps", or set CHROMIUM to its path');
  // Chromium cannot use its sandbox as root.
  const args = process.getuid?.() === 0 ? ['--no-sandbox'] : [];
  return chromium.launch({ executablePath, args, env: { ...process.env, ...variables } });
}

/** Collects a page's exceptions and console errors, including violations of its content security policy. */
export function browserErrorsOf(page: Page): readonly string[] {
  const browserErrors: string[] = [];
  page.on('pageerror', ({ message }) => browserErrors.push(message));
  page.on('console', (message) => {
    // The dashboard expects some 4xx responses, for example when it probes for compacted revisions.
    const isExpected = /^Failed to load resource: .* status of 4\d\d/.test(message.text());
    if (['error', 'warning'].includes(message.type()) && !isExpected) browserErrors.push(message.text());
  });
  return browserErrors;
}

/** Returns the view tabs. Select them by position, because their labels depend on the language. */
export const viewButtons = (page: Page) => page.locator('#top nav button');

/** Waits for two frames, after which a state change has been rendered. */
export async function nextFrame(page: Page): Promise<void> {
  await page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))');
}
