import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { fnv1a32 } from '../../api/hash.ts';
import { podNamespace } from '../../kubelet/contracts/labels.ts';
import { hostsFile, podHostname } from '../../kubelet/pod/dns.ts';
import { expand } from '../../kubelet/pod/expand.ts';
import { containerAmounts } from '../../kubelet/pod/resources.ts';
import { containerVariables } from '../../kubelet/runtime/container-variables.ts';
import { fullPath, type Mount, mountedFiles, type Volume } from './files.ts';
import { findImage, versionOf } from './images/find-image.ts';
import { programsOf } from './images/image-commands.ts';
import type { KnownImage } from './images/known-images.ts';
import { normalizeImage } from '../../cri/client/image-name.ts';
import type { NodeParts } from './node-context.ts';
import type { ContainerConfig } from './simulated-container.ts';
import { openPipe } from './shell/pipe.ts';
import { findProgram, type Program, untilTold } from './process.ts';

const domain = 'cluster.local';
const mi = 2 ** 20;
/** What a program takes of which nothing is known. */
const unknownMemoryMi = 8;

/** Stands for the digest of an image: the same for the same name. */
export function imageId(full: string): string {
  return Array.from({ length: 8 }, (_, part) => fnv1a32(`${full}/${part}`).toString(16).padStart(8, '0')).join('');
}

/** Returns what a status has as `imageID`. */
export const imageRef = (full: string): string =>
  `${full.replace(/(?::[^/:@]*)?(?:@.*)?$/, '')}@sha256:${imageId(full)}`;

/** The words of the container's first process: the manifest's, and the image's where that has none. */
export function commandOf(
  container: Container,
  known: KnownImage | undefined,
  env: ReadonlyMap<string, string>,
): readonly string[] {
  const [command = [], args = []] = [container.command, container.args];
  const words =
    command.length > 0
      ? [...command, ...args]
      : [...(known?.entrypoint ?? []), ...(args.length > 0 ? args : (known?.command ?? []))];
  return words.map((word) => expand(word, env));
}

/** A program that nobody here knows: it runs until it is told to end, and answers at the ports that the manifest names. */
const unknownProgram =
  (container: Container): Program =>
  (process) => {
    const probes = [container.readinessProbe, container.livenessProbe, container.startupProbe];
    const asked = probes.flatMap((probe) => probe?.httpGet?.port ?? probe?.tcpSocket?.port ?? probe?.grpc?.port ?? []);
    const named = (container.ports ?? []).map(({ containerPort }) => containerPort);
    const ports = named.length > 0 ? named : asked.map(Number).filter((port) => port > 0);
    const body = `${container.image ?? ''} at ${process.around.hostname}\n`;
    for (const port of new Set(ports)) process.around.listen(port, () => ({ status: 200, type: 'text/plain', body }));
    return untilTold(process);
  };

export interface PreparedProgram extends ContainerConfig {
  /** Whether there is such a program. */
  readonly isFound: boolean;
}

/**
 * Makes a container's surroundings: its variables, files and limits. Rejects with KubeletError if something is missing that
 * the manifest refers to.
 */
export async function prepareProgram(
  pod: Pod,
  container: Container,
  volumes: ReadonlyMap<string, Volume>,
  { ip, parts }: { readonly ip: string; readonly parts: NodeParts },
): Promise<PreparedProgram> {
  const image = container.image ?? '';
  const known = findImage(image);
  const { hostname, domain: own, kernelName } = podHostname(pod, domain);
  const readFile = (name: string, path: string): Promise<string | undefined> =>
    Promise.resolve(volumes.get(name)?.get(path));
  const given = await containerVariables(pod, container, parts.objects, parts.facts([ip]), readFile);
  const env = new Map([
    ['PATH', '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'],
    ['HOSTNAME', kernelName],
    ...given,
    ['HOME', '/root'],
  ]);
  const hosts = hostsFile(pod, { ips: [ip], hostname, domain: own, nodeHosts: '127.0.0.1\tlocalhost\n' });
  const files = mountedFiles([
    rootOf(known, { hosts, hostname: kernelName }, container),
    ...mountsOf(container, volumes, env),
  ]);
  const words = commandOf(container, known, env);
  const programs = programsOf(known, normalizeImage(image) ?? image);
  const program = findProgram(words[0] ?? '', { programs });
  const limit = containerAmounts(container.resources, pod.spec.resources).memoryLimitBytes;
  return {
    files,
    hostname: kernelName,
    ip,
    version: versionOf(image),
    env,
    network: parts.network({ ip, namespace: podNamespace(pod) }),
    programs,
    command: words,
    folder: fullPath('/', container.workingDir ?? '/'),
    program: program ?? unknownProgram(container),
    isFound: program !== undefined || known === undefined,
    input: container.stdin === true ? openPipe() : undefined,
    isTerminal: container.tty === true,
    memoryBytesMax: limit > 0 ? limit : undefined,
    memoryBytes: (container.command === undefined ? (known?.memoryMi ?? unknownMemoryMi) : 1) * mi,
  };
}

/** The files of an image, anew for each container. */
function rootOf(
  known: KnownImage | undefined,
  { hosts, hostname }: { readonly hosts: string; readonly hostname: string },
  { securityContext }: Container,
): Mount {
  const folders = ['bin', 'dev', 'etc', 'home', 'proc', 'root', 'tmp', 'usr', 'var'].map(
    (name) => [`${name}/`, ''] as const,
  );
  const volume: Volume = new Map([
    ...folders,
    ...Object.entries(known?.files ?? {}),
    ['etc/hosts', hosts],
    ['etc/hostname', `${hostname}\n`],
  ]);
  return { path: '/', volume, subPath: '', isReadOnly: securityContext?.readOnlyRootFilesystem === true };
}

function mountsOf(
  { volumeMounts = [], terminationMessagePath = '/dev/termination-log' }: Container,
  volumes: ReadonlyMap<string, Volume>,
  env: ReadonlyMap<string, string>,
): readonly Mount[] {
  const own = volumeMounts.map(
    ({ name, mountPath, subPath, subPathExpr, readOnly }): Mount => ({
      path: fullPath('/', mountPath),
      volume: volumes.get(name) ?? new Map<string, string>(),
      subPath: fullPath('/', subPath ?? expand(subPathExpr ?? '', env)).slice(1),
      isReadOnly: readOnly === true,
    }),
  );
  // It can be written to even if nothing else can.
  const message: Mount = {
    path: terminationMessagePath,
    volume: new Map([['message', '']]),
    subPath: 'message',
    isReadOnly: false,
  };
  return [...own, message];
}
