import { writeSite } from '../../../deploy/build/write-site.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { openFirefox, type FirefoxPage } from './firefox.ts';
import { serveSite, type ServedSite } from './site-server.ts';
import { until as poll } from '../../../pkg/base/testing/until.ts';

let folder = '';
let served: ServedSite;
let page: FirefoxPage;

beforeAll(async () => {
  folder = temporaryDirectory('site-');
  await writeSite(folder);
  served = await serveSite(folder);
  page = await openFirefox();
});
afterAll(async () => {
  await page?.close();
  await served?.stop();
});

/** Waits until an expression's value matches a pattern, and returns it. */
async function until(expression: string, pattern: RegExp): Promise<string> {
  let text = '';
  const matches = async (): Promise<boolean> => pattern.test((text = String(await page.valueOf(expression))));
  await poll(`${expression} to match ${String(pattern)}`, matches, { intervalMs: 100, details: () => text });
  return text;
}

/** Waits until the output of the last command matches. */
const output = (pattern: RegExp): Promise<string> =>
  until("[...document.querySelectorAll('#term pre')].at(-1)?.textContent ?? ''", pattern);

test('Firefox: creates a Deployment, opens a shell in a pod and forwards a port', async () => {
  await page.open(served.address);
  await until("document.activeElement?.ariaLabel ?? ''", /^Terminal$/);
  await page.type('kubectl create deployment web --image=nginx --replicas=3');
  await output(/web created/);
  await page.type('kubectl rollout status deployment/web');
  await output(/successfully rolled out/);
  await page.type('kubectl get pods');
  expect(await output(/web-/)).toMatch(/(web-\S+ +1\/1 +Running[^]*){3}/);
  await page.type('kubectl exec -it deploy/web -- sh');
  await output(/^\/ # $/);
  await page.type('hostname');
  await output(/\/ # hostname\nweb-/);
  await page.type('exit');
  await output(/# exit\n$/);
  // Until the session has closed, it would receive the start of the next command.
  await until("document.querySelector('#term .screens')?.dataset.busy", /^false$/);
  await page.type('kubectl port-forward deploy/web 8080:80');
  await output(/Handling connection for 8080/);
  await until(
    "document.querySelector('.web-preview iframe')?.contentDocument?.body?.textContent ?? ''",
    /Welcome to nginx!/,
  );
  expect(page.browserErrors).toEqual([]);
}, 180_000);
