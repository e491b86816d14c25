import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { writeSite } from '../../../deploy/build/write-site.ts';
import { openFirefox, type FirefoxPage } from './firefox.ts';
import { serveSite, type ServedSite } from './site-server.ts';

let folder = '';
let served: ServedSite;
let page: FirefoxPage;

beforeAll(async () => {
  folder = mkdtempSync(path.join(tmpdir(), 'site-'));
  await writeSite(folder);
  served = await serveSite(folder);
  page = await openFirefox();
});
afterAll(async () => {
  await page?.close();
  await served?.stop();
  rmSync(folder, { recursive: true, force: true });
});

/** Waits until an expression on the page gives a text of this shape, and returns that. */
async function until(expression: string, shape: RegExp): Promise<string> {
  const deadlineMs = Date.now() + 60_000;
  for (;;) {
    const text = String(await page.valueOf(expression));
    if (shape.test(text)) return text;
    if (Date.now() > deadlineMs) throw new Error(`${expression} never gave ${String(shape)}: ${text}`);
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

/** The terminal's last answer. */
const answer = (shape: RegExp): Promise<string> =>
  until("[...document.querySelectorAll('#term pre')].at(-1)?.textContent ?? ''", shape);

test('in Firefox, from nothing to three running pods and into one of them by typing', async () => {
  await page.open(served.address);
  await until("document.activeElement?.id ?? ''", /^line$/);
  await page.type('kubectl create deployment web --image=nginx --replicas=3');
  await answer(/web created/);
  await page.type('kubectl rollout status deployment/web');
  await answer(/successfully rolled out/);
  await page.type('kubectl get pods');
  expect(await answer(/web-/)).toMatch(/(web-\S+ +1\/1 +Running[^]*){3}/);
  await page.type('kubectl exec -it deploy/web -- sh');
  await until("document.querySelector('#term label')?.textContent ?? ''", /^\/ # $/);
  await page.type('hostname');
  await answer(/\/ # hostname\nweb-/);
  await page.type('exit');
  await answer(/# exit\n$/);
  await page.type('kubectl port-forward deploy/web 8080:80');
  await answer(/Handling connection for 8080/);
  await until(
    "document.querySelector('.browser iframe')?.contentDocument?.body?.textContent ?? ''",
    /Welcome to nginx!/,
  );
  expect(page.browserErrors).toEqual([]);
}, 180_000);
