import { checkDns1123Subdomain } from '../../../api/names.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import { sourcesOf } from '../causes/mounts.ts';
import { eventsAbout } from '../model/events-about.ts';
import { lookalike } from './lookalike.ts';
import { similarName } from '../model/similar-name.ts';
import type { Workload } from '../model/workloads.ts';
import { describeCommand, listCommand, patchTemplateCommand } from './commands.ts';
import {
  activePods,
  containerName,
  containerPatch,
  containersOf,
  statusReason,
  type ContainerView,
} from './containers.ts';
import { kubectlCommand, withPlaceholders } from './kubectl-command.ts';
import {
  codeList,
  hasLasted,
  readinessChangedAt,
  joined,
  podFields,
  summary,
  text,
  type Context,
  type PodOfWorkload,
  type Problem,
  type WorkloadRule,
} from './problem.ts';
import { availabilityNote, rollbackCommand } from './rollback.ts';

interface MissingReference {
  readonly kind: 'ConfigMap' | 'Secret';
  readonly name: string;
  /** Undefined if the whole object is missing. */
  readonly key?: string | undefined;
}

const kindOf = (word = ''): MissingReference['kind'] => (word.toLowerCase() === 'secret' ? 'Secret' : 'ConfigMap');

/** Parses the kubelet's message about a missing ConfigMap, Secret or key. */
function parseMissing(message: string, { spec }: Pod): MissingReference | undefined {
  const object = /\b(configmap|secret) "([^"]+)" not found/i.exec(message);
  if (object !== null) return { kind: kindOf(object[1]), name: object[2] ?? '' };
  const variable = /couldn't find key (\S+) in (ConfigMap|Secret) [^/]+\/([\w.-]+)/i.exec(message);
  if (variable !== null) return { kind: kindOf(variable[2]), name: variable[3] ?? '', key: variable[1] };
  // This message names the volume, not its source.
  const key = /references non-existent (?:config|secret) key: ([\w.-]+)/.exec(message)?.[1];
  const volume = spec?.volumes?.find(({ name }) => message.includes(`volume "${name}"`));
  const name = volume?.configMap?.name ?? volume?.secret?.secretName;
  if (key === undefined || name === undefined) return undefined;
  return { kind: volume?.secret === undefined ? 'ConfigMap' : 'Secret', name, key };
}

/** Returns a command that creates the object. The values are placeholders, because only the user knows them. */
function createCommand({ kind, name }: MissingReference, { metadata, spec }: Pod): string | undefined {
  if (checkDns1123Subdomain(name).length > 0) return undefined;
  const keys = [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])]
    .flatMap(({ env = [] }) => env)
    .flatMap(({ valueFrom }) => {
      const reference = kind === 'Secret' ? valueFrom?.secretKeyRef : valueFrom?.configMapKeyRef;
      return reference?.name === name && reference.optional !== true ? [reference.key] : [];
    });
  const verb = kind === 'Secret' ? 'create secret generic' : 'create configmap';
  const command = kubectlCommand({ verb, operands: [name], namespace: metadata.namespace });
  return keys.length === 0
    ? withPlaceholders(command, ['--from-file='], 'PATH')
    : withPlaceholders(
        command,
        [...new Set(keys)].map((key) => `--from-literal=${key}=`),
        'VALUE',
      );
}

function missingReference(
  workload: Workload,
  pod: PodOfWorkload,
  reason: string,
  message: string,
  context: Context,
  missing = parseMissing(message, pod.pod),
): Problem | undefined {
  if (missing === undefined) return undefined;
  const { kind, name, key } = missing;
  const { namespace } = workload;
  const resource = `${kind.toLowerCase()}s`;
  const korean = kind === 'Secret' ? '시크릿' : '컨피그맵';
  const data = context.related.data(namespace, missing);
  // The kubelet retries with a delay, so its message can be outdated.
  if (typeof data === 'object' && (key === undefined || data.entries.has(key))) return undefined;
  const keys = typeof data === 'object' ? [...data.entries.keys()] : [];
  const similar = key && similarName(key, keys);
  const common = {
    key: `config/${kind}/${name}/${workload.id}`,
    ...podFields(pod, workload),
    command: rollbackCommand(workload, pod),
    message,
  };
  if (key !== undefined)
    return {
      ...common,
      ...summary(reason, `${kind} ${name} has no key ${key}`, `${name} ${korean}에 ${key} 키가 없습니다`),
      reasoning: joined(
        keys.length > 0 &&
          text(
            similar ? `It has the similar key \`${similar}\`.` : `It has ${codeList(keys.slice(0, 8))}.`,
            similar ? `비슷한 키: \`${similar}\`.` : `있는 키: ${codeList(keys.slice(0, 8))}.`,
          ),
        text(
          'Add the key, or correct the reference. Keys are case-sensitive.',
          '키를 추가하거나 참조를 고치세요. 키는 대소문자를 구분합니다.',
        ),
        availabilityNote(workload, pod),
      ),
      suggestion: kubectlCommand({ verb: 'edit', operands: [`${resource}/${name}`], namespace }),
      nextStep: describeCommand(`${resource}/${namespace}/${name}`),
    };
  return {
    ...common,
    ...summary(
      reason,
      `${kind} ${name} was not found in namespace ${namespace}`,
      `${namespace} 네임스페이스에 ${name} ${korean}이 없습니다`,
    ),
    reasoning: joined(
      lookalike(missing, namespace, context.related),
      text(
        `Create it, or correct the name. A pod cannot use a ${kind} from another namespace.`,
        `새로 만들거나 이름을 고치세요. 파드는 다른 네임스페이스의 ${korean}을 쓸 수 없습니다.`,
      ),
      availabilityNote(workload, pod),
    ),
    suggestion: createCommand(missing, pod.pod),
    nextStep: listCommand(resource, namespace),
  };
}

