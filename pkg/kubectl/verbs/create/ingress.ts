import type { Call } from '../../command.ts';
import { Failure } from '../../failure.ts';
import { many, text } from '../../flags/flag.ts';
import { type Draft, generatorCommand } from './generator.ts';

const rulePattern = /^([\w*\-.]*)(\/.*)=([\w-]+):([\w-]+)(?:,(tls)=?([\w-]+)?)?/;

const backend = (service: string, port: string): object => ({
  service: { name: service, port: /^\d+$/.test(port) ? { number: Number(port) } : { name: port } },
});

interface Rule {
  readonly host: string;
  readonly path: object;
  /** The TLS Secret's name. Empty for a bare `tls`, and undefined without `tls`. */
  readonly secret: string | undefined;
}

/** Parses `host/path*=service:port,tls=secret`. */
function ruleOf(rule: string): Rule {
  const match = rulePattern.exec(rule);
  if (match === null)
    throw new Failure(
      `error: rule ${rule} is invalid and should be in format host/path=svcname:svcport[,tls[=secret]]`,
    );
  const [, host = '', path = '', service = '', port = '', tls, secret = ''] = match;
  const isPrefix = path.endsWith('*');
  return {
    host,
    path: {
      path: isPrefix ? path.slice(0, -1) : path,
      pathType: isPrefix ? 'Prefix' : 'Exact',
      backend: backend(service, port),
    },
    secret: tls === undefined ? undefined : secret,
  };
}

function tlsOf(rules: readonly Rule[]): readonly object[] {
  const hosts = new Map<string, Set<string>>();
  for (const { host, secret } of rules)
    if (secret !== undefined && ![...hosts.values()].some((known) => known.has(host)))
      hosts.set(secret, new Set([...(hosts.get(secret) ?? []), host]));
  return [...hosts].flatMap(([secretName, names]) => {
    const known = [...names].filter((name) => name !== '');
    if (secretName === '' && known.length === 0) return [];
    return [{ ...(known.length > 0 && { hosts: known }), ...(secretName !== '' && { secretName }) }];
  });
}

function draft({ flags }: Call, name: string): Draft {
  const [defaultBackend, className] = [flags.text('default-backend', ''), flags.text('class', '')];
  if (defaultBackend === '' && !flags.has('rule'))
    throw new Failure(
      'error: not enough information provided: every ingress has to either specify a default-backend (which catches all traffic) or a list of rules (which catch specific paths)',
    );
  const rules = flags.all('rule').map(ruleOf);
  const annotations = flags.all('annotation').map((pair) => {
    const at = pair.indexOf('=');
    if (at < 0) throw new Failure(`error: annotation ${pair} is invalid and should be in format key=[value]`);
    return [pair.slice(0, at), pair.slice(at + 1)];
  });
  const [service = '', port, ...more] = defaultBackend.split(':');
  if (defaultBackend !== '' && (port === undefined || more.length > 0))
    throw new Failure('error: default-backend should be in format servicename:serviceport');
  const hosts = [...new Set(rules.map(({ host }) => host))];
  const tls = tlsOf(rules);
  return {
    kind: 'Ingress',
    apiVersion: 'networking.k8s.io/v1',
    metadata: { name, ...(annotations.length > 0 && { annotations: Object.fromEntries(annotations) as object }) },
    spec: {
      ...(className !== '' && { ingressClassName: className }),
      ...(port !== undefined && { defaultBackend: backend(service, port) }),
      ...(tls.length > 0 && { tls }),
      ...(rules.length > 0 && {
        rules: hosts.map((host) => ({
          ...(host !== '' && { host }),
          http: { paths: rules.filter((rule) => rule.host === host).map(({ path }) => path) },
        })),
      }),
    },
    status: { loadBalancer: {} },
  };
}

export const ingress = generatorCommand({
  summary: 'Create an ingress with the specified name',
  usage: 'NAME --rule=host/path=service:port[,tls[=secret]]',
  aliases: ['ing'],
  flags: { rule: many(), annotation: many(), class: text(), 'default-backend': text() },
  failure: 'failed to create ingress:',
  draft,
});
