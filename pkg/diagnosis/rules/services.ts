import { matchesLabels, requirementsOfMap } from '../../api/selectors/label-selector.ts';
import type { ServicePort } from '../../generated/types/core-v1.ts';
import { sameItems } from '../model/reuse.ts';
import { servicesFor, type Model, type ServiceView } from '../model/model.ts';
import type { Workload } from '../model/workloads.ts';
import { kubectlCommand } from './kubectl-command.ts';
import { timeOf, type Problem } from './problem.ts';

const sameLabels = (selector: Readonly<Record<string, string>>, { labels }: Workload): number =>
  Object.entries(selector).filter(([key, value]) => labels[key] === value).length;

/** The workload that a Service was probably meant for: one of its name, or with most of the labels. */
function meant({ service }: ServiceView, { workloads, services }: Model): Workload | undefined {
  const { name, namespace } = service.metadata;
  const selector = service.spec?.selector ?? {};
  const weight = (workload: Workload): number => (workload.name === name ? 10 : 0) + sameLabels(selector, workload);
  return workloads
    .filter((workload) => workload.namespace === namespace && weight(workload) > 0)
    .filter((workload) => workload.name === name || servicesFor(workload, services).length === 0)
    .sort((a, b) => weight(b) - weight(a))[0];
}

const pairs = (labels: object): string =>
  Object.entries(labels)
    .map((entry) => entry.join('='))
    .join(',');

function wrongSelector(seen: ServiceView, model: Model): Problem {
  const { id, service } = seen;
  const { name = '', namespace = '' } = service.metadata;
  const selector = service.spec?.selector ?? {};
  const workload = meant(seen, model);
  const differing = Object.entries(selector).filter(([key, value]) => workload?.labels[key] !== value);
  const right = Object.fromEntries(
    Object.keys(selector).flatMap((key) => (workload?.labels[key] === undefined ? [] : [[key, workload.labels[key]]])),
  );
  const labels = Object.keys(right).length > 0 ? right : (workload?.labels ?? {});
  const has = differing.map(([key]) => workload?.labels[key] && `${key}=${workload.labels[key]}`).filter(Boolean);
  const asked = {
    en: `It asks for pods with \`${pairs(selector)}\`, and there are none.`,
    ko: `\`${pairs(selector)}\` 레이블의 파드를 찾지만 하나도 없습니다.`,
  };
  const instead = workload && {
    en: ` Those of \`${workload.name}\` have \`${has.length > 0 ? has.join(',') : pairs(workload.labels)}\`.`,
    ko: ` \`${workload.name}\` 파드의 레이블은 \`${has.length > 0 ? has.join(',') : pairs(workload.labels)}\`입니다.`,
  };
  return {
    key: `selector/${id}`,
    workload: workload?.id ?? id,
    evidence: [id, ...(workload === undefined ? [] : [workload.id])],
    sentence: { en: `The Service ${name} leads to no pod`, ko: `${name} 서비스가 연결되는 파드가 없습니다` },
    reasoning: { en: asked.en + (instead?.en ?? ''), ko: asked.ko + (instead?.ko ?? '') },
    ...(workload !== undefined && {
      command: kubectlCommand({ verb: 'set selector service', operands: [name, pairs(labels)], namespace }),
    }),
    message: `selector: ${pairs(selector)}`,
    since: timeOf(service.metadata.creationTimestamp),
  };
}

interface OpenPort {
  readonly name: string | undefined;
  readonly port: number;
}

function openPorts({ pods }: Workload): readonly OpenPort[] {
  const containers = pods[0]?.pod.spec?.containers ?? [];
  return containers.flatMap(({ ports = [] }) =>
    ports.map(({ name, containerPort }) => ({ name, port: containerPort })),
  );
}

/** A port that leads nowhere: by a name that no container has, or by a number where others are named. */
function isClosed({ port, targetPort = port }: ServicePort, open: readonly OpenPort[]): boolean {
  if (typeof targetPort === 'string') return !open.some(({ name }) => name === targetPort);
  return open.length > 0 && !open.some(({ port: own }) => own === targetPort);
}

