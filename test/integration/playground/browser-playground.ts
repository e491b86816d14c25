import type { Locator, Page } from 'playwright-core';
import type { TypedResult } from '../../../pkg/tools/playground/terminal/testing/test-terminal.ts';
import { openBrowser } from '../dashboard/browser.ts';
import { serveSite } from '../dashboard/site-server.ts';
import { enterLine } from '../dashboard/terminal.ts';
import type { Playground, Shell } from './playground.ts';

const pollMs = 100;
/** While a command runs, the cluster's clock skips ahead by `stepMs` after every `pollsPerStep` polls. */
const [stepMs, pollsPerStep] = [5000, 5];
/** The limit for commands that end on their own. It is real time, because the shell's `sleep` uses that. */
const commandMs = 120_000;

/** Sends the request of the "Skip ahead" buttons to the cluster's worker. */
const advance = (page: Page, ms: number): Promise<void> =>
  page.evaluate(`new Promise((resolve) => {
    window.cluster ??= new SharedWorker(document.documentElement.dataset.worker, 'cluster');
    cluster.port.onmessage = ({ data }) => data.id === 1 && resolve();
    cluster.port.postMessage({ id: 1, method: 'advance', params: { ms: ${ms} } });
  })`);

class BrowserShell implements Shell {
  readonly #page: Page;
  readonly #index: number;
  readonly #screen: Locator;
  readonly #edit: (text: string) => string;

  constructor(page: Page, index: number, edit: (text: string) => string) {
    this.#page = page;
    this.#index = index;
    this.#screen = page.locator('#term .screen').nth(index);
    this.#edit = edit;
  }

  type(line: string, timeoutMs?: number): Promise<TypedResult> {
    return this.#press(() => enterLine(this.#page, line.replaceAll('\r', '\n')), timeoutMs);
  }

  interrupt(): Promise<TypedResult> {
    return this.#press(() => this.#page.keyboard.press('Control+c'), stepMs);
  }

  async isAtPrompt(): Promise<boolean> {
    return (await this.#screen.getAttribute('data-status')) !== null;
  }

  #evaluate<Result>(code: string): Promise<Result> {
    return this.#page.evaluate(`((screen) => ${code})(document.querySelectorAll('#term .screen')[${this.#index}])`);
  }

  async #press(send: () => Promise<void>, timeoutMs?: number): Promise<TypedResult> {
    await this.#evaluate(`{
      if (screen.hidden) document.querySelectorAll('#term .shells button')[${this.#index}].click();
      delete screen.dataset.status;
      for (const output of screen.querySelectorAll('[role=log] pre')) output.textContent = '';
      screen.querySelector('textarea').focus();
    }`);
    await send();
    const pollsMax = timeoutMs === undefined ? commandMs / pollMs : Math.ceil(timeoutMs / stepMs + 1) * pollsPerStep;
    for (let polls = 1; ; polls++) {
      await this.#page.waitForTimeout(pollMs);
      const { output, status, isEditing } = await this.#evaluate<TypedResult & { readonly isEditing: boolean }>(`({
        output: [...screen.querySelectorAll('[role=log] pre')].map(({ textContent }) => textContent).join(''),
        status: screen.dataset.status && Number(screen.dataset.status),
        isEditing: document.querySelector('dialog[open] textarea') !== null,
      })`);
      if (status !== undefined || /[#$>] $/.test(output) || polls >= pollsMax) return { output, status };
      if (isEditing) await this.#saveEditor();
      else if (polls % pollsPerStep === 0) await advance(this.#page, stepMs);
    }
  }

  async #saveEditor(): Promise<void> {
    const editor = this.#page.getByRole('dialog').getByRole('textbox');
    await editor.fill(this.#edit(await editor.inputValue()));
    await editor.press('Control+s');
  }
}

/** Opens the playground of `make playground-site` in Chromium. */
export async function startInBrowser(): Promise<Playground> {
  const [served, browser] = await Promise.all([serveSite('dist/site'), openBrowser()]);
  // The Content-Security-Policy would keep `advance` from connecting to the worker.
  const page = await browser.newPage({ locale: 'en', serviceWorkers: 'block', bypassCSP: true });
  await page.goto(served.address);
  let edit = (text: string): string => text;
  let shells = 0;
  return {
    onEdit: (change) => void (edit = change),
    openShell: async () => {
      if (shells > 0) await page.getByRole('button', { name: 'New shell' }).click();
      await page.locator('#term .screen[data-status]:not([hidden])').waitFor();
      return new BrowserShell(page, shells++, (text) => edit(text));
    },
    advance: (ms) => advance(page, ms),
    stop: async () => {
      await browser.close();
      await served.stop();
    },
  };
}
