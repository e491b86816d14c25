import { matchesLabels, requirementsOfMap, type Labels } from '../../../api/selectors/label-selector.ts';
import type { StatefulSet } from '../../../generated/types/apps-v1.ts';
import type { EndpointSlice } from '../../../generated/types/discovery-v1.ts';
import { objectsOf, servicesFor, type ServiceView } from '../model/model.ts';
import { relatedResources, type Related } from '../model/related.ts';
import { sameItems } from '../model/reuse.ts';
import { similarName } from '../model/similar-name.ts';
import type { Workload } from '../model/workloads.ts';
import { describeCommand, listCommand } from './commands.ts';
import { kubectlCommand } from './kubectl-command.ts';
import { objectProblem } from './object-problem.ts';
import { hasLasted, joined, summary, target, text, timeOf, type Context, type Problem } from './problem.ts';
import { targetPortProblem } from './target-ports.ts';
import { onDemandAnnotation } from '../../../api/on-demand.ts';

const serviceLabel = 'kubernetes.io/service-name';

/** The workloads and Services of one namespace. */
export interface Neighbors {
  readonly workloads: readonly Workload[];
  readonly services: readonly ServiceView[];
}

export function groupByNamespace({ workloads, services }: Neighbors): ReadonlyMap<string, Neighbors> {
  const groups = new Map<string, { readonly workloads: Workload[]; readonly services: ServiceView[] }>();
  const groupOf = (namespace = '') => {
    const group = groups.get(namespace) ?? { workloads: [], services: [] };
    groups.set(namespace, group);
    return group;
  };
  for (const workload of workloads) groupOf(workload.namespace).workloads.push(workload);
  for (const view of services) groupOf(view.service.metadata.namespace).services.push(view);
  return groups;
}

const pairs = (labels: Labels): string =>
  Object.entries(labels)
    .map((entry) => entry.join('='))
    .join(',');

function serviceFields(cause: string, { id, service }: ServiceView) {
  const since = timeOf(service.metadata.creationTimestamp);
  return { key: `${cause}/${id}`, workload: id, evidence: [id], nextStep: describeCommand(id), message: '', since };
}

/** Reports whether a workload declares a port that a Service targets. */
function declaresTargetPort({ pods }: Workload, { service }: ServiceView): boolean {
  const targets = (service.spec?.ports ?? []).map(({ targetPort, port }) => targetPort ?? port);
  const declared = pods[0]?.pod.spec?.containers.flatMap(({ ports }) => ports ?? []) ?? [];
  return declared.some(({ name, containerPort }) => targets.some((port) => port === containerPort || port === name));
}

/** The labels that say which program a pod runs. Others, such as the release, are shared by unrelated pods. */
const identityLabel = /(^|[/-])(app|name|run|component|tier|role)$/;

/** Reports whether a selector names a workload, apart from a typo, a wrong key or a label such as the version. */
function resemblesLabels(selector: Labels, { name, labels }: Workload): boolean {
  const isNear = ([key, value]: readonly [string, string]): boolean => {
    const actual = Object.hasOwn(labels, key) ? labels[key] : undefined;
    if (actual === undefined) return value === name || Object.values(labels).includes(value);
    return actual === value || similarName(value, [actual]) !== undefined;
  };
  const entries = Object.entries(selector);
  const identities = entries.filter(([key]) => identityLabel.test(key));
  const namesAnother = identities.some((entry) => Object.hasOwn(labels, entry[0]) && !isNear(entry));
  return !namesAnother && (identities.length > 0 ? identities : entries).some(isNear);
}

/** Weighs the evidence that a Service was meant for a workload. Zero means that there is none. */
function intentScore(view: ServiceView, workload: Workload): number {
  const { name = '' } = view.service.metadata;
  if (workload.name === name) return 10;
  const evidence = [
    similarName(name, [workload.name]) !== undefined,
    resemblesLabels(view.service.spec?.selector ?? {}, workload),
    declaresTargetPort(workload, view),
  ];
  return evidence.filter(Boolean).length;
}

