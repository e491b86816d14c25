import { createHash } from 'node:crypto';
import type { Backend, Frontend, Match, ProxyModel, Target, ValueMatch } from '../model.ts';
import { keyOfServicePort } from '../model.ts';
import { backendRules } from './backend-rules.ts';
import { routeTable, type Choice, type Group, type RouteTable, type Row } from './route-table.ts';
import type { Slot } from './server-slots.ts';
import { argument, word } from './quoting.ts';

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
/** Random numbers below this select one of several targets. */
const randomRange = 1_000_000;

/** Derives a backend's name from its Service and its other distinguishing settings. */
export function backendName(backend: Backend): string {
  const { service, ...rest } = backend;
  const digest = createHash('sha256').update(JSON.stringify(rest)).digest('hex').slice(0, 8);
  const start = service === undefined ? 'answer' : `${service.namespace}_${service.name}_${service.port}`;
  return `${start}_${digest}`;
}

/** Returns the distinct backends of a model. */
export function backendsOf({ frontends }: ProxyModel): ReadonlyMap<string, Backend> {
  const targets = frontends.flatMap(({ sections }) =>
    sections.flatMap(({ routes }) => routes.flatMap((route) => targetsOf(route.targets))),
  );
  return new Map(targets.map(({ backend }) => [backendName(backend), backend]));
}

const targetsOf = (targets: readonly Target[]): readonly Target[] => {
  const weighted = targets.filter(({ weight }) => weight > 0);
  return weighted.length === 0 ? [failure] : weighted;
};

/** Returns the proxy's whole configuration. Equal models give equal text. */
export function render(model: ProxyModel, options: RenderOptions): Rendered {
  const files: Record<string, string> = { 'mirror.lua': mirrorScript };
  const backends = backendsOf(model);
  const frontends = model.frontends.map((frontend) => renderFrontend(frontend, options, files));
  const text = [
    globalSection(options),
    ...frontends,
    // For the pod's readiness probe. It responds once there is a configuration.
    ...(options.healthPort === undefined
      ? []
      : [`frontend health\n  bind ${addressOf(options.healthPort, options)}\n  monitor-uri /healthz`]),
    'backend none\n  http-request return status 404 content-type text/plain string "404 page not found\\n"',
    ...[...backends].map(([name, backend]) => renderBackend(name, backend, options, files)),
  ].join('\n\n');
  return { files: { ...files, 'haproxy.cfg': `${text}\n` }, backends };
}

/** Binds to all addresses of the pod. */
function addressOf(port: number, { ipv6 }: RenderOptions): string {
  return ipv6 ? `:::${port} v4v6` : `:${port}`;
}