/** Explains any other failure to create a container. */
function createFailure(workload: Workload, view: ContainerView, reason: string, message: string): Problem {
  const { pod } = view;
  const name = containerName(view);
  const common = {
    key: `create/${workload.id}`,
    ...podFields(pod, workload),
    command: rollbackCommand(workload, pod),
    nextStep: describeCommand(pod.id),
    message,
  };
  if (!/runAsNonRoot|non-root policy/.test(message))
    return {
      ...common,
      container: view.spec.name,
      explains: 'mechanism',
      ...summary(reason, `${name.en} cannot be created`, `${name.ko} 생성에 실패합니다`),
      reasoning: joined(
        text("The kubelet's message has the cause.", '원인은 kubelet의 메시지에 있습니다.'),
        availabilityNote(workload, pod),
      ),
    };
  const user = message.includes('non-numeric')
    ? text('a non-numeric user', '숫자가 아닌 사용자')
    : text('root', 'root');
  return {
    ...common,
    ...summary(
      reason,
      `${name.en} has runAsNonRoot but would run as ${user.en}`,
      `${name.ko}에 runAsNonRoot 설정이 있지만 ${user.ko} 권한으로 실행됩니다`,
    ),
    reasoning: joined(
      text(
        'Set `runAsUser` to a non-zero UID that the image supports, or use an image with a numeric non-root user.',
        '`runAsUser`에 이미지가 지원하는 0이 아닌 UID를 지정하거나, 숫자 UID의 일반 사용자 이미지를 쓰세요.',
      ),
      availabilityNote(workload, pod),
    ),
    suggestion: patchTemplateCommand(workload, containerPatch(view, { securityContext: { runAsUser: 1000 } })),
  };
}

/** Finds a missing ConfigMap, Secret or key of a pod's volumes without the help of events. */
function missingVolumeSource({ metadata, spec }: Pod, { related }: Context): MissingReference | undefined {
  for (const { kind, name, items = [], optional } of (spec?.volumes ?? []).flatMap(sourcesOf)) {
    const data = optional ? undefined : related.data(metadata.namespace ?? '', { kind, name });
    if (data === 'missing') return { kind, name };
    const key = data && items.find((item) => !data.entries.has(item.key))?.key;
    if (key !== undefined) return { kind, name, key };
  }
  return undefined;
}

function problemOfPod(workload: Workload, pod: PodOfWorkload, context: Context): Problem | undefined {
  const containers = containersOf(pod);
  for (const view of containers) {
    const { reason = '', message = '' } = view.status.state?.waiting ?? {};
    if (!/^CreateContainer(Config)?Error$/.test(reason)) continue;
    const shown = statusReason(view, reason);
    return parseMissing(message, pod.pod)
      ? missingReference(workload, pod, shown, message, context)
      : createFailure(workload, view, shown, message);
  }
  // Volumes are mounted before any container is created, so FailedMount events are stale after that.
  if (
    !containers.every(({ status }) => /^(ContainerCreating|PodInitializing)$/.test(status.state?.waiting?.reason ?? ''))
  )
    return undefined;
  const reported = eventsAbout(context.cluster, pod.pod)
    .filter(({ reason }) => reason === 'FailedMount')
    .map(({ message = '' }) => missingReference(workload, pod, 'FailedMount', message, context))
    .find((problem) => problem !== undefined);
  if (reported !== undefined || containers.length === 0 || !hasLasted(context, readinessChangedAt(pod)))
    return reported;
  const missing = missingVolumeSource(pod.pod, context);
  return missing && missingReference(workload, pod, 'FailedMount', '', context, missing);
}

/** Finds a container that cannot be created, for example because a ConfigMap or Secret is missing. */
export const containerConfig: WorkloadRule = (workload, context) =>
  activePods(workload)
    .map((pod) => problemOfPod(workload, pod, context))
    .find((problem) => problem !== undefined);
