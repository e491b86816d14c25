import { quantityToNumber } from '../../../api/quantity.ts';
import type { PodView } from '../../diagnosis/model/pod-view.ts';
import type { ConfigMap, Container } from '../../../generated/types/core-v1.ts';
import { isReady, lessonPods, type LessonState, podsOf } from './lesson-state.ts';

const containersOf = ({ pod }: PodView): readonly Container[] => pod.spec.containers;
const commandOf = ({ command = [], args = [] }: Container): string => [...command, ...args].join(' ');

/** Matches the start of a command line, or of a command in a script, up to the name of the program. */
const commandStart = /(?:^|[;&|\n]|\b(?:sh -\w*c|exec|if|then|do|timeout \S+|entrypoint\.sh) )\s*(?:\S*\/)?/;

/** Reports whether a command line runs a program that matches `pattern`, and does not merely mention it. */
const invokes = (commandLine: string, pattern: string): boolean =>
  new RegExp(commandStart.source + pattern).test(commandLine);

/** Reports whether the last two dates in the output of `kubectl logs --timestamps` are about a minute apart. */
export function printsDateEveryMinute(log: string): boolean {
  const times = [...log.matchAll(/^(?<timestamp>(?<year>\d{4})-\S+T\d\d(?<minute>:\d\d)\S+) (?<text>.*)$/gm)]
    .map(({ groups }) => groups as Readonly<Record<'timestamp' | 'year' | 'minute' | 'text', string>>)
    .filter(({ year, minute, text }) => text.includes(year) || text.includes(minute))
    .map(({ timestamp }) => Date.parse(timestamp));
  const [last, previous] = times.toReversed();
  if (last === undefined || previous === undefined) return false;
  return Math.abs(last - previous - 60_000) <= 10_000;
}

/** Reports whether a workload has at least `count` pods, and all of them are ready and pass a test. */
export const everyPod = (state: LessonState, name: string, test: (pod: PodView) => boolean, count = 1): boolean =>
  isReady(state, name, count) && podsOf(state, name).every(test);

/** Reports whether a pod runs the server of a Docker Official Image, and not another command in its place. */
export const runsImage = (pod: PodView, name: string, tag = /^/): boolean =>
  containersOf(pod).some((container) => {
    const [, repository, version = 'latest'] =
      /^(?:[\w.-]+\.\w+\/(?:docker\/)?)?(?:library\/)?([^:@]+)(?::([^@]+))?/.exec(container.image ?? '') ?? [];
    const command = commandOf(container);
    return repository === name && tag.test(version) && (command === '' || invokes(command, name));
  });

/** Reports whether a pod may use more memory than `amount`. With too little, it is still Ready between its crashes. */
export const mayUseMoreMemory = (pod: PodView, amount: string): boolean =>
  containersOf(pod).every(({ resources }) => {
    const limit = resources?.limits?.['memory'];
    return limit === undefined || quantityToNumber(limit) > quantityToNumber(amount);
  });

export const probesPort80 = (pod: PodView): boolean =>
  containersOf(pod).some(({ readinessProbe: probe, ports = [] }) => {
    const port = (probe?.httpGet ?? probe?.tcpSocket)?.port;
    if (port !== undefined) return (ports.find(({ name }) => name === port)?.containerPort ?? port) === 80;
    const command = probe?.exec?.command?.join(' ') ?? '';
    return invokes(command, /(?:curl|wget|nc)\b[^;|]*(?:localhost|127\.0\.0\.1)(?![: ](?!80\b)\d)[^;|]*$/.source);
  });

export const mountsClaim = (pod: PodView): boolean =>
  containersOf(pod)
    .flatMap(({ volumeMounts = [] }) => volumeMounts)
    .some(({ name }) => pod.pod.spec.volumes?.find((volume) => volume.name === name)?.persistentVolumeClaim);

/** Reports whether a pod cannot start without a value for an environment variable. */
export const requiresVariable = (pod: PodView, variable: string): boolean =>
  containersOf(pod)
    .flatMap(({ env = [] }) => env)
    .some(({ name, value, valueFrom }) => {
      const reference = valueFrom?.configMapKeyRef ?? valueFrom?.secretKeyRef;
      return name === variable && (Boolean(value) || (reference !== undefined && reference.optional !== true));
    });

/** Reports whether a pod gets a setting from a ConfigMap, as a variable or as a file. `list` is a ConfigMapList. */
export function readsFromConfigMap(pod: PodView, list: string, key: string, value: string): boolean {
  const { items } = JSON.parse(list || '{"items":[]}') as { readonly items: readonly ConfigMap[] };
  const find = (name: string | undefined): ConfigMap | undefined =>
    items.find(({ metadata }) => metadata?.name === name);
  return containersOf(pod).every(({ name, env = [], envFrom = [], volumeMounts = [] }) => {
    const variable = env.findLast((one) => one.name === key);
    const reference = variable?.valueFrom?.configMapKeyRef;
    const imported = envFrom.filter(({ prefix }) => !prefix).map(({ configMapRef }) => find(configMapRef?.name));
    const source =
      variable === undefined ? imported.findLast((map) => map?.data?.[key] !== undefined) : find(reference?.name);
    if (variable === undefined && source === undefined)
      return volumeMounts
        .map((mount) => pod.pod.spec.volumes?.find((volume) => volume.name === mount.name))
        .some((volume) => find(volume?.configMap?.name)?.data?.[key] === value);
    // A container keeps the value that the ConfigMap had when the container started.
    const startedAt = pod.pod.status?.containerStatuses?.find((one) => one.name === name)?.state?.running?.startedAt;
    const writes = source?.metadata?.managedFields?.filter(({ fieldsV1 }) =>
      JSON.stringify(fieldsV1).includes('f:data'),
    );
    const isStale = writes?.some(({ time }) => String(time) > String(startedAt)) === true;
    return source?.data?.[reference?.key ?? key] === value && !isStale;
  });
}

/** Reports whether the lesson's client pod is unchanged and gets responses from a Service. */
export const clientReaches = (state: LessonState, service: string): boolean =>
  everyPod(state, 'visitor', (pod) =>
    containersOf(pod).some(({ readinessProbe }) => {
      const command = readinessProbe?.exec?.command ?? [];
      return command[0] === 'wget' && command.includes(`http://${service}`);
    }),
  );

/** Reports whether a Service routes to the pods of the workload with the same name, and to no others. */
export function routesToWorkload(state: LessonState, name: string): boolean {
  const { addresses = [] } = state.model.services.find(({ id }) => id === `services/${state.namespace}/${name}`) ?? {};
  const podIps = podsOf(state, name).map(({ pod }) => pod.status?.podIP);
  return isReady(state, name) && addresses.length > 0 && addresses.every((address) => podIps.includes(address));
}

/** Reports whether a pod is on the lesson's node because its spec requires that, and not by chance. */
export const selectsLessonNode = ({ node }: LessonState, { nodeName, pod: { spec } }: PodView): boolean =>
  nodeName === node && (Object.keys(spec.nodeSelector ?? {}).length > 0 || spec.affinity?.nodeAffinity !== undefined);

export const isCordoned = ({ model, node }: LessonState): boolean =>
  model.nodes.find(({ name }) => name === node)?.object.spec?.unschedulable === true;

export const isDrained = (state: LessonState): boolean =>
  isCordoned(state) && lessonPods(state).every(({ nodeName }) => nodeName !== state.node);
