import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { WebSocket } from 'ws';

const names = ['firefox-esr', 'firefox'];

function findFirefox(): string {
  const given = process.env['FIREFOX'];
  const folders = (process.env['PATH'] ?? '').split(path.delimiter);
  const found = given ?? names.flatMap((name) => folders.map((folder) => path.join(folder, name))).find(existsSync);
  if (found === undefined) throw new Error('there is no Firefox: run "make deps", or set FIREFOX to the path of one');
  return found;
}

/** Disables the requests that a new Firefox profile sends to Mozilla's servers. */
const quiet = {
  'app.normandy.enabled': false,
  'app.update.disabledForTesting': true,
  'browser.safebrowsing.update.enabled': false,
  'browser.shell.checkDefaultBrowser': false,
  'datareporting.policy.dataSubmissionEnabled': false,
  'extensions.systemAddon.update.enabled': false,
  'network.captive-portal-service.enabled': false,
  'network.connectivity-service.enabled': false,
  'services.settings.server': 'data:,',
  'toolkit.telemetry.server': 'data:,',
};

/** A page in Firefox, driven through WebDriver BiDi: https://w3c.github.io/webdriver-bidi/ */
export interface FirefoxPage {
  open(address: string): Promise<void>;
  /** Evaluates an expression whose value is a string, number or boolean. */
  valueOf(expression: string): Promise<unknown>;
  /** Types a line and presses Enter. */
  type(line: string): Promise<void>;
  /** The errors that the page's scripts have logged. */
  readonly browserErrors: readonly string[];
  close(): Promise<void>;
}

interface Message {
  readonly id?: number;
  readonly type: string;
  readonly message?: string;
  readonly method?: string;
  readonly params?: { readonly level?: string; readonly text?: string | null };
  readonly result?: unknown;
}

export async function openFirefox(): Promise<FirefoxPage> {
  const profile = mkdtempSync(path.join(tmpdir(), 'firefox-'));
  const settings = Object.entries(quiet).map(([name, value]) => `user_pref("${name}", ${JSON.stringify(value)});\n`);
  writeFileSync(path.join(profile, 'user.js'), settings.join(''));
  const flags = ['--headless', '--remote-debugging-port=0', '--profile', profile, '--no-remote'];
  const program = spawn(findFirefox(), flags, { stdio: ['ignore', 'ignore', 'pipe'] });
  const ended = once(program, 'exit');
  let address = '';
  for await (const line of createInterface(program.stderr)) {
    address = /WebDriver BiDi listening on (ws:\S+)/.exec(line)?.[1] ?? '';
    if (address !== '') break;
  }
  // Drain stderr, or Firefox blocks when the pipe is full.
  program.stderr.resume();
  const socket = new WebSocket(`${address}/session`);
  await once(socket, 'open');
  const browserErrors: string[] = [];
  const waiting = new Map<number, (message: Message) => void>();
  socket.on('message', (data: Buffer) => {
    const message = JSON.parse(data.toString()) as Message;
    if (message.id !== undefined) waiting.get(message.id)?.(message);
    else if (message.method === 'log.entryAdded' && message.params?.level === 'error')
      browserErrors.push(message.params.text ?? '');
  });
  let last = 0;
  const send = async <T>(method: string, params: object): Promise<T> => {
    const id = ++last;
    const answer = await new Promise<Message>((resolve) => {
      waiting.set(id, resolve);
      socket.send(JSON.stringify({ id, method, params }));
    });
    if (answer.type === 'error') throw new Error(`${method}: ${answer.message ?? ''}`);
    return answer.result as T;
  };
  await send('session.new', { capabilities: {} });
  await send('session.subscribe', { events: ['log.entryAdded'] });
  const { contexts } = await send<{ contexts: readonly { context: string }[] }>('browsingContext.getTree', {});
  const context = contexts[0]?.context;
  return {
    browserErrors,
    open: (url) => send('browsingContext.navigate', { context, url, wait: 'interactive' }),
    valueOf: async (expression) => {
      const target = { context };
      const { result } = await send<{ result: { value?: unknown } }>('script.evaluate', {
        expression,
        target,
        awaitPromise: true,
      });
      return result.value;
    },
    type: async (line) => {
      const keys = [...line, '\uE007'].flatMap((value) => [
        { type: 'keyDown', value },
        { type: 'keyUp', value },
      ]);
      await send('input.performActions', { context, actions: [{ type: 'key', id: 'keyboard', actions: keys }] });
    },
    close: async () => {
      await send('browser.close', {}).catch(() => undefined);
      socket.close();
      await ended;
      rmSync(profile, { recursive: true, force: true });
    },
  };
}
