import { parseIp } from '../../../base/ip-address.ts';
import type { Backend, Frontend, Match, ProxyModel, Server, Target, ValueMatch } from '../model.ts';
import { keyOfServicePort } from '../model.ts';
import { backendRules } from './backend-rules.ts';
import { backendName, ConfigFiles } from './config-files.ts';
import { luaScript } from './lua-script.ts';
import { handedOverAddress, renderStreams, streamDefaults } from './streams.ts';
import { clientCaRules, tlsOptions, verifiesClients } from './tls-options.ts';
import {
  byWeight,
  randomRange,
  routeTable,
  type Choice,
  type Group,
  type RouteTable,
  type Row,
} from './route-table.ts';
import type { Slot } from './server-slots.ts';
import { argument, word } from './quoting.ts';
import { portRules, variableRules } from './templates.ts';

export interface Rendered {
  /** Keyed by file name. `haproxy.cfg` refers to the other files under `directory`. */
  readonly files: Readonly<Record<string, string>>;
  /** Keyed by backend name. */
  readonly backends: ReadonlyMap<string, Backend>;
}

export interface RenderOptions {
  /** The directory to which the files will be written. */
  readonly directory: string;
  readonly socketDirectory: string;
  readonly ipv6: boolean;
  readonly accessLog: boolean;
  /** The port on which the proxy serves /healthz. */
  readonly healthPort?: number;
  readonly slotsOf: (backend: string) => readonly Slot[];
}

const failure: Target = {
  weight: 1,
  backend: { actions: [{ kind: 'answer', status: 500, text: 'no valid backend' }] },
};

/** Returns the distinct backends of a model. */
export function backendsOf({ frontends }: ProxyModel): ReadonlyMap<string, Backend> {
  const targets = frontends.flatMap(({ sections, ports }) => [
    ...sections.flatMap(({ routes }) => routes.flatMap((route) => targetsOf(route.targets))),
    ...ports.flatMap(({ streams = [] }) =>
      streams.flatMap((stream) => (stream.targets === 'http' ? [] : stream.targets)),
    ),
  ]);
  const backends = targets.flatMap(({ backend }) => withHelpers(backend));
  return new Map(backends.map((backend) => [backendName(backend), backend]));
}

/** Returns a backend, and those to which it sends requests. */
function withHelpers(backend: Backend): readonly Backend[] {
  const helpers = (backend.actions ?? []).map((action) => ('backend' in action ? action.backend : undefined));
  return [
    backend,
    ...[backend.fallback, backend.next, ...helpers].flatMap((helper) => (helper ? withHelpers(helper) : [])),
  ];
}

const targetsOf = (targets: readonly Target[]): readonly Target[] => {
  const weighted = targets.filter(({ weight }) => weight > 0);
  return weighted.length === 0 ? [failure] : weighted;
};

/** Returns the proxy's whole configuration. Equal models give equal text. */
export function render(model: ProxyModel, options: RenderOptions): Rendered {
  const config = new ConfigFiles(options);
  const backends = backendsOf(model);
  const renderBackends = (isTcp: boolean): readonly string[] =>
    [...backends]
      .filter(([, { protocol }]) => (protocol === 'tcp') === isTcp)
      .map(([name, backend]) => renderBackend(name, backend, options, config));
  const streams = model.frontends.flatMap((frontend) =>
    frontend.ports.flatMap(({ port, streams: own }) =>
      own === undefined ? [] : renderStreams(frontend, addressOf(port, options), own, config),
    ),
  );
  const text = [
    globalSection(model, bufferSettings([...backends.values()]), options, config),
    ...model.frontends
      .filter(({ sections }) => sections.length > 0)
      .map((frontend) => renderFrontend(frontend, options, config)),
    // For the pod's readiness probe. It responds once there is a configuration.
    ...(options.healthPort === undefined
      ? []
      : [`frontend health\n  bind ${addressOf(options.healthPort, options)}\n  monitor-uri /healthz`]),
    'backend none\n  http-request return status 404 content-type text/plain string "404 page not found\\n"',
    ...renderBackends(false),
    ...config.sections,
    ...(streams.length === 0 ? [] : [streamDefaults(options.accessLog), ...streams, ...renderBackends(true)]),
  ].join('\n\n');
  return { files: { ...config.files, 'haproxy.cfg': `${text}\n` }, backends };
}

