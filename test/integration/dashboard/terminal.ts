import type { Page } from 'playwright-core';

/** Types into the visible shell, and presses Enter after each line. */
export async function enterLine(page: Page, text: string): Promise<void> {
  await page.locator('#term .screen:not([hidden]) textarea').focus();
  for (const line of text.split('\n')) {
    await page.keyboard.insertText(line);
    await page.keyboard.press('Enter');
  }
}

/** Waits until the output of the visible shell's last command matches. */
export const waitForOutput = (page: Page, pattern: RegExp): Promise<void> =>
  page.locator('#term .screen:not([hidden]) [role=log] pre').last().filter({ hasText: pattern }).waitFor();

/** Waits for the prompt, runs a command, and waits for its output. */
export async function runCommand(page: Page, command: string, pattern: RegExp): Promise<void> {
  await page.locator('#term .screens[data-busy=false] textarea').first().waitFor({ state: 'attached' });
  await enterLine(page, command);
  await waitForOutput(page, pattern);
}

/** Runs a command in the visible shell, waits until it has exited, and returns its output. */
export async function commandOutput(page: Page, command: string): Promise<string> {
  await runCommand(page, `${command}; echo "exit status $?"`, /exit status \d+/);
  const output = await page.locator('#term .screen:not([hidden]) [role=log] pre').last().textContent();
  return (output ?? '').replace(/exit status \d+\n$/, '');
}

/** Waits until the prompt of the visible shell is `prompt`. */
export async function waitForPrompt(page: Page, prompt: string): Promise<void> {
  const lines = page.locator('#term .screen:not([hidden]) .xterm-rows > div');
  const exactPrompt = new RegExp(`^${prompt.split(' ').map(RegExp.escape).join('\\s')}\\s*$`);
  await lines.filter({ hasText: /\S/ }).last().filter({ hasText: exactPrompt }).waitFor();
}
