import type { JsonObject } from '../../base/json.ts';
import type { Clock } from '../../base/clock.ts';
import { formatTime } from '../../api/meta/time.ts';
import { ApiError } from '../contracts/api-error.ts';
import { parseAccept } from '../../base/http/accept-header.ts';
import type { ApiResponse, Exchange } from '../responses/exchange.ts';
import type { RouteHandler } from './routes.ts';
import type { Features } from '../../api/features/features.ts';
import { gitVersionOf } from '../../base/kubernetes-version.ts';

/** The data for the /statusz and /flagz debug endpoints. */
export interface ZPagesOptions {
  /** All flags by name, with their values or defaults. */
  readonly flags: Readonly<Record<string, string>>;
  readonly features: Features;
  readonly runtime: string;
  readonly clock: Clock;
  /** Returns the paths of all of this server's endpoints. */
  readonly paths: () => readonly string[];
}

const component = 'kube-apiserver';
const warning =
  'Warning: This endpoint is not meant to be machine parseable, has no formatting compatibility guarantees and is for debugging purposes only.';
/** Parts of the API, which are not for debugging. */
const apiPaths: ReadonlySet<string> = new Set(['/api', '/apis', '/openid', '/openapi', '/.well-known']);
const versions: ReadonlySet<string> = new Set(['v1beta1', 'v1alpha1']);

/**
 * Serves /statusz (version and uptime) and /flagz (flags), as plain text, or as an object when the client asks for its
 * group, version and kind.
 */
export function zPages(options: ZPagesOptions): readonly RouteHandler[] {
  const startMs = options.clock.nowMs();
  const { features, runtime, flags } = options;
  const [version, emulated] = [gitVersionOf(features.version).slice(1), features.version];
  const paths = (): readonly string[] =>
    [...new Set(options.paths().map((path) => `/${path.split('/')[1] ?? ''}`))]
      .filter((path) => path !== '/' && !apiPaths.has(path))
      .sort();
  const upSeconds = (): number => Math.floor((options.clock.nowMs() - startMs) / 1000);
  return [
    page(
      'Statusz',
      () => ({
        startTime: formatTime(startMs),
        uptimeSeconds: upSeconds(),
        goVersion: runtime,
        binaryVersion: version,
        emulationVersion: emulated,
        paths: paths(),
      }),
      () => [
        '',
        `Started: ${unixDate(startMs)}`,
        `Up: ${hoursOf(upSeconds())}`,
        `Go version: ${runtime}`,
        `Binary version: ${version}`,
        `Emulation version: ${emulated}`,
        `Paths: ${paths().join(' ')}`,
      ],
    ),
    page(
      'Flagz',
      () => ({ flags }),
      () => [
        '',
        ...Object.keys(flags)
          .sort()
          .map((name) => `${name}=${flags[name] ?? ''}`),
      ],
    ),
  ].filter(({ path }) =>
    path === '/statusz' ? features.enabled('ComponentStatusz') : features.enabled('ComponentFlagz'),
  );
}

function page(kind: 'Statusz' | 'Flagz', object: () => JsonObject, lines: () => readonly string[]): RouteHandler {
  const path = `/${kind.toLowerCase()}`;
  return {
    path,
    handle: (exchange): Promise<ApiResponse> => {
      const requested = wanted(exchange, kind);
      if (requested === undefined)
        return Promise.resolve({
          kind: 'bytes',
          status: 200,
          contentType: 'text/plain; charset=utf-8',
          body: `\n${component} ${path.slice(1)}\n${warning}\n${lines().join('\n')}\n`,
        });
      const body = JSON.stringify({
        kind,
        apiVersion: `config.k8s.io/${requested}`,
        metadata: { name: component },
        ...object(),
      });
      return Promise.resolve({ kind: 'bytes', status: 200, contentType: 'application/json', body });
    },
  };
}

/** Returns the requested version of the object; undefined: plain text. */
function wanted({ headers: { accept = '' } }: Exchange, kind: string): string | undefined {
  if (accept.trim() === '') return undefined;
  for (const { type, parameters } of parseAccept(accept)) {
    if (type === 'text/plain' || type === 'text/*' || type === '*/*') return undefined;
    const version = parameters.get('v') ?? '';
    if (
      type === 'application/json' &&
      parameters.get('g') === 'config.k8s.io' &&
      parameters.get('as') === kind &&
      versions.has(version)
    )
      return version;
  }
  throw new ApiError(406, 'NotAcceptable', 'only the following media types are accepted: text/plain, application/json');
}

function hoursOf(seconds: number): string {
  const two = (part: number): string => String(part).padStart(2, '0');
  return `${Math.floor(seconds / 3600)} hr ${two(Math.floor(seconds / 60) % 60)} min ${two(seconds % 60)} sec`;
}

/** Formats a date like `Sat Dec 19 18:06:47 UTC 2026`. */
function unixDate(ms: number): string {
  const [day = '', date = '', month = '', year = '', time = ''] = new Date(ms)
    .toUTCString()
    .replace(',', '')
    .split(' ');
  return `${day} ${month} ${String(Number(date)).padStart(2)} ${time} UTC ${year}`;
}