/** Binds to all addresses of the pod. */
function addressOf(port: number, { ipv6 }: RenderOptions): string {
  return ipv6 ? `:::${port} v4v6` : `:${port}`;
}

/** nginx accepts this much of a request's headers. */
const headerBytesMin = 32 * 1024;
/** Every active connection has buffers of this size. */
const headerBytesMax = 256 * 1024;
/** Room for the headers that rules add. */
const addedBytes = 8 * 1024;

/** All headers of a message must fit into one buffer, whose size is global. Gateways alone keep HAProxy's default. */
function bufferSettings(backends: readonly Backend[]): string {
  const actions = backends.flatMap((backend) => backend.actions ?? []);
  if (!actions.some(({ kind }) => kind === 'forward')) return '';
  const hasErrorPages = actions.some((action) => action.kind === 'error-pages' && action.backend !== undefined);
  const wanted = actions.reduce(
    (bytes, action) => (action.kind === 'limit-response-headers' ? Math.max(bytes, action.bytes) : bytes),
    hasErrorPages ? headerBytesMax : headerBytesMin,
  );
  return `\n  tune.bufsize ${Math.min(wanted, headerBytesMax) + addedBytes}\n  tune.maxrewrite ${addedBytes}`;
}

function globalSection(
  { frontends }: ProxyModel,
  buffers: string,
  { directory, socketDirectory, accessLog }: RenderOptions,
  config: ConfigFiles,
): string {
  // All hosts share the session cache, so a session could be resumed for a host with another client CA.
  const sessionCache = frontends.some(({ ports }) => ports.some(verifiesClients)) ? '\n  tune.ssl.cachesize 0' : '';
  return `global
  stats socket ${socketDirectory}/admin.sock mode 600 level admin expose-fd listeners
  description ${directory.slice(directory.lastIndexOf('/') + 1)}
  log stdout format raw local0 ${accessLog ? 'info' : 'warning'}
  maxconn 4000
  no strict-limits
  hard-stop-after 1h
  ssl-default-bind-options ssl-min-ver TLSv1.2
  ssl-server-verify none
  lua-load ${config.add('actions.lua', luaScript)}${sessionCache}${buffers}

defaults
  mode http
  log global
  ${accessLog ? 'option httplog' : 'option dontlog-normal'}
  option idle-close-on-response
  option redispatch 1
  retries 3
  retry-on conn-failure empty-response
  timeout connect 2s
  timeout client 60s
  timeout server 60s
  timeout tunnel 1h
  timeout http-request 30s
  timeout http-keep-alive 60s`;
}

const gatewayRules: readonly string[] = [
  ...portRules,
  'option forwardfor',
  'http-request set-header X-Forwarded-Proto %[var(txn.scheme)]',
  'http-request set-header X-Forwarded-Host %[req.hdr(host)]',
  'http-request set-header X-Real-IP %[src]',
];

const ingressRules: readonly string[] = [
  ...variableRules,
  'http-request set-var(txn.host) var(txn.host),rtrim(.)',
  "http-request lua.normalize-path if { path -m sub -- '%' // /. }",
];

function renderFrontend(frontend: Frontend, options: RenderOptions, config: ConfigFiles): string {
  const { name } = frontend;
  const table = routeTable({ ...frontend, sections: frontend.sections.map(withTargets) }, ({ backend }) =>
    backendName(backend),
  );
  const map = (kind: string, rows: readonly Row[]): string =>
    config.add(
      `${name}-${kind}.map`,
      rows
        .filter(([key]) => !/\s/.test(key))
        .map(([key, value]) => `${key} ${value}\n`)
        .join(''),
    );
  return [
    `frontend ${name}`,
    ...frontend.ports.map((port) => {
      const address = port.streams === undefined ? addressOf(port.port, options) : handedOverAddress(name, config);
      return `bind ${address}${port.certificates === undefined ? '' : ` ${tlsOptions(port, config)} alpn h2,http/1.1`}`;
    }),
    ...clientCaRules(frontend.ports, config),
    'http-request set-var(txn.scheme) str(http)',
    'http-request set-var(txn.scheme) str(https) if { ssl_fc }',
    'http-request set-var(txn.host) req.hdr(host),field(1,:),lower',
    'http-request set-var(txn.path) path',
    ...(frontend.kind === 'ingress' ? ingressRules : gatewayRules),
    ...lookups(frontend, table, map),
    ...choiceRules(table.groups),
    ...fallbackRules(frontend),
    'use_backend %[var(txn.backend)] if { var(txn.backend) -m found }',
    'default_backend none',
  ].join('\n  ');
}

