import { parseCidr } from '../../../api/addresses.ts';
import { annotationPrefix as prefix } from '../../../api/ingress-auth.ts';
import { parseIp } from '../../../base/ip-address.ts';
import type { Action, BackendProtocol } from '../model.ts';

/** The settings from an Ingress's annotations, with the names that most charts use. */
export interface IngressSettings {
  readonly regex: boolean;
  readonly rewriteTarget: string | undefined;
  /** If undefined, requests are redirected to HTTPS when the host has a certificate. */
  readonly redirectToHttps: boolean | undefined;
  readonly protocol: BackendProtocol | undefined;
  readonly serverTimeoutMs: number | undefined;
  readonly connectTimeoutMs: number | undefined;
  readonly stickyCookie: string | undefined;
  readonly hostAliases: readonly string[];
  readonly canary:
    | {
        readonly weight: number;
        readonly header: string | undefined;
        /** The header value that selects the canary. If unset, the values `always` and `never` apply. */
        readonly value: string | undefined;
      }
    | undefined;
  readonly passesTlsThrough: boolean;
  /** The checks of the client's address. */
  readonly sourceChecks: readonly Action[];
  /** These come before authentication, so that a CORS preflight needs no credentials. */
  readonly actions: readonly Action[];
  /** These come after it. */
  readonly headerActions: readonly Action[];
  /** Messages about annotations that have no effect. */
  readonly faults: readonly string[];
}

type Values = ReadonlyMap<string, string>;

const protocols: Readonly<Record<string, BackendProtocol>> = {
  HTTP: 'http',
  AUTO_HTTP: 'http',
  HTTPS: 'https',
  GRPC: 'h2c',
  GRPCS: 'h2',
};

/** Unsupported annotations that do not affect responses, such as nginx buffering. */
const harmless = new Set([
  'proxy-buffering',
  'proxy-buffer-size',
  'proxy-buffers-number',
  'proxy-busy-buffers-size',
  'proxy-max-temp-file-size',
  'proxy-request-buffering',
  'proxy-http-version',
  'client-body-buffer-size',
  'websocket-services',
  'proxy-next-upstream',
  'proxy-next-upstream-tries',
  'proxy-next-upstream-timeout',
  'enable-access-log',
  'enable-global-auth',
  'ssl-ciphers',
  'ssl-prefer-server-ciphers',
]);

const known = new Set([
  'rewrite-target',
  'use-regex',
  'ssl-redirect',
  'force-ssl-redirect',
  'backend-protocol',
  'proxy-read-timeout',
  'proxy-send-timeout',
  'proxy-connect-timeout',
  'proxy-body-size',
  'affinity',
  'affinity-mode',
  'session-cookie-name',
  'session-cookie-path',
  'server-alias',
  'upstream-vhost',
  'x-forwarded-prefix',
  'permanent-redirect',
  'permanent-redirect-code',
  'temporal-redirect',
  'app-root',
  'whitelist-source-range',
  'allowlist-source-range',
  'denylist-source-range',
  'ssl-passthrough',
  'enable-cors',
  'cors-allow-origin',
  'cors-allow-methods',
  'cors-allow-headers',
  'cors-allow-credentials',
  'cors-max-age',
  'canary',
  'canary-weight',
  'canary-by-header',
  'canary-by-header-value',
]);

const isOn = (text: string | undefined): boolean => text?.toLowerCase() === 'true';

/** Parses an nginx size with the unit k, m or g. Zero means no limit. */
function bytesOf(text: string): number | undefined {
  const match = /^(\d+)([kmg]?)$/i.exec(text.trim());
  if (match === null) return undefined;
  return Number(match[1]) * { '': 1, k: 1024, m: 1024 ** 2, g: 1024 ** 3 }[(match[2] ?? '').toLowerCase()]!;
}

function secondsOf(values: Values, faults: string[], ...names: readonly string[]): number | undefined {
  const found = names.flatMap((name) => {
    const text = values.get(name);
    if (text === undefined) return [];
    const match = /^(\d+)s?$/.exec(text.trim());
    if (match === null) faults.push(`annotation ${prefix}${name} is ignored: "${text}" is not a number of seconds`);
    return match === null ? [] : [Number(match[1])];
  });
  return found.length === 0 ? undefined : Math.max(...found) * 1000;
}

