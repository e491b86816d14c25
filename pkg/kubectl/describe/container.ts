import { isAtLeast } from '../../base/kubernetes-version.ts';
import type {
  Container,
  ContainerPort,
  ContainerState,
  ContainerStatus,
  EnvFromSource,
  Probe,
  ResourceRequirements,
} from '../../generated/types/core-v1.ts';
import { dateText } from './dates.ts';
import { type EnvironmentReader, environmentLines } from './environment.ts';
import type { Lines } from './lines.ts';

function stateLines(lines: Lines, title: string, { running, waiting, terminated }: ContainerState): void {
  const word = running ? 'Running' : terminated && !waiting ? 'Terminated' : 'Waiting';
  lines.add(2, title, word);
  if (running) lines.add(3, 'Started:', dateText(running.startedAt));
  else if (waiting) lines.addIfSet(3, 'Reason:', waiting.reason);
  else if (terminated) {
    lines.addIfSet(3, 'Reason:', terminated.reason);
    lines.addIfSet(3, 'Message:', terminated.message);
    lines.add(3, 'Exit Code:', terminated.exitCode);
    if ((terminated.signal ?? 0) > 0) lines.add(3, 'Signal:', terminated.signal);
    lines.add(3, 'Started:', dateText(terminated.startedAt));
    lines.add(3, 'Finished:', dateText(terminated.finishedAt));
  }
}

function portLine(
  lines: Lines,
  title: string,
  ports: readonly ContainerPort[],
  field: 'containerPort' | 'hostPort',
): void {
  const texts = ports.map(({ name = '', protocol = 'TCP', ...port }) => {
    const text = `${port[field] ?? 0}/${protocol}`;
    return name === '' ? text : `${text} (${name})`;
  });
  lines.add(2, texts.length > 1 ? `${title}s:` : `${title}:`, texts.length === 0 ? '<none>' : texts.join(', '));
}

export function resourceLines(lines: Lines, level: number, resources: ResourceRequirements | undefined): void {
  for (const [title, amounts = {}] of [
    ['Limits:', resources?.limits] as const,
    ['Requests:', resources?.requests] as const,
  ]) {
    const names = Object.keys(amounts).sort();
    if (names.length > 0) lines.add(level, title);
    for (const name of names) lines.add(level + 1, `${name}:`, amounts[name]);
  }
}