function fallbackRules({ sections }: Frontend): ReadonlySet<string> {
  const targets = sections.flatMap(({ routes }) => routes.flatMap((route) => targetsOf(route.targets)));
  return new Set(
    targets.flatMap(({ backend }) => {
      if (backend.fallback === undefined) return [];
      const name = backendName(backend);
      const isEmpty = `{ var(txn.backend) -m str ${name} } { nbsrv(${name}) eq 0 }`;
      return [`http-request set-var(txn.backend) str(${backendName(backend.fallback)}) if ${isEmpty}`];
    }),
  );
}

function withTargets(section: Frontend['sections'][number]): Frontend['sections'][number] {
  return { ...section, routes: section.routes.map((route) => ({ ...route, targets: targetsOf(route.targets) })) };
}

/** A later match overrides an earlier one, so the most specific lookup comes last. */
function lookups(
  { wildcardLabels }: Frontend,
  table: RouteTable,
  map: (kind: string, rows: readonly Row[]) => string,
): readonly string[] {
  const host = 'http-request set-var(txn.section)';
  const route = 'http-request set-var(txn.backend)';
  const wildcard = wildcardLabels === 'one' ? 'regsub(^[^.]*,),map_str' : 'map_end';
  return [
    ...(table.anyHost === undefined ? [] : [`${host} str(${table.anyHost})`]),
    ...(table.wildcards.length === 0
      ? []
      : [`${host} var(txn.host),${wildcard}(${map('wildcards', table.wildcards)})`]),
    ...(table.hosts.length === 0 ? [] : [`${host} var(txn.host),map_str(${map('hosts', table.hosts)})`]),
    ...(table.prefixes.length === 0
      ? []
      : [`${route} var(txn.section),concat(|,txn.path,/),map_beg(${map('prefixes', table.prefixes)})`]),
    ...(table.exact.length === 0
      ? []
      : [`${route} var(txn.section),concat(|,txn.path),map_str(${map('exact', table.exact)})`]),
  ];
}

/** The first matching choice replaces the group's name, so that later choices no longer apply. */
function choiceRules(groups: readonly Group[]): readonly string[] {
  const split = groups.some(({ choices }) => choices.some(({ targets }) => targets.length > 1));
  return [
    ...(split ? [`http-request set-var(txn.dice) rand(${randomRange})`] : []),
    ...groups.flatMap(({ name, choices }) => [
      ...choices.flatMap((choice, index) => choiceRule(name, index, choice)),
      `http-request set-var(txn.backend) str(none) if { var(txn.backend) -m str ${name} }`,
    ]),
  ];
}

/** A line has at most 64 arguments, so a rule with more conditions than this uses named ACLs. */
const conditionsMax = 6;

function choiceRule(group: string, choice: number, { match, targets }: Choice): readonly string[] {
  const inner = conditionsOf(match);
  const names = inner.length > conditionsMax ? inner.map((_, index) => `${group}-${choice}-${index}`) : [];
  const conditions = [
    `{ var(txn.backend) -m str ${group} }`,
    ...(names.length > 0 ? names : inner.map((text) => `{ ${text} }`)),
  ].join(' ');
  const rules = byWeight(targets, 'txn.dice').map(
    ([backend, dice]) => `http-request set-var(txn.backend) str(${backendName(backend)}) if ${conditions}${dice}`,
  );
  return [...names.map((name, index) => `acl ${name} ${inner[index]}`), ...rules];
}

