/** Parses the values that flags, config files and the library share. Errors name the value; callers add its source. */
import { existsSync, statSync } from 'node:fs';
import { isIP } from 'node:net';
import { homedir } from 'node:os';
import path from 'node:path';
import { advice, type Advice } from '../../../base/advice.ts';
import { OptionError } from '../../../base/option-error.ts';
import type { HostMount, RegistryMirror } from '../config/cluster-settings.ts';
import { componentNames, type ComponentArg, type ComponentName } from '../config/component-settings.ts';
import type { PortMapping } from '../config/port-mappings.ts';
import { nodeOfKindHostname } from '../contracts/topology.ts';

/** Runs `parse`, and prefixes its error with the flag or field name. */
export function withSource<T>(source: Advice, parse: () => T): T {
  try {
    return parse();
  } catch (cause) {
    if (!(cause instanceof OptionError)) throw cause;
    throw new OptionError(advice`${source}: ${cause.advice}`, { cause });
  }
}

export function choiceOf<T extends string>(value: string, choices: readonly T[]): T {
  const found = choices.find((choice) => choice === value);
  if (found === undefined) throw new OptionError(`must be one of ${choices.join(', ')}, not "${value}"`);
  return found;
}

/** Resolves a path and expands "~", which shells do not expand in `--mount=~/src:/src` or in a config file. */
export function hostPathOf(text: string, directory: string): string {
  return path.resolve(directory, text.replace(/^~(?=$|[/\\])/, homedir()));
}

export function nodePathOf(text: string): string {
  const target = path.posix.normalize(text).replace(/\/$/, '');
  if (target.startsWith('/')) return target;
  throw new OptionError(`the path on the nodes must be absolute and other than /, not "${text}"`);
}

export function hostMount({ hostPath, nodePath, readOnly }: HostMount, directory: string): HostMount {
  const absolute = hostPathOf(hostPath, directory);
  if (hostPath === '' || !existsSync(absolute)) throw new OptionError(`"${absolute}" does not exist on this host`);
  const isFile = statSync(absolute).isFile();
  return { hostPath: absolute, nodePath: nodePathOf(nodePath), readOnly, ...(isFile && { isFile }) };
}

/** Parses HOST[:NODE][:ro|rw]. NODE defaults to the host path. */
export function parseMount(text: string, directory: string): HostMount {
  const [, host, node, mode] = /^((?:[A-Za-z]:\\)?[^:]+)(?::(?!r[ow]$)([^:]+))?(?::(r[ow]))?$/.exec(text) ?? [];
  if (host === undefined) throw new OptionError(`"${text}" is not HOST:NODE or HOST:NODE:ro`);
  return hostMount(
    { hostPath: host, nodePath: node ?? hostPathOf(host, directory), readOnly: mode === 'ro' },
    directory,
  );
}

type PortFields = Pick<PortMapping, 'containerPort' | 'hostPort'> & {
  readonly [Field in 'listenAddress' | 'node' | 'protocol']?: string | undefined;
};

/** Validates a mapping. Unlike kind's, it listens on the loopback interface by default. */
export function portMapping(fields: PortFields): PortMapping {
  const { hostPort, containerPort, listenAddress = '127.0.0.1', node = 'm-k8s', protocol = 'TCP' } = fields;
  const wrong = [hostPort || 1, containerPort].find((port) => !Number.isInteger(port) || port < 1 || port > 65535);
  if (wrong !== undefined) throw new OptionError(`a port must be 1 to 65535, not ${wrong}`);
  if (isIP(listenAddress) === 0) throw new OptionError(`"${listenAddress}" is not an IP address`);
  const known = withSource('the protocol', () => choiceOf(protocol.toUpperCase(), ['TCP', 'UDP'] as const));
  return { listenAddress, hostPort, node, containerPort, protocol: known };
}

