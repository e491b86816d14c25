import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import type { Page } from 'playwright-core';

/** Returns the recording's text. */
export async function saveAndOpenRecording(page: Page): Promise<string> {
  // Chromium logs a warning for each watch that is closed while it connects.
  await page.getByText('Loading history').waitFor({ state: 'detached' });
  const download = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Save a recording' }).click();
  const file = await (await download).path();
  await page.locator('input[type=file]').setInputFiles(file);
  await page.locator('.recorded').waitFor();
  return gunzipSync(readFileSync(file)).toString();
}