/** Returns anonymous ACL expressions, without the surrounding braces. */
function conditionsOf(match: Partial<Match>): readonly string[] {
  const { path, scheme, method, headers = [], query = [], cookies = [] } = match;
  return [
    ...(path === undefined ? [] : [pathCondition(path)]),
    ...(scheme === undefined ? [] : [`var(txn.scheme) -m str ${scheme}`]),
    ...(method === undefined ? [] : [`method ${word(method)}`]),
    ...headers.map((row) => valueCondition(`req.fhdr(${argument(row.name)})`, row)),
    ...query.map((row) => valueCondition(`url_param(${argument(row.name)}),url_dec(1)`, row)),
    ...cookies.map((row) => valueCondition(`req.cook(${argument(row.name)})`, row)),
  ];
}

function pathCondition({ kind, value, ignoreCase = false }: Match['path']): string {
  if (kind === 'regex') return `var(txn.path) -m reg${ignoreCase ? ' -i' : ''} -- ${word(value)}`;
  if (kind === 'exact') return `var(txn.path) -m str -- ${word(value)}`;
  if (kind === 'start') return `var(txn.path) -m beg -- ${word(value)}`;
  return `var(txn.path),concat(/) -m beg -- ${word(value.endsWith('/') ? value : `${value}/`)}`;
}

function valueCondition(sample: string, { kind, value }: ValueMatch): string {
  // A closing brace alone would end the condition.
  if (kind === 'exact' && value === '}') return `${word(sample)} -m reg -- '^}$'`;
  return `${word(sample)} -m ${kind === 'exact' ? 'str' : 'reg'} -- ${word(value)}`;
}

/** Returns the connection options for a backend's servers. HAProxy verifies a certificate against the SNI name. */
function serverOptions({ protocol = 'http', tls }: Backend, config: ConfigFiles): string {
  if (protocol === 'http' || (protocol === 'tcp' && tls === undefined)) return '';
  if (protocol === 'h2c') return ' proto h2';
  const ssl = protocol === 'tcp' ? ' ssl' : ` ssl alpn ${protocol === 'h2' ? 'h2' : 'http/1.1'}`;
  if (tls === undefined) return `${ssl} verify none sni var(txn.host)`;
  const file = config.addContents('ca.pem', tls.authorities);
  return `${ssl} verify required ca-file ${file} sni ${word(`str(${tls.hostname})`)}`;
}

/** A name is resolved in the background, so that one that does not exist affects only its backend. */
function externalServer({ address, port }: Server, options: string, config: ConfigFiles): string {
  if (parseIp(address) !== undefined) return `server external ${addressText(address)}:${port}${options}`;
  config.sections.add('resolvers dns\n  parse-resolv-conf');
  return `server external ${word(`${address}:${port}`)}${options} resolvers dns resolve-prefer ipv4 init-addr none`;
}

const nextHeader = 'x-coxswain-backend';

/** Sends the requests to another backend, through a frontend of the proxy. */
function nextServer(next: Backend, options: string, config: ConfigFiles): readonly string[] {
  const socket = config.socket('next');
  config.sections.add(`frontend next
  bind ${socket} mode 600
  option dontlog-normal
  http-request set-var(txn.host) req.hdr(host),field(1,:),lower
  http-request set-var(txn.backend) req.hdr(${nextHeader})
  http-request del-header ${nextHeader}
  use_backend %[var(txn.backend)]`);
  return [`http-request set-header ${nextHeader} ${backendName(next)}`, `server next ${socket}${options}`];
}

function renderBackend(name: string, backend: Backend, { slotsOf }: RenderOptions, config: ConfigFiles): string {
  const { service, external, next } = backend;
  const options = serverOptions(backend, config);
  return [
    `backend ${name}`,
    ...(service === undefined ? [] : [`# ${keyOfServicePort(service)}`]),
    ...backendRules(backend, config),
    ...(external === undefined ? [] : [externalServer(external, options, config)]),
    ...(next === undefined ? [] : nextServer(next, options, config)),
    ...slotsOf(name).map(({ name: slot, server }) =>
      server === undefined
        ? `server ${slot} 127.0.0.1:1${options} disabled`
        : `server ${slot} ${addressText(server.address)}:${server.port}${options}`,
    ),
  ].join('\n  ');
}

const addressText = (address: string): string => (address.includes(':') ? `[${address}]` : address);