function globalSection({ directory, socketDirectory, accessLog }: RenderOptions): string {
  return `global
  stats socket ${socketDirectory}/admin.sock mode 600 level admin expose-fd listeners
  description ${directory.slice(directory.lastIndexOf('/') + 1)}
  log stdout format raw local0 ${accessLog ? 'info' : 'warning'}
  maxconn 4000
  no strict-limits
  hard-stop-after 1h
  ssl-default-bind-options ssl-min-ver TLSv1.2
  ssl-server-verify none
  lua-load ${directory}/mirror.lua

defaults
  mode http
  log global
  ${accessLog ? 'option httplog' : 'option dontlog-normal'}
  option idle-close-on-response
  option forwardfor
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

/**
 * Headers in which proxies describe the client, in lower case as HAProxy stores them. CGI-style applications treat an
 * underscore as a hyphen.
 */
const forwardedNames = '^(forwarded|x[-_](forwarded|original[-_]forwarded|real[-_]ip|scheme)([-_].*)?)$';

function renderFrontend(frontend: Frontend, options: RenderOptions, files: Record<string, string>): string {
  const { name } = frontend;
  const table = routeTable({ ...frontend, sections: frontend.sections.map(withTargets) }, ({ backend }) =>
    backendName(backend),
  );
  const map = (kind: string, rows: readonly Row[]): string => {
    const file = `${name}-${kind}.map`;
    files[file] = rows
      .filter(([key]) => !/\s/.test(key))
      .map(([key, value]) => `${key} ${value}\n`)
      .join('');
    return `${options.directory}/${file}`;
  };
  return [
    `frontend ${name}`,
    ...frontend.ports.map(({ port, certificates }) => {
      const address = addressOf(port, options);
      if (certificates === undefined) return `bind ${address}`;
      return `bind ${address} ssl alpn h2,http/1.1 crt-list ${certificateList(`${name}-${port}`, certificates, options, files)}`;
    }),
    ...(frontend.forwarded === 'drop' ? [`http-request del-header '${forwardedNames}' -m reg`] : []),
    'http-request set-var(txn.scheme) str(http)',
    'http-request set-var(txn.scheme) str(https) if { ssl_fc }',
    'http-request set-header X-Forwarded-Proto %[var(txn.scheme)]',
    'http-request set-header X-Forwarded-Host %[req.hdr(host)]',
    'http-request set-header X-Real-IP %[src]',
    // Retrying these could repeat a side effect. Failed connection attempts are still retried.
    'http-request disable-l7-retry if { method POST PATCH }',
    'http-request set-var(txn.host) req.hdr(host),field(1,:),lower',
    'http-request set-var(txn.path) path',
    ...lookups(frontend, table, map),
    ...choiceRules(table.groups),
    'use_backend %[var(txn.backend)] if { var(txn.backend) -m found }',
    'default_backend none',
  ].join('\n  ');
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
  const total = targets.reduce((sum, { weight }) => sum + weight, 0);
  let below = 0;
  const rules = targets.map(({ weight, backend }, index) => {
    below += weight;
    const dice =
      index === targets.length - 1 ? '' : ` { var(txn.dice) -m int lt ${Math.round((below / total) * randomRange)} }`;
    return `http-request set-var(txn.backend) str(${backendName(backend)}) if ${conditions}${dice}`;
  });
  return [...names.map((name, index) => `acl ${name} ${inner[index]}`), ...rules];
}

/** Returns anonymous ACL expressions, without the surrounding braces. */
function conditionsOf({ path, method, headers = [], query = [] }: Partial<Match>): readonly string[] {
  return [
    ...(path === undefined ? [] : [pathCondition(path)]),
    ...(method === undefined ? [] : [`method ${word(method)}`]),
    ...headers.map((row) => valueCondition(`req.fhdr(${argument(row.name)})`, row)),
    ...query.map((row) => valueCondition(`url_param(${argument(row.name)}),url_dec(1)`, row)),
  ];
}

function pathCondition({ kind, value, ignoreCase = false }: Match['path']): string {
  if (kind === 'regex') return `path -m reg${ignoreCase ? ' -i' : ''} -- ${word(value)}`;
  if (kind === 'exact') return `path -m str -- ${word(value)}`;
  return `path,concat(/) -m beg -- ${word(value.endsWith('/') ? value : `${value}/`)}`;
}

function valueCondition(sample: string, { kind, value }: ValueMatch): string {
  // A closing brace alone would end the condition.
  if (kind === 'exact' && value === '}') return `${word(sample)} -m reg -- '^}$'`;
  return `${word(sample)} -m ${kind === 'exact' ? 'str' : 'reg'} -- ${word(value)}`;
}

function certificateList(
  name: string,
  certificates: NonNullable<Frontend['ports'][number]['certificates']>,
  { directory }: RenderOptions,
  files: Record<string, string>,
): string {
  const lines = certificates.map(({ pem, hosts }) => {
    const file = `${digestOf(pem)}.pem`;
    files[file] = pem;
    return `${directory}/${file} ${hosts.join(' ')}\n`;
  });
  files[`${name}.crt-list`] = lines.join('');
  return `${directory}/${name}.crt-list`;
}

/** Returns the connection options for a backend's servers. HAProxy verifies a certificate against the SNI name. */
function serverOptions({ protocol = 'http', tls }: Backend, directory: string, files: Record<string, string>): string {
  if (protocol === 'http') return '';
  if (protocol === 'h2c') return ' proto h2';
  const alpn = ` ssl alpn ${protocol === 'h2' ? 'h2' : 'http/1.1'}`;
  if (tls === undefined) return `${alpn} verify none sni var(txn.host)`;
  const file = `${digestOf(tls.authorities)}.ca.pem`;
  files[file] = tls.authorities;
  return `${alpn} verify required ca-file ${directory}/${file} sni ${word(`str(${tls.hostname})`)}`;
}

const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16);

function renderBackend(
  name: string,
  backend: Backend,
  { directory, slotsOf }: RenderOptions,
  files: Record<string, string>,
): string {
  const { service } = backend;
  const options = serverOptions(backend, directory, files);
  return [
    `backend ${name}`,
    ...(service === undefined ? [] : [`# ${keyOfServicePort(service)}`]),
    ...backendRules(backend),
    ...slotsOf(name).map(({ name: slot, server }) =>
      server === undefined
        ? `server ${slot} 127.0.0.1:1${options} disabled`
        : `server ${slot} ${addressText(server.address)}:${server.port}${options}`,
    ),
  ].join('\n  ');
}

const addressText = (address: string): string => (address.includes(':') ? `[${address}]` : address);

/** Runs in the background, so the client never waits for the mirrored request. */
const mirrorScript = `core.register_action("mirror", { "http-req" }, function(txn, url)
  local method, path, body = string.lower(txn.sf:method()), txn.sf:pathq(), txn.f:req_body()
  local headers = {}
  for name, values in pairs(txn.http:req_get_headers()) do
    if name ~= "content-length" and name ~= "connection" then
      local list = {}
      for _, value in pairs(values) do list[#list + 1] = value end
      headers[name] = list
    end
  end
  core.register_task(function()
    local client = core.httpclient()
    local send = client[method]
    if send then send(client, { url = url .. path, headers = headers, body = body, timeout = 5000 }) end
  end)
end, 1)
`;