/** Parses [ADDRESS:]HOST_PORT:NODE_PORT[/PROTOCOL][@NODE]. An IPv6 address is in brackets. */
export function parsePort(text: string): PortMapping {
  const [, ipv6, ipv4, host, inside, protocol, node] =
    /^(?:\[(.+)\]:|([^:]+):)?(\d+):(\d+)(?:\/(\w+))?(?:@(.+))?$/.exec(text) ?? [];
  if (host === undefined) throw new OptionError(`"${text}" is not [ADDRESS:]HOST:NODE[/udp][@NAME], such as 8080:80`);
  const isService = node?.includes('/') === true;
  if (isService && !/^[a-z\d-]+\/[a-z\d-]+$/.test(node)) throw new OptionError(`"${node}" is not NAMESPACE/SERVICE`);
  return portMapping({
    listenAddress: ipv6 ?? ipv4,
    hostPort: Number(host),
    containerPort: Number(inside),
    protocol,
    node: isService ? node : node && nodeOfKindHostname(node),
  });
}

export function registryMirror(registry: string, url: string): RegistryMirror {
  registryName(registry);
  if (!URL.canParse(url) || !/^https?:\/\//.test(url))
    throw new OptionError(`the mirror of ${registry} must be an http:// or https:// URL`);
  return { registry, url };
}

export const clusterNamePattern = /^[a-z0-9]([a-z0-9.-]{0,48}[a-z0-9])?$/;

/** Returns a registry's name as full image names spell it. */
export function registryName(text: string): string {
  if (!/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?(:\d+)?$/i.test(text))
    throw new OptionError(`"${text}" is not the name of a registry, such as docker.io`);
  return text.replace(/^(index|registry-1)\.docker\.io$/, 'docker.io');
}

/** The cluster may be created later. */
export function linkedClusterName(text: string): string {
  if (!clusterNamePattern.test(text)) throw new OptionError(`"${text}" is not the name of a cluster`);
  return text;
}

/** Parses REGISTRY=URL. */
export function parseMirror(text: string): RegistryMirror {
  const [, registry, url] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (registry === undefined || url === undefined)
    throw new OptionError(`"${text}" is not REGISTRY=URL, such as docker.io=https://mirror.example.com`);
  return registryMirror(registry, url);
}

/** Resolves the path. `hostCaBundle` checks the content before the cluster starts. */
export function caFile(name: string, directory: string): string {
  const file = hostPathOf(name, directory);
  if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) throw new OptionError(`${file} is not a file`);
  return file;
}

/** `flag` is --NAME=VALUE. The dashes are optional, and so is the value of a boolean flag. */
export function componentArg(component: string, flag: string): ComponentArg {
  const short = componentNames.find((name) => name === `kube-${component}`);
  const known: ComponentName = short ?? withSource('the component', () => choiceOf(component, componentNames));
  const [, name, value = 'true'] = /^-{0,2}([a-z][a-z0-9_-]*)(?:=(.*))?$/is.exec(flag) ?? [];
  if (name === undefined) throw new OptionError(`"${flag}" is not a flag such as --v=4`);
  return { component: known, name, value };
}

/** Parses COMPONENT:--NAME=VALUE. */
export function parseComponentArg(text: string): ComponentArg {
  const [, component, flag] = /^([a-z-]+):(.+)$/s.exec(text) ?? [];
  if (component === undefined || flag === undefined)
    throw new OptionError(`"${text}" is not COMPONENT:FLAG, such as kube-apiserver:--event-ttl=10m`);
  return componentArg(component, flag);
}

/** Parses pairs of the form NAME=true or NAME=false. */
export function parseFeatureGates(pairs: readonly string[]): Readonly<Record<string, boolean>> {
  return Object.fromEntries(
    pairs.map((pair) => {
      const [, name, value] = /^\s*(\w+)\s*=\s*(true|false)\s*$/.exec(pair) ?? [];
      if (name === undefined) throw new OptionError(`"${pair}" is not NAME=true or NAME=false`);
      return [name, value === 'true'];
    }),
  );
}
