import { checkDns1123Subdomain } from '../../api/names.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { ClusterState } from '../../recording/history/cluster-state.ts';
import { eventsAbout } from '../model/events-about.ts';
import type { Text } from '../model/language.ts';
import { joined, availabilityNote } from './rollback.ts';
import { kubectlCommand } from './kubectl-command.ts';
import { shownBy, timeOf, type Cause, type PodOfWorkload } from './problem.ts';

interface Missing {
  readonly kind: 'ConfigMap' | 'Secret';
  readonly name: string;
  /** Absent if the whole object is missing. */
  readonly key?: string;
  readonly message: string;
}

const kindOf = (text: string): Missing['kind'] => (text.toLowerCase() === 'secret' ? 'Secret' : 'ConfigMap');

/** Messages about a volume give its name in the pod, not that of what is in it. */
function behindVolume(message: string, { spec }: Pod, key: string): Missing | undefined {
  const volume = spec?.volumes?.find(({ name }) => message.includes(`volume "${name}"`));
  const name = volume?.configMap?.name ?? volume?.secret?.secretName;
  if (name === undefined) return undefined;
  return { kind: volume?.secret === undefined ? 'ConfigMap' : 'Secret', name, key, message };
}

/** What a kubelet says when a ConfigMap or Secret, or a key of one, is not there. */
export function missingIn(message: string, pod: Pod): Missing | undefined {
  const whole = /\b(configmap|secret) "([^"]+)" not found/i.exec(message);
  if (whole !== null) return { kind: kindOf(whole[1] ?? ''), name: whole[2] ?? '', message };
  const key = /couldn't find key (\S+) in (ConfigMap|Secret) [^/]+\/([\w.-]+)/i.exec(message);
  if (key !== null) return { kind: kindOf(key[2] ?? ''), name: key[3] ?? '', key: key[1] ?? '', message };
  const file = /references non-existent (?:config|secret) key: (\S+)/.exec(message);
  return file === null ? undefined : behindVolume(message, pod, file[1] ?? '');
}

function missingOf({ pod, state }: PodOfWorkload, cluster: ClusterState): Missing | undefined {
  if (state !== 'failing' && state !== 'starting') return undefined;
  const statuses = [...(pod.status?.initContainerStatuses ?? []), ...(pod.status?.containerStatuses ?? [])];
  const waiting = statuses.flatMap((status) => status.state?.waiting ?? []);
  if (waiting.length === 0) return undefined;
  const messages = [
    ...waiting.map(({ message }) => message ?? ''),
    ...eventsAbout(cluster, pod)
      .filter(({ reason }) => reason === 'FailedMount')
      .map(({ message }) => message ?? ''),
  ];
  return messages.map((message) => missingIn(message, pod)).find((missing) => missing !== undefined);
}

/** Makes what is missing. A key gets an empty value, since only people know the right one. */
function makeIt({ kind, name, key }: Missing, { metadata, spec }: Pod): string | undefined {
  if (checkDns1123Subdomain(name).length > 0) return undefined;
  const { namespace = '' } = metadata;
  const all = [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])].flatMap(({ env }) => env ?? []);
  const keys = all.flatMap(({ valueFrom }) => {
    const reference = kind === 'Secret' ? valueFrom?.secretKeyRef : valueFrom?.configMapKeyRef;
    return reference?.name === name && reference.optional !== true ? [reference.key] : [];
  });
  const word = kind === 'Secret' ? 'secret' : 'configmap';
  if (key !== undefined) {
    const part = kind === 'Secret' ? 'stringData' : 'data';
    return kubectlCommand({
      verb: `patch ${word}`,
      operands: [name],
      flags: { patch: JSON.stringify({ [part]: { [key]: '' } }) },
      namespace,
    });
  }
  const values = [...new Set(keys)].map((own) => `${own}=`);
  return kubectlCommand({
    verb: kind === 'Secret' ? 'create secret generic' : 'create configmap',
    operands: [name],
    flags: { 'from-literal': values },
    namespace,
  });
}

const emptyValues: Text = {
  en: 'The command makes it without values: write in what belongs there.',
  ko: '아래 명령은 빈 값으로 만드니 알맞은 값을 넣으세요.',
};

/** A container wants a ConfigMap or a Secret that nobody has made, or that lacks a key. */
export const missingSettings: Cause = (workload, { cluster }) => {
  for (const pod of workload.pods) {
    const missing = missingOf(pod, cluster);
    if (missing === undefined) continue;
    const { kind, name, key, message } = missing;
    const command = makeIt(missing, pod.pod);
    return {
      key: `settings/${kind}/${name}/${workload.id}`,
      ...shownBy(pod, workload),
      sentence:
        key === undefined
          ? {
              en: `There is no ${kind} ${name}`,
              ko: `${name} ${kind === 'Secret' ? '시크릿이' : '컨피그맵이'} 없습니다`,
            }
          : {
              en: `The ${kind} ${name} has no key ${key}`,
              ko: `${name} ${kind === 'Secret' ? '시크릿' : '컨피그맵'}에 ${key} 키가 없습니다`,
            },
      reasoning: joined(
        {
          en: `\`${workload.name}\` takes settings from it, and cannot start without them.`,
          ko: `\`${workload.name}\` 컨테이너는 여기서 설정을 읽으므로, 없으면 시작할 수 없습니다.`,
        },
        command === undefined ? undefined : emptyValues,
        workload.ready > 0 ? availabilityNote(workload, pod) : undefined,
      ),
      command,
      message,
      since: timeOf(pod.pod.status?.startTime ?? pod.pod.metadata.creationTimestamp),
    };
  }
  return undefined;
};
