/** Frontends that forward TCP connections, by TLS server name or all to the same targets. */
import type { Frontend, Stream, Target } from '../model.ts';
import { backendName, digestOf, type ConfigFiles } from './config-files.ts';
import { word } from './quoting.ts';
import { byWeight, compareHostnames, randomRange } from './route-table.ts';
import { tlsOptions } from './tls-options.ts';

const rollDice = `tcp-request content set-var(sess.dice) rand(${randomRange})`;

/** A connection to a backend without servers is closed. */
export const streamDefaults = (accessLog: boolean): string => `defaults
  mode tcp
  log global
  ${accessLog ? 'option tcplog' : 'option dontlog-normal'}
  option redispatch 1
  retries 3
  timeout connect 2s
  timeout client 1h
  timeout server 1h

backend closed`;

function use(backend: string, conditions: string): string {
  return `use_backend ${backend}${conditions === '' ? '' : ` if${conditions}`}`;
}

function useTargets(targets: readonly Target[], conditions: string): readonly string[] {
  const rules = byWeight(targets, 'sess.dice').map(([backend, dice]) => use(backendName(backend), conditions + dice));
  return rules.length === 0 ? [use('closed', conditions)] : rules;
}

function nameCondition(hostname: string, labels: Frontend['wildcardLabels']): string {
  if (hostname === '') return '';
  if (!hostname.startsWith('*')) return ` { req.ssl_sni,lower -m str -- ${word(hostname)} }`;
  const match = labels === 'one' ? ',regsub(^[^.]*,) -m str' : ' -m end';
  return ` { req.ssl_sni,lower${match} -- ${word(hostname.slice(1))} }`;
}

/** Hands connections to another frontend of this proxy, with the client's address. */
const handOver = (frontend: string, config: ConfigFiles): string =>
  `backend to-${frontend}\n  server local ${config.socket(frontend)} send-proxy-v2`;

/** The `bind` arguments of a frontend that gets its connections from a stream frontend. */
export const handedOverAddress = (frontend: string, config: ConfigFiles): string =>
  `${config.socket(frontend)} mode 600 accept-proxy`;

/** Returns the sections for one port. `http` is the frontend that terminates HTTPS. */
export function renderStreams(
  http: Frontend,
  address: string,
  streams: readonly Stream[],
  config: ConfigFiles,
): readonly string[] {
  const others = new Set<string>();
  const ordered = streams.toSorted((a, b) => compareHostnames(a.hostname, b.hostname));
  const rules = ordered.flatMap(({ hostname, targets, certificates }) => {
    const condition = nameCondition(hostname, http.wildcardLabels);
    if (targets === 'http') {
      others.add(handOver(http.name, config));
      return [use(`to-${http.name}`, condition)];
    }
    if (certificates === undefined) return useTargets(targets, condition);
    const name = `tls-${digestOf(JSON.stringify([http.name, certificates, targets]))}`;
    const bind = `bind ${handedOverAddress(name, config)} ${tlsOptions({ certificates }, config)}`;
    others
      .add([`frontend ${name}`, bind, rollDice, ...useTargets(targets, '')].join('\n  '))
      .add(handOver(name, config));
    return [use(`to-${name}`, condition)];
  });
  // Without names to tell apart, the proxy does not wait for the client: in some protocols the server speaks first.
  const wait = streams.some(({ hostname }) => hostname !== '')
    ? ['tcp-request inspect-delay 10s', 'tcp-request content accept if { req.ssl_sni -m found }']
    : [];
  const head = [`frontend ${http.name}-streams`, `bind ${address}`, rollDice, ...wait];
  return [[...head, ...rules, 'default_backend closed'].join('\n  '), ...others];
}
