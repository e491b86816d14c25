import { withoutTrailingSlashes } from '../../api/text.ts';
import { methodNotAllowed } from '../contracts/api-error.ts';
import type { ApiResponse, Exchange } from '../responses/exchange.ts';

/** A handler for a non-resource path. */
export interface RouteHandler {
  /** /version; a star at the end includes everything below: /openapi/v3/*. */
  readonly path: string;
  /** Include the path in the list at the root; default true. */
  readonly listed?: boolean;
  /** The handler also accepts WebSocket upgrades. */
  readonly upgrades?: boolean;
  /** Returns further paths for the list at the root that exist at the moment. */
  also?(): readonly string[];
  /** Returns undefined if the path does not exist. */
  handle(exchange: Exchange): Promise<ApiResponse | undefined>;
}

const notFound: ApiResponse = {
  kind: 'bytes',
  status: 404,
  contentType: 'text/plain; charset=utf-8',
  body: '404 page not found\n',
  headers: { 'x-content-type-options': 'nosniff' },
};

/** Most routes ignore a trailing slash. For these, it makes a different path. */
const literalPaths = /^\/(?:healthz|livez|readyz|metrics|openapi)\b/;
const roots: ReadonlySet<string> = new Set(['/', '/index.html']);

/** All non-resource handlers by path. The root endpoint lists them. */
export class Routes {
  readonly #pages = new Map<string, RouteHandler>();
  readonly #below: RouteHandler[] = [];
  constructor(pages: readonly RouteHandler[]) {
    for (const page of pages) {
      if (page.path.endsWith('/*')) this.#below.push(page);
      else this.#pages.set(page.path, page);
    }
  }

  /** Returns undefined if the path does not exist. */
  async handle(exchange: Exchange): Promise<ApiResponse | undefined> {
    const requested = exchange.info.path;
    if (roots.has(requested) && exchange.upgrade === undefined) return this.#root();
    const path = literalPaths.test(requested) ? requested : withoutTrailingSlashes(requested);
    if (exchange.upgrade !== undefined && this.#pages.get(path)?.upgrades !== true) throw methodNotAllowed();
    const page = this.#pages.get(path) ?? this.#below.find((candidate) => path.startsWith(candidate.path.slice(0, -1)));
    return page?.handle(exchange);
  }

  /** Returns the paths for the list at the root, sorted. */
  paths(): readonly string[] {
    const fixed = [...this.#pages.values()].filter((page) => page.listed !== false).map((page) => page.path);
    const dynamic = this.#below.flatMap((page) => page.also?.() ?? []);
    return [...fixed, ...dynamic, '/apis/'].sort();
  }

  #root(): ApiResponse {
    return {
      kind: 'bytes',
      status: 200,
      contentType: 'application/json',
      body: JSON.stringify({ paths: this.paths() }, undefined, 2),
    };
  }

  static readonly notFound = notFound;
}
