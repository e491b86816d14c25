import type { Container, Pod, Service } from '../../generated/types/core-v1.ts';
import type { Call, Command } from '../command.ts';
import { Failure, usageFailure } from '../failure.ts';
import { duration, list } from '../flags/flag.ts';
import { podOwner, podsForObject } from '../objects/pods-for-object.ts';
import type { PortPair } from '../terminal.ts';
import { asTyped } from '../server/object.ts';

const portMax = 65_535;

/** Parses `8080:80`, `80` or `:80`. The remote port may be a name. */
function splitPair(text: string): readonly [local: string, remote: string] {
  const [local = '', remote = local, ...more] = text.split(':');
  if (more.length > 0) throw new Failure(`error: invalid port format '${text}'`);
  return [local, remote];
}

function numberOf(text: string, which: 'local' | 'remote'): number {
  const problem = !/^\d+$/.test(text) ? 'invalid syntax' : Number(text) > portMax ? 'value out of range' : undefined;
  if (problem === undefined) return Number(text);
  throw new Failure(
    `error: error parsing ${which} port '${text}': strconv.ParseUint: parsing ${JSON.stringify(text)}: ${problem}`,
  );
}

function namedPort({ metadata, spec }: Pod, name: string): number {
  const containers: readonly Container[] = [...spec.containers, ...(spec.initContainers ?? [])];
  const found = containers.flatMap(({ ports = [] }) => ports ?? []).find((port) => port.name === name);
  if (found !== undefined) return found.containerPort;
  throw new Failure(`error: Pod '${metadata.name ?? ''}' does not have a named port '${name}'`);
}

/** Resolves a Service port, given by number or name, to the pod's port. */
function behindService({ metadata: { name = '' }, spec }: Service, pod: Pod, wanted: string): number {
  const isNumber = /^\d+$/.test(wanted);
  const found = spec?.ports?.find((port) => (isNumber ? port.port === Number(wanted) : port.name === wanted));
  if (found === undefined)
    throw new Failure(
      isNumber
        ? `error: Service ${name} does not have a service port ${wanted}`
        : `error: Service '${name}' does not have a named port '${wanted}'`,
    );
  const { port, targetPort = 0 } = found;
  if (spec?.clusterIP === 'None' || targetPort === 0) return port;
  return typeof targetPort === 'number' ? targetPort : namedPort(pod, targetPort);
}

function pairOf(text: string, pod: Pod, service: Service | undefined): PortPair {
  const [local, wanted] = splitPair(text);
  const isNumber = /^\d+$/.test(wanted);
  const remote =
    service !== undefined
      ? behindService(service, pod, wanted)
      : isNumber
        ? numberOf(wanted, 'remote')
        : namedPort(pod, wanted);
  if (remote === 0) throw new Failure('error: remote port must be > 0');
  const servicePort = service?.spec?.ports?.find(({ name }) => name === wanted)?.port;
  // Without an explicit local port, a named port uses its number locally too.
  if (!text.includes(':') && !isNumber) return { local: servicePort ?? remote, remote };
  return { local: numberOf(local === '' ? '0' : local, 'local'), remote };
}

async function run(call: Call): Promise<undefined> {
  const { flags, terminal, command, signal } = call;
  const { forwardPorts } = terminal;
  const [word, ...ports] = flags.args;
  if (word === undefined || ports.length === 0)
    throw usageFailure(command, 'TYPE/NAME and list of ports are required for port-forward');
  if (forwardPorts === undefined)
    throw new Failure('error: port-forward is not supported in this terminal: expose the pod with a NodePort Service');
  const owner = await podOwner(call, word);
  const [pod] = await podsForObject(call, owner);
  if (pod === undefined) throw new Failure('error: expected a resource');
  const service = owner.kind.kind === 'Service' ? asTyped<Service>(owner.object) : undefined;
  const pairs = ports.map((text) => pairOf(text, pod, service));
  const { phase } = pod.status;
  if (phase !== 'Running')
    throw new Failure(`error: unable to forward port because pod is not running. Current status=${phase ?? ''}`);
  const { name = '', namespace = '' } = pod.metadata;
  await forwardPorts(
    { namespace, name },
    pairs,
    {
      opened: ({ local, remote }, ...hosts) => {
        for (const host of hosts.length === 0 ? ['127.0.0.1', '[::1]'] : hosts)
          terminal.out(`Forwarding from ${host}:${local} -> ${remote}\n`);
      },
      unopened: ({ local }, why) => terminal.err(`Unable to listen on port ${local}: ${why}\n`),
      used: ({ local }) => terminal.out(`Handling connection for ${local}\n`),
      failed: ({ local, remote }, why) =>
        terminal.err(
          `an error occurred forwarding ${local} -> ${remote}: error forwarding port ${remote} to pod: ${why}\n`,
        ),
    },
    signal,
    ...(flags.has('address') ? [flags.all('address')] : []),
  );
  return undefined;
}

export const portForward: Command = {
  summary: 'Forward one or more local ports to a pod',
  names: 'pods',
  usage: 'TYPE/NAME [options] [LOCAL_PORT:]REMOTE_PORT [...[LOCAL_PORT_N:]REMOTE_PORT_N]',
  writes: true,
  flags: { address: list(), 'pod-running-timeout': duration() },
  run,
};
