/** The playground's service worker. It caches the site, so that it opens offline after the first visit. */

/** Defined by the build: the site's files and a hash of their contents. */
declare const siteFiles: readonly string[];
declare const siteVersion: string;

/** The subset of the service worker API that is used here. */
interface ExtendableEvent {
  waitUntil(work: Promise<unknown>): void;
}
interface FetchEvent {
  readonly request: Request;
  respondWith(response: Promise<Response>): void;
}
interface ServiceWorkerScope {
  readonly registration: { readonly scope: string };
  readonly caches: {
    open(name: string): Promise<{ addAll(requests: readonly Request[]): Promise<void> }>;
    keys(): Promise<readonly string[]>;
    delete(name: string): Promise<boolean>;
    match(request: Request | string, options: { readonly ignoreSearch: boolean }): Promise<Response | undefined>;
  };
  addEventListener(event: 'install' | 'activate', listener: (event: ExtendableEvent) => void): void;
  addEventListener(event: 'fetch', listener: (event: FetchEvent) => void): void;
}

const scope = globalThis as unknown as ServiceWorkerScope;
const { caches } = scope;
const directory = scope.registration.scope;
/** Cache names include the scope, because other sites on this origin share the cache storage. */
const cachePrefix = `coxswain ${directory} `;

async function install(): Promise<void> {
  const cache = await caches.open(cachePrefix + siteVersion);
  // Bypass the HTTP cache, which may hold files of the previous version.
  const options = { method: 'GET', cache: 'no-cache' } as RequestInit;
  await cache.addAll(['', ...siteFiles].map((name) => new Request(directory + name, options)));
}

async function deleteOldCaches(): Promise<void> {
  const older = (await caches.keys()).filter((name) => name.startsWith(cachePrefix) && !name.endsWith(siteVersion));
  await Promise.all(older.map((name) => caches.delete(name)));
}

const cached = (request: Request): Promise<Response | undefined> => caches.match(request, { ignoreSearch: true });

/** Serves content-hashed files cache-first, and all other files network-first. */
async function respond(request: Request): Promise<Response> {
  const isContentHashed = /-[A-Z0-9]{8}\.js$/.test(new URL(request.url).pathname);
  if (isContentHashed) return (await cached(request)) ?? fetch(request);
  try {
    return await fetch(request);
  } catch (cause) {
    const file = await cached(request);
    if (file === undefined) throw cause;
    return file;
  }
}

scope.addEventListener('install', (event) => event.waitUntil(install()));
scope.addEventListener('activate', (event) => event.waitUntil(deleteOldCaches()));
scope.addEventListener('fetch', (event) => {
  const { method, url } = event.request;
  if (method === 'GET' && url.startsWith(directory)) event.respondWith(respond(event.request));
});
