/** The service worker of the site: after the first visit, the page and its cluster open without a network. */

/** Put in by the build: all files of the site, and a word that changes with them. */
declare const siteFiles: readonly string[];
declare const siteVersion: string;

/** As much of a service worker's world as is used here. */
interface Lasting {
  waitUntil(work: Promise<unknown>): void;
}
interface Fetching {
  readonly request: Request;
  respondWith(answer: Promise<Response>): void;
}
interface ServiceWorkerScope {
  readonly registration: { readonly scope: string };
  readonly caches: {
    open(name: string): Promise<{ addAll(requests: readonly Request[]): Promise<void> }>;
    keys(): Promise<readonly string[]>;
    delete(name: string): Promise<boolean>;
    match(request: Request | string, options: { readonly ignoreSearch: boolean }): Promise<Response | undefined>;
  };
  addEventListener(event: 'install' | 'activate', listener: (event: Lasting) => void): void;
  addEventListener(event: 'fetch', listener: (event: Fetching) => void): void;
}

const scope = globalThis as unknown as ServiceWorkerScope;
const { caches } = scope;
const folder = scope.registration.scope;
/** Other sites of this server have caches, too. */
const ofThisFolder = `coxswain ${folder} `;

async function install(): Promise<void> {
  const cache = await caches.open(ofThisFolder + siteVersion);
  // Not from the browser's own cache, which may have files of the version before.
  const options = { method: 'GET', cache: 'no-cache' } as RequestInit;
  await cache.addAll(['', ...siteFiles].map((name) => new Request(folder + name, options)));
}

async function forgetOlder(): Promise<void> {
  const older = (await caches.keys()).filter((name) => name.startsWith(ofThisFolder) && !name.endsWith(siteVersion));
  await Promise.all(older.map((name) => caches.delete(name)));
}

const kept = (request: Request): Promise<Response | undefined> => caches.match(request, { ignoreSearch: true });

/** Files that are named after their contents never change. The others name them, and come from the server if it answers. */
async function answer(request: Request): Promise<Response> {
  const isNamedAfterContents = /-[A-Z0-9]{8}\.js$/.test(new URL(request.url).pathname);
  if (isNamedAfterContents) return (await kept(request)) ?? fetch(request);
  try {
    return await fetch(request);
  } catch (cause) {
    const file = await kept(request);
    if (file === undefined) throw cause;
    return file;
  }
}

scope.addEventListener('install', (event) => event.waitUntil(install()));
scope.addEventListener('activate', (event) => event.waitUntil(forgetOlder()));
scope.addEventListener('fetch', (event) => {
  const { method, url } = event.request;
  if (method === 'GET' && url.startsWith(folder)) event.respondWith(answer(event.request));
});
