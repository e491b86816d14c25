import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { fnv1a32 } from '../../api/hash.ts';
import { podNamespace } from '../../kubelet/contracts/labels.ts';
import { hostsFile, podHostname } from '../../kubelet/pod/dns.ts';
import { expand } from '../../kubelet/pod/expand.ts';
import { containerAmounts } from '../../kubelet/pod/resources.ts';
import { containerVariables } from '../../kubelet/runtime/container-variables.ts';
import { resolvePath, type Mount, mountedFiles, type Volume } from './files.ts';
import { nameServer } from './cluster-network.ts';
import { findImage, versionOf } from './images/find-image.ts';
import { commandsOf } from './images/image-commands.ts';
import type { KnownImage } from './images/known-images.ts';
import { normalizeImage } from '../../cri/client/image-name.ts';
import type { NodeContext } from './node-context.ts';
import type { ContainerSetup } from './simulated-container.ts';
import { openPipe } from './shell/pipe.ts';
import { findExecutable, type Executable, runUntilSignaled } from './process.ts';

const domain = 'cluster.local';
const mi = 2 ** 20;
/** The memory usage of an unknown image. */
const unknownMemoryMi = 8;

/** Derives a stable fake digest from an image name. */
export function imageId(full: string): string {
  return Array.from({ length: 8 }, (_, part) => fnv1a32(`${full}/${part}`).toString(16).padStart(8, '0')).join('');
}

/** Returns the `imageID` for a container status. */
export const imageRef = (full: string): string =>
  `${full.replace(/(?::[^/:@]*)?(?:@.*)?$/, '')}@sha256:${imageId(full)}`;

/** Returns the argv of PID 1: the container's `command` and `args`, defaulting to the image's. */
export function commandOf(
  container: Container,
  known: KnownImage | undefined,
  env: ReadonlyMap<string, string>,
): readonly string[] {
  const [command = [], args = []] = [container.command, container.args];
  const argv =
    command.length > 0
      ? [...command, ...args]
      : [...(known?.entrypoint ?? []), ...(args.length > 0 ? args : (known?.command ?? []))];
  return argv.map((word) => expand(word, env));
}

/** Runs in place of an unknown image's command. It serves the declared or probed ports until it is signaled. */
const placeholderServer =
  (container: Container): Executable =>
  (process) => {
    const probes = [container.readinessProbe, container.livenessProbe, container.startupProbe];
    const probed = probes.flatMap((probe) => probe?.httpGet?.port ?? probe?.tcpSocket?.port ?? probe?.grpc?.port ?? []);
    const named = (container.ports ?? []).map(({ containerPort }) => containerPort);
    const ports = named.length > 0 ? named : probed.map(Number).filter((port) => port > 0);
    const body = `${container.image ?? ''} at ${process.system.hostname}\n`;
    for (const port of new Set(ports)) process.system.listen(port, () => ({ status: 200, type: 'text/plain', body }));
    process.err(`The simulator does not know the image ${container.image ?? ''}, and runs a placeholder instead.\n`);
    return runUntilSignaled(process);
  };

export interface PreparedContainer extends ContainerSetup {
  /** Whether the image contains the command. */
  readonly isFound: boolean;
}

/**
 * Builds a container's environment, file system and limits. Rejects with KubeletError if a referenced ConfigMap or
 * Secret is missing.
 */
export async function prepareContainer(
  pod: Pod,
  container: Container,
  volumes: ReadonlyMap<string, Volume>,
  { ip, node }: { readonly ip: string; readonly node: NodeContext },
): Promise<PreparedContainer> {
  const image = container.image ?? '';
  const known = findImage(image);
  const { hostname, domain: own, kernelName } = podHostname(pod, domain);
  const readFile = (name: string, path: string): Promise<string | undefined> =>
    Promise.resolve(volumes.get(name)?.get(path));
  const given = await containerVariables(pod, container, node.objects, node.facts([ip]), {
    readFile,
    version: node.version,
  });
  const env = new Map([
    ['PATH', '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'],
    ['HOSTNAME', kernelName],
    ...given,
    ['HOME', '/root'],
  ]);
  const hosts = hostsFile(pod, { ips: [ip], hostname, domain: own, nodeHosts: '127.0.0.1\tlocalhost\n' });
  const files = mountedFiles([
    rootOf(known, { hosts, hostname: kernelName, namespace: podNamespace(pod) }, container),
    ...mountsOf(container, volumes, env),
  ]);
  const argv = commandOf(container, known, env);
  const [program = ''] = argv;
  // The playground downloads the Unix commands on first use, so a server's own program is found without them.
  const commands = lazyCommands(known, image);
  const imageProgram = findExecutable(program, { commands: () => known?.commands ?? {} });
  const executable = imageProgram ?? findExecutable(program, { commands });
  const limit = containerAmounts(container.resources, pod.spec.resources).memoryLimitBytes;
  return {
    files,
    hostname: kernelName,
    ip,
    uid: Number(container.securityContext?.runAsUser ?? pod.spec.securityContext?.runAsUser ?? 0),
    gid: Number(container.securityContext?.runAsGroup ?? pod.spec.securityContext?.runAsGroup ?? 0),
    version: versionOf(image),
    env,
    network: node.network({ ip, namespace: podNamespace(pod) }),
    commands,
    command: argv,
    cwd: resolvePath('/', container.workingDir ?? '/'),
    executable: executable ?? placeholderServer(container),
    isFound: executable !== undefined || known === undefined,
    input: container.stdin === true ? openPipe() : undefined,
    isTerminal: container.tty === true,
    memoryBytesMax: limit > 0 ? limit : undefined,
    memoryBytes: (container.command === undefined ? (known?.memoryMi ?? unknownMemoryMi) : 1) * mi,
  };
}

function lazyCommands(known: KnownImage | undefined, image: string): ContainerSetup['commands'] {
  let commands: Readonly<Record<string, Executable>> | undefined;
  return () => {
    commands ??= commandsOf(known, normalizeImage(image) ?? image);
    return commands;
  };
}

/** Creates a container's root file system from its image. */
function rootOf(
  known: KnownImage | undefined,
  { hosts, hostname, namespace }: Readonly<Record<'hosts' | 'hostname' | 'namespace', string>>,
  { securityContext }: Container,
): Mount {
  const directories = ['bin', 'dev', 'etc', 'home', 'proc', 'root', 'tmp', 'usr', 'var'].map(
    (name) => [`${name}/`, ''] as const,
  );
  const volume: Volume = new Map([
    ...directories,
    ...Object.entries(known?.files ?? {}),
    ['etc/passwd', 'root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/home:/bin/false\n'],
    [
      'etc/resolv.conf',
      `search ${namespace}.svc.${domain} svc.${domain} ${domain}\nnameserver ${nameServer}\noptions ndots:5\n`,
    ],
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
      path: resolvePath('/', mountPath),
      volume: volumes.get(name) ?? new Map<string, string>(),
      subPath: resolvePath('/', subPath ?? expand(subPathExpr ?? '', env)).slice(1),
      isReadOnly: readOnly === true,
    }),
  );
  // The termination log is writable even with a read-only root file system.
  const message: Mount = {
    path: terminationMessagePath,
    volume: new Map([['message', '']]),
    subPath: 'message',
    isReadOnly: false,
  };
  return [...own, message];
}
