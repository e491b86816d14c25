import type { Container, ServicePort } from '../../../generated/types/core-v1.ts';
import {
  announcedListeners,
  isLoopback,
  koreanOrigin,
  listenersOf,
  mayUsePort,
  servingContainers,
} from '../causes/listeners.ts';
import type { Text } from '../model/language.ts';
import type { ServiceView } from '../model/model.ts';
import { portOf } from '../model/network-policy.ts';
import type { Related } from '../model/related.ts';
import type { Workload } from '../model/workloads.ts';
import { describeCommand } from './commands.ts';
import { commandLine } from './containers.ts';
import { kubectlCommand } from './kubectl-command.ts';
import {
  codeList,
  joined,
  summary,
  text,
  timeOf,
  type Explanation,
  type PodOfWorkload,
  type Problem,
} from './problem.ts';

const isProbed = ({ readinessProbe, livenessProbe, startupProbe }: Container, port: number): boolean =>
  [readinessProbe, livenessProbe, startupProbe].some(
    (probe) => (probe?.httpGet ?? probe?.tcpSocket ?? probe?.grpc)?.port === port,
  );

interface Mismatch {
  readonly reasoning: Text;
  /** The ports that the Service could use instead. */
  readonly ports: readonly number[];
  /** False if it rests only on the declared ports, which are documentation. */
  readonly isConfirmed: boolean;
}

/** Compares a port that no container is known to listen on with those that they do listen on. */
function unusedPort(targetPort: number, pod: PodOfWorkload, related: Related): Mismatch | undefined {
  const containers = servingContainers(pod.pod).map((spec) => ({ spec, pod }));
  const inferred = containers.map((one) => listenersOf(one, related));
  if (inferred.flat().some(({ port }) => port === targetPort)) return undefined;
  if (containers.some((one) => isProbed(one.spec, targetPort))) return undefined;
  const declared = containers.flatMap(({ spec }) => spec.ports ?? []).map(({ containerPort }) => containerPort);
  const isKnown = inferred.every(({ length }) => length > 0);
  if (!isKnown && (declared.length === 0 || declared.includes(targetPort))) return undefined;
  if (containers.some((one) => mayUsePort(one, targetPort, related))) return undefined;
  const listeners = isKnown ? inferred.flat() : containers.flatMap((one) => announcedListeners(one, related));
  const ports = [...new Set(listeners.map(({ port }) => port))];
  if (ports.includes(targetPort)) return undefined;
  if (ports.length === 0)
    return {
      reasoning: text(
        `The containers declare only ${codeList(declared)}. Ignore this if the application also listens on \`${targetPort}\`.`,
        `컨테이너가 선언한 포트는 ${codeList(declared)}뿐입니다. 애플리케이션이 \`${targetPort}\` 포트에서도 수신한다면 무시하세요.`,
      ),
      ports: declared,
      isConfirmed: false,
    };
  // A flag sets one port of a program that declares several.
  if (listeners[0]?.origin === 'its command' && [targetPort, ...ports].every((one) => declared.includes(one)))
    return undefined;
  const startsOthers = containers.some(({ spec }) => /[^&>]&[^&>]/.test(commandLine(spec)));
  const remark =
    declared.includes(targetPort) &&
    text('`containerPort` does not change that.', '`containerPort`는 이를 바꾸지 않습니다.');
  return {
    reasoning: joined(
      text(
        `According to ${listeners[0]?.origin}, the pod listens on ${codeList(ports)}.`,
        `파드는 ${codeList(ports)} 포트에서 수신합니다(근거: ${koreanOrigin(listeners[0])}).`,
      ),
      remark,
    ),
    ports,
    isConfirmed: isKnown && !startsOthers,
  };
}

function mismatchOf(
  { port, targetPort = port, protocol = 'TCP' }: ServicePort,
  pod: PodOfWorkload,
  related: Related,
): Mismatch | undefined {
  const containers = servingContainers(pod.pod);
  const declared = containers.flatMap(({ ports = [] }) => ports);
  const usable = declared.filter((one) => (one.protocol ?? 'TCP') === protocol);
  const match = usable.find(({ name, containerPort }) => name === targetPort || containerPort === targetPort);
  if (match !== undefined) return protocol === 'TCP' ? unusedPort(match.containerPort, pod, related) : undefined;
  const list = codeList(
    declared.map(
      ({ name, containerPort, protocol: own = 'TCP' }) => `${name ? `${name}:` : ''}${containerPort}/${own}`,
    ),
  );
  const declares = text(`The containers declare ${list || 'no ports'}.`, `컨테이너가 선언한 포트: ${list || '없음'}.`);
  if (typeof targetPort === 'string')
    return { reasoning: declares, ports: usable.map(({ containerPort }) => containerPort), isConfirmed: true };
  const isTcpServer = (spec: Container): boolean =>
    listenersOf({ spec, pod }, related).some((one) => one.port === targetPort && one.origin === 'its image');
  if (protocol !== 'TCP' && containers.length > 0 && containers.every(isTcpServer))
    return {
      reasoning: text(
        `The Service uses ${protocol}, but judging by its image, the pod listens on TCP.`,
        `서비스는 ${protocol} 프로토콜을 쓰지만, 이미지로 보아 파드는 TCP로 수신합니다.`,
      ),
      ports: [],
      isConfirmed: true,
    };
  if (!declared.some(({ containerPort }) => containerPort === targetPort))
    return protocol === 'TCP' ? unusedPort(targetPort, pod, related) : undefined;
  return {
    reasoning: text(
      `The Service uses ${protocol}. ${declares.en}`,
      `서비스는 ${protocol} 프로토콜을 씁니다. ${declares.ko}`,
    ),
    ports: [],
    isConfirmed: false,
  };
}