function probeTarget({ exec, httpGet, tcpSocket, grpc }: Probe): string {
  if (exec) return `exec [${(exec.command ?? []).join(' ')}]`;
  if (httpGet) {
    const { scheme = 'HTTP', host = '', port, path = '' } = httpGet;
    const escaped = encodeURI(path).replaceAll('?', '%3F').replaceAll('#', '%23');
    const address = `${host.includes(':') ? `[${host}]` : host}:${port}`.replace(
      /[^\w!$&'()*+,;=:[\]<>".~-]+/g,
      encodeURIComponent,
    );
    return `http-get ${scheme.toLowerCase()}://${address}${escaped === '' || escaped.startsWith('/') ? escaped : `/${escaped}`}`;
  }
  if (tcpSocket) return `tcp-socket ${tcpSocket.host ?? ''}:${tcpSocket.port}`;
  return grpc ? `grpc <pod>:${grpc.port} ${grpc.service ?? ''}` : 'unknown';
}

function probeLine(lines: Lines, title: string, probe: Probe | undefined): void {
  if (!probe) return;
  const {
    initialDelaySeconds = 0,
    timeoutSeconds = 0,
    periodSeconds = 0,
    successThreshold = 0,
    failureThreshold = 0,
  } = probe;
  const thresholds = isAtLeast(lines.version, '1.37')
    ? `successThreshold=${successThreshold} failureThreshold=${failureThreshold}`
    : `#success=${successThreshold} #failure=${failureThreshold}`;
  lines.add(
    2,
    title,
    `${probeTarget(probe)} delay=${initialDelaySeconds}s timeout=${timeoutSeconds}s period=${periodSeconds}s ${thresholds}`,
  );
}

function sourceLine(lines: Lines, { configMapRef, secretRef, prefix = '' }: EnvFromSource): void {
  const from = configMapRef ? 'ConfigMap' : secretRef ? 'Secret' : '';
  const { name, optional = false } = configMapRef ?? secretRef ?? {};
  lines.add(3, name, prefix === '' ? from : `${from} with prefix '${prefix}'`, `Optional: ${optional}`);
}

function mountLines(lines: Lines, { volumeMounts = [], volumeDevices = [] }: Container): void {
  if (volumeMounts.length === 0) lines.add(2, 'Mounts:', '<none>');
  else lines.add(2, 'Mounts:');
  for (const mount of [...volumeMounts].sort((a, b) => (a.mountPath < b.mountPath ? -1 : 1))) {
    const { mountPath, name, readOnly = false, subPath = '' } = mount;
    const flags = [readOnly ? 'ro' : 'rw', ...(subPath === '' ? [] : [`path=${JSON.stringify(subPath)}`])];
    lines.add(3, `${mountPath} from ${name} (${flags.join(',')})`);
  }
  if (volumeDevices.length === 0) return;
  if (volumeMounts.length === 0) lines.add(2, 'Devices:', '<none>');
  else lines.add(2, 'Devices:');
  for (const { devicePath, name } of [...volumeDevices].sort((a, b) => (a.devicePath < b.devicePath ? -1 : 1)))
    lines.add(3, `${devicePath} from ${name}`);
}

function wordLines(lines: Lines, title: string, words: readonly string[] = []): void {
  if (words.length > 0) lines.add(2, title);
  for (const word of words) for (const line of word.split('\n')) lines.add(3, line);
}

export interface ContainerOptions {
  readonly statuses?: readonly ContainerStatus[] | undefined;
  /** Resolves a downward API field. Unset for pod templates. */
  readonly readField?: EnvironmentReader;
  /** In a pod template, names are indented by one more space. */
  readonly inTemplate?: boolean;
}

export function containerLines(
  lines: Lines,
  title: string,
  containers: readonly Container[],
  { statuses = [], readField, inTemplate = false }: ContainerOptions = {},
): void {
  lines.add(inTemplate ? 1 : 0, containers.length === 0 ? `${title}: <none>` : `${title}:`);
  for (const container of containers) {
    const status = statuses.findLast(({ name }) => name === container.name);
    lines.add(1, `${inTemplate ? ' ' : ''}${container.name}:`);
    if (status) lines.add(2, 'Container ID:', status.containerID);
    lines.add(2, 'Image:', container.image);
    if (status) lines.add(2, 'Image ID:', status.imageID);
    portLine(lines, 'Port', container.ports ?? [], 'containerPort');
    portLine(lines, 'Host Port', container.ports ?? [], 'hostPort');
    const seccomp = container.securityContext?.seccompProfile;
    if (seccomp) lines.add(2, 'SeccompProfile:', seccomp.type);
    if (seccomp?.type === 'Localhost') lines.add(3, 'LocalhostProfile:', seccomp.localhostProfile);
    wordLines(lines, 'Command:', container.command);
    wordLines(lines, 'Args:', container.args);
    if (status) {
      stateLines(lines, 'State:', status.state ?? {});
      if (status.lastState?.terminated) stateLines(lines, 'Last State:', status.lastState);
      lines.add(2, 'Ready:', status.ready ? 'True' : 'False');
      lines.add(2, 'Restart Count:', status.restartCount);
    }
    resourceLines(lines, 2, container.resources);
    probeLine(lines, 'Liveness:', container.livenessProbe);
    probeLine(lines, 'Readiness:', container.readinessProbe);
    probeLine(lines, 'Startup:', container.startupProbe);
    const sources = container.envFrom ?? [];
    if (sources.length > 0) lines.add(2, 'Environment Variables from:');
    for (const source of sources) sourceLine(lines, source);
    environmentLines(lines, container, readField);
    mountLines(lines, container);
  }
}
