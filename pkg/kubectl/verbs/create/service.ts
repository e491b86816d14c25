import type { Call, Command } from '../../command.ts';
import { Failure } from '../../failure.ts';
import { type FlagTable, int, list, text } from '../../flags/flag.ts';
import { type Draft, generatorCommand } from './generator.ts';

function portOf(arg: string): number {
  if (!/^\d+$/.test(arg)) throw new Failure(`error: strconv.ParseUint: parsing ${JSON.stringify(arg)}: invalid syntax`);
  const port = Number(arg);
  if (port > 65535) throw new Failure(`error: strconv.ParseUint: parsing ${JSON.stringify(arg)}: value out of range`);
  return port;
}

/** Parses `80:8080` or `80:http`. */
function servicePort(pair: string, nodePort: number): object {
  const [first = '', target] = pair.split(':');
  const port = portOf(first);
  const targetPort = target === undefined ? port : /^\d+$/.test(target) ? portOf(target) : target;
  return { name: pair.replaceAll(':', '-'), protocol: 'TCP', port, targetPort, ...(nodePort > 0 && { nodePort }) };
}

function serviceDraft({ flags }: Call, name: string, type: string): Draft {
  const [clusterIP, externalName] = [flags.text('clusterip', ''), flags.text('external-name', '')];
  const pairs = flags.all('tcp');
  if (clusterIP !== 'None' && pairs.length === 0 && type !== 'ExternalName')
    throw new Failure('error: at least one tcp port specifier must be provided');
  if (type === 'ExternalName' && !/^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/.test(externalName))
    throw new Failure(`error: invalid service external name ${externalName}`);
  const labels = { app: name };
  const ports = pairs.map((pair) => servicePort(pair, flags.int('node-port', 0)));
  return {
    kind: 'Service',
    apiVersion: 'v1',
    metadata: { name, labels },
    spec: {
      ...(ports.length > 0 && { ports }),
      selector: labels,
      ...(clusterIP !== '' && { clusterIP }),
      type,
      ...(externalName !== '' && { externalName }),
    },
    status: { loadBalancer: {} },
  };
}

const ofType = (type: string, flags: FlagTable, required: readonly string[] = []): Command =>
  generatorCommand({
    summary: `Create ${/^E/.test(type) ? 'an' : 'a'} ${type} service`,
    usage: 'NAME [--tcp=<port>:<targetPort>]',
    flags: { tcp: list(), ...flags },
    required,
    ignoresSaveConfig: true,
    failure: `failed to create ${type} service:`,
    draft: (call, name) => serviceDraft(call, name, type),
  });

export const service: Command = {
  summary: 'Create a service using a specified subcommand',
  aliases: ['svc'],
  flags: {},
  commands: {
    clusterip: ofType('ClusterIP', { clusterip: text() }),
    externalname: ofType('ExternalName', { 'external-name': text() }, ['external-name']),
    loadbalancer: ofType('LoadBalancer', {}),
    nodeport: ofType('NodePort', { 'node-port': int() }),
  },
};
