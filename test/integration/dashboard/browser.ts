import { existsSync } from 'node:fs';
import path from 'node:path';
import { chromium, type Browser, type Page } from 'playwright-core';

const names = ['chromium-headless-shell', 'chromium', 'google-chrome'];

function findChromium(): string {
  const given = process.env['CHROMIUM'];
  const folders = (process.env['PATH'] ?? '').split(path.delimiter);
  const found = given ?? names.flatMap((name) => folders.map((folder) => path.join(folder, name))).find(existsSync);
  if (found === undefined) throw new Error('there is no Chromium: run "make deps", or set CHROMIUM to the path of one');
  return found;
}

export function openBrowser(): Promise<Browser> {
  // As root, Chromium has no sandbox.
  const args = process.getuid?.() === 0 ? ['--no-sandbox'] : [];
  return chromium.launch({ executablePath: findChromium(), args });
}

/** Everything that a browser complains of while a page is open: exceptions, and what the page's own security policy forbids. */
export function complaintsOf(page: Page): readonly string[] {
  const complaints: string[] = [];
  page.on('pageerror', ({ message }) => complaints.push(message));
  page.on('console', (message) => {
    // Answers that the page asks for knowingly: is this revision still there, has this container ever run?
    const isAnswer = /^Failed to load resource: .* status of 4\d\d/.test(message.text());
    if (['error', 'warning'].includes(message.type()) && !isAnswer) complaints.push(message.text());
  });
  return complaints;
}

/** By what the buttons say, in their order: the words are in two languages. */
export const viewButtons = (page: Page) => page.locator('#top nav button');

/** Two frames after a choice its picture stands. */
export async function drawn(page: Page): Promise<void> {
  await page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))');
}