/** Guesses the workload that a Service was meant for, from its name, its selector's values and its ports. */
function intendedWorkload(view: ServiceView, { workloads, services }: Neighbors): Workload | undefined {
  const [best, second] = workloads
    .filter((workload) => Object.keys(workload.labels).length > 0)
    .filter((workload) => workload.name === view.service.metadata.name || servicesFor(workload, services).length === 0)
    .map((workload) => ({ workload, score: intentScore(view, workload) }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score);
  const isAmbiguous = best?.score === second?.score;
  return isAmbiguous ? undefined : best?.workload;
}

/** Reports whether a Service with endpoints has the same selector, except for the value of one of several labels. */
function isForOtherRole({ service }: ServiceView, { services, workloads }: Neighbors): boolean {
  const own = Object.entries(service.spec?.selector ?? {});
  const differsInOne = (other: Labels = {}): boolean =>
    own.every(([key]) => Object.hasOwn(other, key)) && own.filter(([key, value]) => other[key] !== value).length === 1;
  return (
    own.length > 1 &&
    workloads.every((workload) => workload.kind === 'Job' || servicesFor(workload, services).length > 0) &&
    services.some((one) => one.addresses.length > 0 && differsInOne(one.service.spec?.selector))
  );
}

function unmatchedSelector(view: ServiceView, neighbors: Neighbors, related: Related): Problem {
  const { name = '', namespace } = view.service.metadata;
  const selector = view.service.spec?.selector ?? {};
  const workload = intendedWorkload(view, neighbors);
  const common = {
    ...serviceFields('selector', view),
    ...summary(
      'No endpoints',
      `the selector of Service ${name} matches no pods`,
      `${name} 서비스의 셀렉터와 일치하는 파드가 없습니다`,
    ),
    nextStep: kubectlCommand({ verb: 'get pods', operands: [], flags: { 'show-labels': true }, namespace }),
  };
  const selects = text(
    `It selects \`${pairs(selector)}\` in its own namespace.`,
    `같은 네임스페이스에서 \`${pairs(selector)}\` 레이블을 찾습니다.`,
  );
  // Operators create Services for roles that no pod may have at the moment, such as read replicas.
  if (view.service.metadata.ownerReferences !== undefined || isForOtherRole(view, neighbors))
    return { ...common, severity: 'note', reasoning: selects };
  if (workload === undefined) {
    const requirements = requirementsOfMap(selector);
    const other = related
      .list(relatedResources.pods)
      ?.find(({ metadata }) => matchesLabels(requirements, metadata.labels));
    const elsewhere =
      other &&
      text(
        `Namespace \`${other.metadata.namespace}\` has such pods, but a Service cannot select them.`,
        `그런 파드가 \`${other.metadata.namespace}\` 네임스페이스에 있지만 서비스는 다른 네임스페이스의 파드를 선택할 수 없습니다.`,
      );
    // Monitoring charts create headless Services for components that may not run as pods.
    const severity = view.service.spec?.clusterIP === 'None' && other === undefined ? 'note' : 'warning';
    return { ...common, severity, reasoning: joined(selects, elsewhere) };
  }
  const shared = Object.entries(workload.labels).filter(([key]) => Object.hasOwn(selector, key));
  const labels = pairs(shared.length > 0 ? Object.fromEntries(shared) : workload.labels);
  const command = kubectlCommand({ verb: 'set selector service', operands: [name, labels], namespace });
  return {
    ...common,
    // The pods that it is meant for may not exist yet, as with the preview Service of a blue-green deployment.
    ...(workload.name !== name && shared.length === 0 && { severity: 'warning' }),
    workload: workload.id,
    evidence: [view.id, workload.id],
    reasoning: joined(
      selects,
      text(
        `The pods of \`${workload.name}\` have \`${labels}\`.`,
        `\`${workload.name}\` 파드의 레이블은 \`${labels}\`입니다.`,
      ),
    ),
    ...(workload.name === name ? { command } : { suggestion: command }),
  };
}

function scaledToZero(view: ServiceView, workloads: readonly Workload[]): Problem | undefined {
  const [workload] = workloads;
  const isIdle = ({ kind, wanted, pods }: Workload): boolean =>
    (kind === 'Deployment' || kind === 'StatefulSet') && wanted === 0 && pods.length === 0;
  if (workload === undefined || !workloads.every(isIdle) || view.addresses.length > 0) return undefined;
  if (workload.object?.metadata.annotations?.[onDemandAnnotation] !== undefined) return undefined;
  const { name, namespace } = view.service.metadata;
  return {
    ...serviceFields('idle', view),
    ...summary(
      'No endpoints',
      `the workload of Service ${name} has 0 replicas`,
      `${name} 서비스의 워크로드는 레플리카가 0개입니다`,
    ),
    severity: 'note',
    reasoning: text(
      `Connections are refused until \`${workload.name}\` is scaled up.`,
      `\`${workload.name}\` 레플리카를 늘릴 때까지 연결이 거부됩니다.`,
    ),
    suggestion: kubectlCommand({ verb: 'scale', operands: [target(workload)], flags: { replicas: '1' }, namespace }),
  };
}

/** Finds a Service that also selects the pods of another application. A canary has the same ports and no Service. */
function broadSelector(
  view: ServiceView,
  workloads: readonly Workload[],
  { services }: Neighbors,
): Problem | undefined {
  const { metadata, spec } = view.service;
  const active = workloads.filter(
    ({ kind, pods }) => kind === 'CronJob' || pods.some(({ state }) => state === 'ready'),
  );
  const [port] = spec?.ports ?? [];
  const number = port?.targetPort ?? port?.port;
  if (active.length < 2 || spec?.clusterIP === 'None' || typeof number !== 'number') return undefined;
  const declares = ({ pods }: Workload): boolean =>
    pods.some(({ pod }) =>
      pod.spec?.containers.some(({ ports }) => ports?.some((one) => one.containerPort === number)),
    );
  const own =
    active.find(({ name }) => name === metadata.name) ??
    active.find(declares) ??
    active.find(({ kind }) => !kind.endsWith('Job'));
  const hasTwin = ({ name }: Workload): boolean =>
    services.some(
      ({ service }) =>
        service !== view.service &&
        service.metadata.name?.startsWith(name) &&
        pairs(service.spec?.selector ?? {}) === pairs(spec?.selector ?? {}),
    );
  const stranger =
    own &&
    active.find(
      (one) => one !== own && (hasTwin(one) || (!declares(one) && (declares(own) || one.kind.endsWith('Job')))),
    );
  return (
    stranger &&
    objectProblem(view.id, view.service, {
      reason: 'Broad selector',
      effect: text(
        `also sends requests to the pods of ${stranger.name}`,
        `${stranger.name}의 파드에도 요청을 보냅니다`,
      ),
      details: text(
        `\`${pairs(spec?.selector ?? {})}\` matches the pods of both \`${own.name}\` and \`${stranger.name}\`. Add a label that tells them apart to the pods and the selector.`,
        `\`${pairs(spec?.selector ?? {})}\` 셀렉터가 \`${own.name}\`, \`${stranger.name}\` 양쪽의 파드와 일치합니다. 둘을 구분하는 레이블을 파드와 셀렉터에 추가하세요.`,
      ),
    })
  );
}

function selectorProblem(view: ServiceView, neighbors: Neighbors, related: Related): Problem | undefined {
  const workloads = neighbors.workloads.filter((workload) => servicesFor(workload, [view]).length > 0);
  if (workloads.length > 0)
    return (
      scaledToZero(view, workloads) ??
      targetPortProblem(view, workloads, related) ??
      broadSelector(view, workloads, neighbors)
    );
  // Pods can have labels that their template lacks, such as the StatefulSet pod name or a leader role.
  const selector = requirementsOfMap(view.service.spec?.selector ?? {});
  const matches = neighbors.workloads.some(({ pods }) =>
    pods.some(({ pod }) => matchesLabels(selector, pod.metadata.labels)),
  );
  return matches ? undefined : unmatchedSelector(view, neighbors, related);
}

const cache = new WeakMap<
  ServiceView,
  Neighbors & { readonly version: number; readonly problem: Problem | undefined }
>();

function cachedSelectorProblem(view: ServiceView, neighbors: Neighbors, { related }: Context): Problem | undefined {
  const cached = cache.get(view);
  if (
    cached?.version === related.version &&
    sameItems(cached.workloads, neighbors.workloads) &&
    sameItems(cached.services, neighbors.services)
  )
    return cached.problem;
  const problem = selectorProblem(view, neighbors, related);
  cache.set(view, { ...neighbors, version: related.version, problem });
  return problem;
}

function withoutSelector(view: ServiceView, context: Context): Problem | undefined {
  const fields = serviceFields('selector', view);
  if (
    view.addresses.length > 0 ||
    context.unlisted.has('endpointslices.discovery.k8s.io') ||
    !hasLasted(context, fields.since)
  )
    return undefined;
  const { name } = view.service.metadata;
  return {
    ...fields,
    ...summary(
      'No endpoints',
      `Service ${name} has no selector and no ready endpoints`,
      `${name} 서비스에 셀렉터와 준비된 엔드포인트가 없습니다`,
    ),
    severity: 'warning',
    reasoning: text(
      'Add a `selector`, or create an EndpointSlice for it.',
      '`selector`를 추가하거나 엔드포인트슬라이스를 만드세요.',
    ),
  };
}

/** kube-proxy matches the ports of a Service to those of its EndpointSlices by name. */
function unmatchedPortName(view: ServiceView, { cluster }: Context): Problem | undefined {
  const { metadata, spec } = view.service;
  if (view.addresses.length === 0 || spec?.clusterIP === 'None') return undefined;
  const names = objectsOf<EndpointSlice>(cluster, 'endpointslices.discovery.k8s.io')
    .filter(
      ([, { metadata: own }]) => own.namespace === metadata.namespace && own.labels?.[serviceLabel] === metadata.name,
    )
    .flatMap(([, { ports }]) => (ports ?? []).map(({ name }) => name ?? ''));
  const unmatched = spec?.ports?.find(({ name = '' }) => !names.includes(name));
  if (unmatched === undefined) return undefined;
  return {
    ...serviceFields('port-name', view),
    ...summary(
      'No endpoints',
      `port ${unmatched.port} of Service ${metadata.name} is in none of its EndpointSlices`,
      `${metadata.name} 서비스의 ${unmatched.port} 포트가 엔드포인트슬라이스에 없습니다`,
    ),
    reasoning: text(
      'The port must have the same `name` in the Service and in the EndpointSlice.',
      '포트의 `name` 값은 서비스와 엔드포인트슬라이스에서 같아야 합니다.',
    ),
    nextStep: kubectlCommand({
      verb: 'describe',
      operands: ['endpointslices'],
      flags: { selector: `${serviceLabel}=${metadata.name}` },
      namespace: metadata.namespace,
    }),
  };
}

function pendingLoadBalancer(view: ServiceView, context: Context): Problem | undefined {
  const { metadata, spec, status } = view.service;
  const fields = serviceFields('load-balancer', view);
  const hasAddress = (status?.loadBalancer?.ingress ?? []).length > 0 || (spec?.externalIPs ?? []).length > 0;
  if (spec?.type !== 'LoadBalancer' || hasAddress || !hasLasted(context, fields.since)) return undefined;
  return {
    ...fields,
    ...summary(
      'Pending',
      `Service ${metadata.name} has no external IP`,
      `${metadata.name} 서비스에 외부 IP가 없습니다`,
    ),
    reasoning: joined(
      spec.loadBalancerClass !== undefined &&
        text(
          `Only a controller for the class \`${spec.loadBalancerClass}\` serves it.`,
          `\`${spec.loadBalancerClass}\` 클래스의 컨트롤러만 이 서비스를 처리합니다.`,
        ),
      text(
        'No load balancer controller has assigned one. Install one, or use the node port or `kubectl port-forward`.',
        '로드 밸런서 컨트롤러가 IP를 할당하지 않았습니다. 컨트롤러를 설치하거나 노드 포트 또는 `kubectl port-forward`를 쓰세요.',
      ),
    ),
  };
}

function addressAsName(view: ServiceView): Problem | undefined {
  const { metadata, spec } = view.service;
  // The API server dials the externalName of an aggregated API directly, so system components can use an address.
  if (metadata.namespace === 'kube-system' || !/^(\d{1,3}\.){3}\d{1,3}\.?$/.test(spec?.externalName ?? ''))
    return undefined;
  return {
    ...serviceFields('external-name', view),
    ...summary(
      'Wrong externalName',
      `Service ${metadata.name} has an IP address as its externalName`,
      `${metadata.name} 서비스의 externalName 값이 IP 주소입니다`,
    ),
    reasoning: text(
      'DNS treats it as a host name, which does not resolve. For a fixed address, use a Service without a selector, and an EndpointSlice.',
      'DNS는 이를 호스트 이름으로 취급하므로 조회에 실패합니다. 고정 주소에는 셀렉터 없는 서비스와 엔드포인트슬라이스를 쓰세요.',
    ),
  };
}

/** Finds an alias for a name in the cluster that does not resolve. */
function danglingAlias({ id, service }: ServiceView, { related }: Context): Problem | undefined {
  const { externalName = '' } = service.spec ?? {};
  const [, name = '', namespace = service.metadata.namespace ?? '', suffix = ''] =
    /^([\w-]+)(?:\.([\w-]+)(\.svc(?:\.cluster\.local)?)?)?\.?$/.exec(externalName) ?? [];
  const isQualified = suffix.endsWith('.local');
  const aliased = name === '' ? undefined : related.get(relatedResources.services, namespace, name);
  if (
    service.metadata.namespace === 'kube-system' ||
    (isQualified ? aliased !== 'missing' : typeof aliased !== 'object')
  )
    return undefined;
  return objectProblem(id, service, {
    reason: 'Wrong externalName',
    effect: text('is an alias for a name that does not resolve', '조회되지 않는 이름의 별칭입니다'),
    details: isQualified
      ? text(
          `Namespace \`${namespace}\` has no Service \`${name}\`.`,
          `\`${namespace}\` 네임스페이스에 \`${name}\` 서비스가 없습니다.`,
        )
      : text(
          `No search domain is added to an \`externalName\`. Use \`${name}.${namespace}.svc.cluster.local\`.`,
          `\`externalName\`에는 검색 도메인이 붙지 않습니다. \`${name}.${namespace}.svc.cluster.local\`을 쓰세요.`,
        ),
    severity: isQualified ? 'warning' : 'error',
  });
}

/** Finds StatefulSets whose replicas cannot find each other, because the Service for their DNS names is missing. */
export function missingHeadlessServices(context: Context): readonly Problem[] {
  if (context.unlisted.has('services')) return [];
  return objectsOf<StatefulSet>(context.cluster, 'statefulsets.apps').flatMap(([id, { metadata, spec }]) => {
    const { serviceName = '', replicas = 1 } = spec ?? {};
    const since = timeOf(metadata.creationTimestamp);
    const exists = context.cluster.has(`services/${metadata.namespace}/${serviceName}`);
    if (serviceName === '' || replicas < 2 || exists || !hasLasted(context, since)) return [];
    return {
      key: `headless/${id}`,
      workload: id,
      evidence: [id],
      ...summary(
        'ServiceNotFound',
        `StatefulSet ${metadata.name} uses Service ${serviceName}, which does not exist`,
        `${metadata.name} 스테이트풀셋이 참조하는 ${serviceName} 서비스가 없습니다`,
      ),
      // `serviceName` was once required, so many StatefulSets name a Service that they do not need.
      severity: 'note',
      reasoning: text(
        'Its pods have no DNS names. Create a headless Service (`clusterIP: None`) with this name that selects them.',
        '파드에 DNS 이름이 없습니다. 이 파드를 선택하는 헤드리스 서비스(`clusterIP: None`)를 이 이름으로 만드세요.',
      ),
      nextStep: listCommand('services', metadata.namespace),
      message: '',
      since,
    };
  });
}

/** Finds Services that cannot work as written. A Service whose pods are failing is reported with those pods. */
export function serviceProblems(context: Context, namespaces: ReadonlyMap<string, Neighbors>): readonly Problem[] {
  return [...namespaces.values()].flatMap((neighbors) =>
    neighbors.services.flatMap((view) => {
      const { spec } = view.service;
      if (spec?.type === 'ExternalName') return addressAsName(view) ?? danglingAlias(view, context) ?? [];
      const hasSelector = Object.keys(spec?.selector ?? {}).length > 0;
      if (!hasSelector) return withoutSelector(view, context) ?? unmatchedPortName(view, context) ?? [];
      const problem = context.unlisted.has('pods') ? undefined : cachedSelectorProblem(view, neighbors, context);
      return problem ?? pendingLoadBalancer(view, context) ?? [];
    }),
  );
}