const isManaged = ({ metadata }: ServiceView['service']): boolean =>
  metadata.ownerReferences !== undefined || metadata.labels?.['gateway.networking.k8s.io/gateway-name'] !== undefined;

const isDeclared = ({ pod }: PodOfWorkload, port: number | string): boolean =>
  servingContainers(pod).some(({ ports }) => ports?.some((one) => one.containerPort === port || one.name === port));

function wrongPort(
  { service }: ServiceView,
  servicePort: ServicePort,
  pod: PodOfWorkload,
  related: Related,
): Explanation | undefined {
  const mismatch = mismatchOf(servicePort, pod, related);
  if (mismatch === undefined) return undefined;
  const { name = '', namespace } = service.metadata;
  const { port, targetPort = port } = servicePort;
  const patch = JSON.stringify({ spec: { ports: [{ port, targetPort: mismatch.ports[0] }] } });
  const command =
    mismatch.ports.length === 1
      ? kubectlCommand({ verb: 'patch service', operands: [name], flags: { patch }, namespace })
      : undefined;
  // A controller that creates a Service knows its ports, and with several ports, the known one may belong to another.
  if (!mismatch.isConfirmed && isManaged(service)) return undefined;
  // Charts often declare a port for an optional feature, such as TLS, beside one that works.
  const works = (other: ServicePort): boolean => other !== servicePort && mismatchOf(other, pod, related) === undefined;
  if (isDeclared(pod, targetPort) && service.spec?.ports?.some(works))
    return {
      ...summary(
        'Wrong targetPort',
        `Service ${name} targets port ${targetPort}, which seems unused`,
        `${name} 서비스의 대상인 ${targetPort} 포트는 쓰이지 않는 것 같습니다`,
      ),
      severity: 'note',
      reasoning: mismatch.reasoning,
    };
  const isCertain = mismatch.isConfirmed && service.spec?.ports?.length === 1;
  return {
    ...summary(
      'Wrong targetPort',
      `Service ${name} targets port ${targetPort}, which its pods do not expose`,
      `${name} 서비스가 파드에 없는 ${targetPort} 포트로 연결됩니다`,
    ),
    severity: isCertain || (mismatch.isConfirmed && port === service.spec?.ports?.[0]?.port) ? 'error' : 'warning',
    reasoning: mismatch.reasoning,
    ...(isCertain ? { command } : { suggestion: command }),
  };
}

function loopbackOnly(
  { service }: ServiceView,
  { port, targetPort = port }: ServicePort,
  pod: PodOfWorkload,
  related: Related,
): Explanation | undefined {
  const listeners = servingContainers(pod.pod)
    .flatMap((spec) => listenersOf({ spec, pod }, related))
    .filter((one) => one.port === portOf(pod.pod, targetPort)?.number);
  const address = listeners[0]?.address;
  if (address === undefined || !listeners.every((one) => isLoopback(one.address))) return undefined;
  const { name } = service.metadata;
  return {
    ...summary(
      'Connection refused',
      `the pods of Service ${name} listen only on ${address}`,
      `${name} 서비스의 파드가 ${address}에서만 수신합니다`,
    ),
    reasoning: text(
      "A Service connects to the pod's IP. Make the application listen on 0.0.0.0.",
      '서비스는 파드의 IP로 연결합니다. 애플리케이션이 0.0.0.0에서 수신하게 하세요.',
    ),
  };
}

const severalWorkloads = (names: readonly string[]): Text =>
  text(
    `The selector matches the pods of ${codeList(names)}. Narrow it if the Service is meant for only some of them.`,
    `셀렉터가 ${codeList(names)}의 파드와 일치합니다. 그중 일부만 대상이라면 셀렉터를 좁히세요.`,
  );

/** Finds a Service port that does not lead to a port on which the selected pods listen. */
export function targetPortProblem(
  view: ServiceView,
  workloads: readonly Workload[],
  related: Related,
): Problem | undefined {
  const { id, service } = view;
  const backends = workloads.flatMap((workload) => {
    const pod = workload.pods
      .filter(({ state }) => state !== 'done' && state !== 'stopping')
      .sort((a, b) => b.version - a.version)[0];
    return pod === undefined ? [] : [{ workload, pod }];
  });
  for (const port of service.spec?.ports ?? []) {
    const isNamed = typeof port.targetPort === 'string';
    // Clients of a headless Service connect to pods directly, so its port is often a placeholder.
    if (service.spec?.clusterIP === 'None' && !isNamed) continue;
    const found = backends.map(
      ({ pod }) => wrongPort(view, port, pod, related) ?? loopbackOnly(view, port, pod, related),
    );
    const index = found.findIndex((one) => one !== undefined);
    const [explanation, backend] = [found[index], backends[index]];
    // A pod without the named port is simply not an endpoint of it.
    if (explanation === undefined || backend === undefined || (isNamed && found.includes(undefined))) continue;
    return {
      key: `port/${id}`,
      workload: backend.workload.id,
      evidence: [id, backend.workload.id],
      ...explanation,
      // If the Service selects several workloads, the selector may be the mistake.
      ...(backends.length > 1 && {
        reasoning: joined(explanation.reasoning, severalWorkloads(backends.map(({ workload }) => workload.name))),
        command: undefined,
        suggestion: undefined,
      }),
      nextStep: describeCommand(id),
      message: '',
      since: timeOf(service.metadata.creationTimestamp),
    };
  }
  return undefined;
}