function wrongPort({ id, service }: ServiceView, workload: Workload): Problem | undefined {
  const open = openPorts(workload);
  const closed = service.spec?.ports?.find((port) => isClosed(port, open));
  if (closed === undefined || workload.pods.length === 0) return undefined;
  const { name = '', namespace = '' } = service.metadata;
  const { port, targetPort = port } = closed;
  const named = typeof targetPort === 'string';
  const [only] = open;
  const opened = open.map((own) => `\`${own.name ?? own.port}\``).join(', ');
  const patch = { spec: { ports: [{ port, targetPort: only?.name ?? only?.port }] } };
  return {
    key: `port/${id}`,
    workload: workload.id,
    evidence: [id, workload.id],
    sentence: {
      en: `The Service ${name} leads to port ${targetPort}, which it does not ${named ? 'have' : 'mention'}`,
      ko: `${name} 서비스가 컨테이너에 ${named ? '없는' : '적혀 있지 않은'} ${targetPort} 포트로 연결됩니다`,
    },
    reasoning:
      open.length === 0
        ? { en: 'Its containers name no port at all.', ko: '컨테이너에 이름 붙은 포트가 없습니다.' }
        : {
            en: `Its containers name ${opened}.${named ? '' : ' A program may listen on a port that nobody has written down: then all is well.'}`,
            ko: `컨테이너가 밝힌 포트: ${opened}.${named ? '' : ' 적어 두지 않은 포트에서 듣고 있다면 문제가 아닙니다.'}`,
          },
    ...(open.length === 1 && {
      command: kubectlCommand({
        verb: 'patch service',
        operands: [name],
        flags: { patch: JSON.stringify(patch) },
        namespace,
      }),
    }),
    message: `targetPort: ${targetPort}`,
    since: timeOf(service.metadata.creationTimestamp),
  };
}

/** All that the fate of a Service depends on: what else is in its namespace. */
interface Neighbours {
  readonly workloads: readonly Workload[];
  readonly services: readonly ServiceView[];
}

function lossOf(seen: ServiceView, { workloads: own }: Neighbours, model: Model): Problem | undefined {
  const selector = seen.service.spec?.selector ?? {};
  if (Object.keys(selector).length === 0 || seen.service.spec?.type === 'ExternalName') return undefined;
  const workloads = own.filter((workload) => servicesFor(workload, [seen]).length > 0);
  if (workloads.length > 0)
    return workloads.map((workload) => wrongPort(seen, workload)).find((problem) => problem !== undefined);
  const asked = requirementsOfMap(selector);
  // A pod may have labels that its workload does not give it: its own name, or that it leads.
  const matches = own.some(({ pods }) => pods.some(({ pod }) => matchesLabels(asked, pod.metadata.labels)));
  return matches ? undefined : wrongSelector(seen, model);
}

interface Result extends Neighbours {
  readonly problem: Problem | undefined;
}

const known = new WeakMap<ServiceView, Result>();

function byNamespace<T>(items: readonly T[], namespaceOf: (item: T) => string | undefined): ReadonlyMap<string, T[]> {
  const namespaces = new Map<string, T[]>();
  for (const item of items) {
    const namespace = namespaceOf(item) ?? '';
    const own = namespaces.get(namespace);
    if (own === undefined) namespaces.set(namespace, [item]);
    else own.push(item);
  }
  return namespaces;
}

/** Services whose requests arrive nowhere although pods run. Those whose pods do not run are a consequence. */
export function lostServices(model: Model): readonly Problem[] {
  // Services are there before workloads while the page loads.
  if (model.workloads.length === 0) return [];
  const workloads = byNamespace(model.workloads, ({ namespace }) => namespace);
  const services = byNamespace(model.services, ({ service }) => service.metadata.namespace);
  return model.services.flatMap((seen) => {
    const { namespace = '' } = seen.service.metadata;
    const own = { workloads: workloads.get(namespace) ?? [], services: services.get(namespace) ?? [] };
    const before = known.get(seen);
    if (before !== undefined && sameItems(before.workloads, own.workloads) && sameItems(before.services, own.services))
      return before.problem ?? [];
    const problem = lossOf(seen, own, model);
    known.set(seen, { ...own, problem });
    return problem ?? [];
  });
}
