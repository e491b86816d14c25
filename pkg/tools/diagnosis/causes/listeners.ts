import { isSidecar } from '../../../api/pod.ts';
import type { Container, Pod } from '../../../generated/types/core-v1.ts';
import { lookup } from '../model/lookup.ts';
import type { Related } from '../model/related.ts';
import { commandLine, mentionsPort } from '../rules/containers.ts';
import { codeOf, mountedFiles, mountsOf, referenceName, sourcesOf, type ContainerSpec } from './mounts.ts';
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
  /(?:\b(?:httpd|nc)\b[^;&|]{0,40} -\w*p +|\s--?(?:port|listen|bind)[= ]|http\.server +|(?:\bphp\b.{0,40} -S|\bgunicorn\b.{0,80} -b|runserver) +)([\w.]*:)?(\d{2,5})\b(?!\.\d)/g;

/** Matches the calls with which scripts listen. */
const listenCall =
  /\.listen\((?<port>\d{2,5})(?:, ?["'](?<address>[\w.]+))?|(?:Server|bind)\(\(["'](?<host>[\w.]*)["'], ?(?<number>\d{2,5})\)|TCP4?-LISTEN:(?<socat>\d{2,5})/g;

const callsIn = (code: string, origin: string): readonly Listener[] =>
  [...code.matchAll(listenCall)].map(({ groups: { port, address, host, number, socat } = {} }) => ({
    port: Number(port ?? number ?? socat),
    address: address ?? (host || undefined),
    origin,
  }));

const koreanOrigins: Readonly<Record<string, string>> = {
  'its command': '명령',
  'its image': '이미지',
  'its log': '로그',
  'its configuration': '설정',
  'another container': '다른 컨테이너',
};

/** Translates where a port is set. The kind and name of an object stay as they are. */
export const koreanOrigin = ({ origin }: Pick<Listener, 'origin'> = { origin: '' }): string =>
  koreanOrigins[origin] ?? origin.replace(/^its variable /, '환경 변수 ');

/** Matches the directive of nginx and Apache. */
const listenDirective = /(?:^|[{;])[ \t]*listen[ \t]+([\w.*]+:|\[[\w:]+\]:)?(\d{2,5})\b/gim;

export const servingContainers = ({ spec }: Pod): readonly Container[] => [
  ...(spec?.containers ?? []),
  ...(spec?.initContainers ?? []).filter(isSidecar),
];

export const isLoopback = (address: string | undefined): boolean =>
  /^(127\.[\d.]+|localhost|\[?::1\]?)$/.test(address ?? '');

export const officialImage = ({ image = '' }: Container): string | undefined =>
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
  // The port of a client is not one on which it listens.
  if (/\b(psql|pg_\w+|mysql(admin|dump)?|mongo(sh|dump)?|redis-cli)\b[^;&|]{0,200} --port/.test(command)) return [];
  if (command !== '') {
    const bound = /\s--(?:bind|host)[= ]([\w.]+)(?:\s|$)/.exec(command)?.[1];
    const options = [...command.matchAll(listenOption)].map(([, address, port]) => ({
      port: Number(port),
      address: address?.slice(0, -1) ?? bound,
      origin: 'its command',
    }));
    return [...options, ...callsIn(codeOf(container, related), 'its command')];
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

/** Matches a setting of a command or configuration file that restricts a server to the loopback address. */
const loopbackSetting =
  /(?:^[ \t]*|\s--?|-c )(?:bind(?:[-_]?(?:ip|address))?|listen_addresses|network\.host)[ =:]+["']?(127\.0\.0\.1|localhost)(?: +-?::1)?["']?(?=\s*$| +-)/im;

/** Returns a container's ports for the explanation of a failure, which justifies reading its log. */
export function observedListeners(container: ContainerSpec, related: Related): readonly Listener[] {
  const { spec } = container;
  const { variables } = environmentOf(container, related, 'ConfigMap');
  const variable = variables.findLast(
    ({ name, text = '' }) => /^((SERVER|APP|HTTP|LISTEN)_)?PORT$/.test(name) && /^\d+$/.test(text),
  );
  const configured = variable && [
    { port: Number(variable.text), address: undefined, origin: `its variable \`${variable.name}\`` },
  ];
  const found =
    [announcedListeners(container, related), listenersOf(container, related)].find(({ length }) => length > 0) ??
    configured ??
    [];
  const settings = [commandLine(spec), ...mountedFiles(container, related, 'ConfigMap').map(({ text = '' }) => text)];
  const bound = settings.map((text) => loopbackSetting.exec(text.slice(0, 100_000))?.[1]).find(Boolean);
  return bound === undefined || found.length !== 1
    ? found
    : found.map((one) => ({ ...one, address: one.address ?? bound, origin: 'its configuration' }));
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