/** Reads all annotations except those of auth-annotations.ts. */
export function readAnnotations(annotations: Readonly<Record<string, string>> = {}): IngressSettings {
  const values: Values = new Map(
    Object.entries(annotations).flatMap(([name, value]) =>
      // Charts render unset values as empty strings.
      name.startsWith(prefix) && !name.startsWith(`${prefix}auth-`) && value.trim() !== ''
        ? [[name.slice(prefix.length), value] as const]
        : [],
    ),
  );
  const unknown = [...values.keys()].filter((name) => !known.has(name) && !harmless.has(name));
  const faults = unknown.map((name) => `annotation ${prefix}${name} is not supported and has no effect`);
  const rewriteTarget = values.get('rewrite-target');
  const protocolName = values.get('backend-protocol')?.toUpperCase();
  const protocol = protocolName === undefined ? undefined : protocols[protocolName];
  if (protocolName !== undefined && protocol === undefined)
    faults.push(`annotation ${prefix}backend-protocol is ignored: use one of ${Object.keys(protocols).join(', ')}`);
  const redirects = values.get('ssl-redirect');
  return {
    regex: isOn(values.get('use-regex')) || /\$\d/.test(rewriteTarget ?? ''),
    rewriteTarget,
    redirectToHttps: isOn(values.get('force-ssl-redirect'))
      ? true
      : redirects === undefined || isOn(redirects)
        ? undefined
        : false,
    protocol,
    serverTimeoutMs: secondsOf(values, faults, 'proxy-read-timeout', 'proxy-send-timeout'),
    connectTimeoutMs: secondsOf(values, faults, 'proxy-connect-timeout'),
    stickyCookie:
      values.get('affinity') === 'cookie' ? (values.get('session-cookie-name') ?? 'INGRESSCOOKIE') : undefined,
    hostAliases: (values.get('server-alias') ?? '')
      .split(',')
      .map((name) => name.trim())
      .filter((name) => name !== ''),
    canary: isOn(values.get('canary'))
      ? {
          weight: Math.min(100, Number(values.get('canary-weight') ?? 0) || 0),
          header: /^[\w.-]+$/.exec(values.get('canary-by-header') ?? '')?.[0],
          value: values.get('canary-by-header-value') || undefined,
        }
      : undefined,
    passesTlsThrough: isOn(values.get('ssl-passthrough')),
    sourceChecks: sourceChecks(values, faults),
    actions: [...bodyLimit(values, faults), ...redirections(values), ...crossOrigin(values)],
    headerActions: headers(values),
    faults,
  };
}

/** A list with an invalid entry denies all clients. */
function sourceChecks(values: Values, faults: string[]): readonly Action[] {
  const allowing = values.has('whitelist-source-range') ? 'whitelist-source-range' : 'allowlist-source-range';
  return (
    [
      ['deny-from', 'denylist-source-range'],
      ['allow-from', allowing],
    ] as const
  ).flatMap(([kind, name]): readonly Action[] => {
    const ranges = (values.get(name) ?? '')
      .split(',')
      .map((text) => text.trim())
      .filter((text) => text !== '');
    const wrong = ranges.filter((text) => parseCidr(text) === undefined && parseIp(text) === undefined);
    for (const text of wrong) faults.push(`annotation ${prefix}${name}: "${text}" is not an address range`);
    if (wrong.length > 0) return [{ kind: 'deny-from', ranges: ['0.0.0.0/0', '::/0'] }];
    return ranges.length === 0 ? [] : [{ kind, ranges }];
  });
}

function bodyLimit(values: Values, faults: string[]): readonly Action[] {
  const size = values.get('proxy-body-size');
  const bytes = size === undefined ? 0 : bytesOf(size);
  if (bytes === undefined)
    faults.push(`annotation ${prefix}proxy-body-size is ignored: "${size ?? ''}" is not a size such as 8m`);
  return bytes === undefined || bytes === 0 ? [] : [{ kind: 'limit-body', bytes }];
}

function redirections(values: Values): readonly Action[] {
  const [permanent, temporal, root] = [
    values.get('permanent-redirect'),
    values.get('temporal-redirect'),
    values.get('app-root'),
  ];
  const code = Number(values.get('permanent-redirect-code') ?? 301);
  const status = [301, 302, 303, 307, 308].includes(code) ? code : 301;
  return [
    ...(root === undefined ? [] : [{ kind: 'redirect', status: 302, location: root, onlyPath: '/' } as const]),
    ...(permanent === undefined ? [] : [{ kind: 'redirect', status, location: permanent } as const]),
    ...(temporal === undefined ? [] : [{ kind: 'redirect', status: 302, location: temporal } as const]),
  ];
}

function headers(values: Values): readonly Action[] {
  const [host, forwarded] = [values.get('upstream-vhost'), values.get('x-forwarded-prefix')];
  const set = (name: string, value: string | undefined): readonly Action[] =>
    value === undefined ? [] : [{ kind: 'set-header', on: 'request', name, value }];
  return [...set('Host', host), ...set('X-Forwarded-Prefix', forwarded)];
}

function crossOrigin(values: Values): readonly Action[] {
  if (!isOn(values.get('enable-cors'))) return [];
  const rows: readonly (readonly [string, string])[] = [
    ['Access-Control-Allow-Origin', values.get('cors-allow-origin') ?? '*'],
    ['Access-Control-Allow-Methods', values.get('cors-allow-methods') ?? 'GET, PUT, POST, DELETE, PATCH, OPTIONS'],
    [
      'Access-Control-Allow-Headers',
      values.get('cors-allow-headers') ??
        'DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Range,Authorization',
    ],
    ['Access-Control-Allow-Credentials', values.get('cors-allow-credentials') ?? 'true'],
    ['Access-Control-Max-Age', values.get('cors-max-age') ?? '1728000'],
  ];
  return [{ kind: 'allow-origins', headers: rows }];
}
