import type { Certificate, ClientCa, FrontendPort } from '../model.ts';
import { digestOf, type ConfigFiles } from './config-files.ts';
import { coversHost } from './route-table.ts';

export const clientCaId = ({ authorities, revocations = '' }: ClientCa): string => digestOf(authorities + revocations);

function caOptions({ authorities, revocations }: ClientCa, config: ConfigFiles): string {
  const crl = revocations === undefined ? '' : ` crl-file ${config.addContents('crl.pem', revocations)}`;
  return `ca-file ${config.addContents('ca.pem', authorities)}${crl}`;
}

/** Returns the options of each server name that has its own. */
function hostOptions(
  { clientCas = [], hostCiphers = [] }: Omit<FrontendPort, 'port'>,
  config: ConfigFiles,
): ReadonlyMap<string, string> {
  const options = new Map(clientCas.map(({ hostname, ca }) => [hostname, `verify optional ${caOptions(ca, config)}`]));
  for (const { hostname, ciphers } of hostCiphers) {
    // HAProxy rejects its whole configuration if its OpenSSL has none of the ciphers. No client can use this one.
    options.set(hostname, `${options.get(hostname) ?? ''} ciphers PSK-AES128-GCM-SHA256:${ciphers}`.trim());
  }
  return options;
}

/**
 * A server name with its own options has exactly one line. Wildcards exclude it, because HAProxy prefers a wildcard
 * with an ECDSA key to an exact name with an RSA key.
 */
function certificateLines(
  certificates: readonly Certificate[],
  optionsByHost: ReadonlyMap<string, string>,
  config: ConfigFiles,
): readonly string[] {
  const line = (pem: string, hosts: readonly string[], options = ''): string => {
    const excluded = [...optionsByHost.keys()].filter(
      (name) => !hosts.includes(name) && hosts.some((host) => coversHost(host, name, 'one')),
    );
    return `${config.addContents('pem', pem)} ${options}${[...hosts, ...excluded.map((name) => `!${name}`)].join(' ')}\n`;
  };
  return [
    // HAProxy falls back to the first line. Without a filter, that would also claim the names in its certificate.
    ...certificates.filter(({ isDefault }) => isDefault).map(({ pem }) => line(pem, ['default.invalid'])),
    ...certificates.flatMap(({ pem, hosts, isDefault }) => {
      if (isDefault) return [];
      const others = hosts.filter((host) => !optionsByHost.has(host));
      return others.length === 0 && hosts.length > 0 ? [] : [line(pem, others)];
    }),
    ...[...optionsByHost].map(([hostname, options]) => {
      const own =
        certificates.find(({ hosts }) => hosts.includes(hostname)) ??
        certificates.find(({ hosts }) => hosts.some((host) => coversHost(host, hostname, 'one'))) ??
        certificates.findLast(({ hosts }) => hosts.length === 0);
      return own === undefined ? '' : line(own.pem, [hostname], `[${options}] `);
    }),
  ];
}

export const verifiesClients = ({ clientCas = [], portCa }: Omit<FrontendPort, 'port'>): boolean =>
  clientCas.length > 0 || portCa !== undefined;

/** Returns the options of a `bind` line that terminates TLS. */
export function tlsOptions(port: Omit<FrontendPort, 'port'>, config: ConfigFiles): string {
  const { certificates = [], clientCas = [], portCa } = port;
  return [
    `ssl crt-list ${config.addContents('crt-list', certificateLines(certificates, hostOptions(port, config), config).join(''))}`,
    // A resumed session would keep the result of another host's verification.
    ...(verifiesClients(port) ? ['no-tls-tickets'] : []),
    // The backend's rules reject the request instead, if at all, with an HTTP status.
    ...(clientCas.length > 0 || portCa?.isRequired === false ? ['ca-ignore-err all crt-ignore-err all'] : []),
    ...(portCa === undefined
      ? []
      : [`verify ${portCa.isRequired ? 'required' : 'optional'} ${caOptions(portCa, config)}`]),
  ].join(' ');
}

/** Sets `txn.client_ca` to the ID of the CA that has verified the connection's client certificate. */
export function clientCaRules(ports: readonly FrontendPort[], config: ConfigFiles): readonly string[] {
  const all = ports.flatMap(({ clientCas = [] }) => clientCas);
  if (all.length === 0) return [];
  const map = config.addContents('map', all.map(({ hostname, ca }) => `${hostname} ${clientCaId(ca)}\n`).join(''));
  return [
    `http-request set-var(txn.client_ca) ssl_fc_sni,lower,regsub(^[^.]*,*),map_str(${map})`,
    `http-request set-var(txn.client_ca) ssl_fc_sni,lower,map_str(${map})`,
  ];
}
