import { isSidecar } from '../../api/pod.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { lookup } from '../model/lookup.ts';
import type { Related } from '../model/related.ts';
import { commandLine, mentionsPort } from '../rules/containers.ts';
import { mountedFiles, mountsOf, referenceName, sourcesOf, type ContainerSpec } from './mounts.ts';
import { environmentOf } from './variables.ts';

/** A port on which a container seems to listen. */
export interface Listener {
  readonly port: number;
  readonly address: string | undefined;
  /** Where the port is set, such as "its command". */
  readonly origin: string;
}

/** The ports of common Docker Official Images in their default configuration. */
const defaultPorts: Readonly<Record<string, number>> = {
  nginx: 80,
  httpd: 80,
  redis: 6379,
  postgres: 5432,
  mysql: 3306,
  mariadb: 3306,
  mongo: 27_017,
  memcached: 11_211,
  tomcat: 8080,
};

/** Matches a listen port in a command line, with its optional address. */
const listenOption =
  /(?:\b(?:httpd|nc)\b[^;&|]{0,40} -\w*p +|\s--?(?:port|listen|bind)[= ]|http\.server +)([\w.]*:)?(\d{2,5})\b/g;

/** Matches the directive of nginx and Apache. */
const listenDirective = /(?:^|[{;])[ \t]*listen[ \t]+([\w.*]+:|\[[\w:]+\]:)?(\d{2,5})\b/gim;

export const servingContainers = ({ spec }: Pod): readonly Container[] => [
  ...(spec?.containers ?? []),
  ...(spec?.initContainers ?? []).filter(isSidecar),
];

export const isLoopback = (address: string | undefined): boolean =>
  /^(127\.[\d.]+|localhost|\[?::1\]?)$/.test(address ?? '');

const officialImage = ({ image = '' }: Container): string | undefined =>
  /^(?:docker\.io\/)?(?:library\/)?([a-z]+)(?:[:@]|$)/.exec(image)?.[1];

function configuredListeners(container: ContainerSpec, related: Related): readonly Listener[] {
  const files = mountedFiles(container, related, 'ConfigMap').filter(({ location }) =>
    /^\/etc\/nginx\/(nginx|conf\.d\/[^/]+)\.conf$/.test(location),
  );
  const replacesDefault =
    mountsOf(container).some(({ root }) => /^\/etc\/nginx(\/conf\.d(\/default\.conf)?)?$/.test(root)) ||
    files.some(({ location, text = '' }) => location.endsWith('/nginx.conf') && !/include.*\.conf/.test(text));
  // A server without the directive listens on port 80.
  const count = (text: string, pattern: RegExp): number => text.match(pattern)?.length ?? 0;
  const isExplicit = files.every(({ text = '' }) => count(text, /\bserver\s*\{/g) <= count(text, listenDirective));
  if (!replacesDefault || !isExplicit) return [];
  return files.flatMap(({ text = '', source }) =>
    [...text.matchAll(listenDirective)].map(([, address, port]) => ({
      port: Number(port),
      address: address?.slice(0, -1),
      origin: referenceName(source),
    })),
  );
}

/** Infers a container's ports from its command, its configuration or its image. The list is empty if they are unknown. */
export function listenersOf(container: ContainerSpec, related: Related): readonly Listener[] {
  const { env = [], envFrom = [], volumeMounts = [], lifecycle } = container.spec;
  const command = commandLine(container.spec);
  if (command !== '') {
    const bound = /\s--(?:bind|host)[= ]([\w.]+)(?:\s|$)/.exec(command)?.[1];
    return [...command.matchAll(listenOption)].map(([, address, port]) => ({
      port: Number(port),
      address: address?.slice(0, -1) ?? bound,
      origin: 'its command',
    }));
  }
  const image = officialImage(container.spec);
  if (volumeMounts.some(({ mountPath }) => /^\/etc\b|conf|entrypoint/.test(mountPath)))
    return image === 'nginx' ? configuredListeners(container, related) : [];
  const port = lookup(defaultPorts, image);
  const isConfigured = envFrom.length > 0 || env.some(({ name }) => name.includes('PORT')) || lifecycle?.postStart;
  return port === undefined || isConfigured ? [] : [{ port, address: undefined, origin: 'its image' }];
}

/** Returns the ports that a container's log announces. */
export const announcedListeners = ({ spec, pod }: ContainerSpec, related: Related): readonly Listener[] =>
  related.announcements(pod.pod, spec.name).map((one) => ({ ...one, origin: 'its log' }));

/** Returns a container's ports for the explanation of a failure, which justifies reading its log. */
export function observedListeners(container: ContainerSpec, related: Related): readonly Listener[] {
  const announced = announcedListeners(container, related);
  return announced.length > 0 ? announced : listenersOf(container, related);
}

/** Reports whether a port appears in a container's command, variables or ConfigMaps, or in ones that are unknown. */
export function mayUsePort(container: ContainerSpec, port: number, related: Related): boolean {
  if (mentionsPort(container.spec, port)) return true;
  const { namespace = '' } = container.pod.pod.metadata;
  const sources = mountsOf(container).flatMap(({ volume }) =>
    volume.name.startsWith('kube-api-access') ? [] : sourcesOf(volume),
  );
  const texts = [
    ...mountedFiles(container, related, 'ConfigMap'),
    ...environmentOf(container, related, 'ConfigMap').variables,
  ];
  return (
    sources.some((source) => source.kind === 'ConfigMap' && related.data(namespace, source) === undefined) ||
    texts.some(({ text = '' }) => new RegExp(`(?<!\\d)${port}(?!\\d)`).test(text))
  );
}
