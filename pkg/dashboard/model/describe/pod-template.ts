import type { Container, PodSpec, PodTemplateSpec } from '../../../generated/types/core-v1.ts';
import type { Text } from '../language.ts';
import { changedKeys, sameJson } from './description.ts';
import { lookup } from '../lookup.ts';

const same = (text: string): Text => ({ en: text, ko: text });

/** `kubectl rollout restart` writes nothing but this. */
const restartedAt = 'kubectl.kubernetes.io/restartedAt';

const amountWords: Readonly<Record<string, (amount: string) => Text>> = {
  cpu: (amount) => {
    const cores = amount.endsWith('m') ? Number(amount.slice(0, -1)) / 1000 : Number(amount);
    return { en: `${cores} ${cores === 1 ? 'core' : 'cores'}`, ko: `${cores}코어` };
  },
  memory: (amount) => ({ en: `${amount} of memory`, ko: `메모리 ${amount}` }),
};

function resourceAsks(before: Container, after: Container): readonly Text[] {
  const amounts = (part: 'requests' | 'limits'): readonly Text[] =>
    changedKeys(before.resources?.[part], after.resources?.[part]).map((key) => {
      const amount = after.resources?.[part]?.[key];
      if (amount === undefined)
        return part === 'requests'
          ? { en: `no fixed amount of ${key}`, ko: `${key} 예약 해제` }
          : { en: `no limit of ${key}`, ko: `${key} 제한 해제` };
      const text = lookup(amountWords, key)?.(amount) ?? { en: `${amount} of ${key}`, ko: `${key} ${amount}` };
      return part === 'requests' ? text : { en: `at most ${text.en}`, ko: `최대 ${text.ko}` };
    });
  return [...amounts('requests'), ...amounts('limits')];
}

function envAsks(before: Container, after: Container): readonly Text[] {
  const byName = ({ env }: Container): object =>
    Object.fromEntries((env ?? []).map((variable) => [variable.name, variable]));
  return changedKeys(byName(before), byName(after)).map((name) => {
    const [was, is] = [before, after].map(({ env }) => env?.find((variable) => variable.name === name));
    // A value may be a password that somebody put into the wrong place.
    if (is === undefined) return { en: `no variable \`${name}\``, ko: `\`${name}\` 변수 제거` };
    return was === undefined
      ? { en: `a variable \`${name}\``, ko: `\`${name}\` 변수` }
      : { en: `another \`${name}\``, ko: `새 \`${name}\` 값` };
  });
}

const otherParts: Readonly<Partial<Record<keyof Container, Text>>> = {
  command: { en: 'another command', ko: '새 명령' },
  args: { en: 'other arguments', ko: '새 인수' },
  readinessProbe: { en: 'another readiness probe', ko: '새 준비성 프로브' },
  livenessProbe: { en: 'another liveness probe', ko: '새 활성 프로브' },
  startupProbe: { en: 'another startup probe', ko: '새 스타트업 프로브' },
  ports: { en: 'other ports', ko: '새 포트' },
  envFrom: { en: 'variables from elsewhere', ko: '다른 곳의 변수' },
  volumeMounts: { en: 'other mounts', ko: '새 볼륨 마운트' },
  securityContext: { en: 'other rights of its process', ko: '새 프로세스 권한' },
};

function containerAsks(before: Container, after: Container): readonly Text[] {
  return [
    ...(before.image === after.image ? [] : [same(`\`${after.image ?? ''}\``)]),
    ...resourceAsks(before, after),
    ...envAsks(before, after),
    ...Object.entries(otherParts).flatMap(([part, text]) =>
      sameJson(before[part as keyof Container], after[part as keyof Container]) ? [] : [text],
    ),
  ];
}

const podParts: Readonly<Partial<Record<keyof PodSpec, Text>>> = {
  nodeSelector: { en: 'other machines', ko: '다른 노드' },
  affinity: { en: 'other neighbours', ko: '새 어피니티' },
  tolerations: { en: 'other tolerations', ko: '새 톨러레이션' },
  volumes: { en: 'other volumes', ko: '새 볼륨' },
  serviceAccountName: { en: 'another service account', ko: '새 서비스 어카운트' },
  imagePullSecrets: { en: 'other rights to pull', ko: '새 이미지 권한' },
  priorityClassName: { en: 'another priority', ko: '새 우선순위' },
};

/** What a new template of pods asks for that the one before did not, the image first. */
export function templateChanges(
  before: PodTemplateSpec | undefined,
  after: PodTemplateSpec | undefined,
): readonly Text[] {
  const containersOf = (template: PodTemplateSpec | undefined): readonly Container[] => [
    ...(template?.spec?.containers ?? []),
    ...(template?.spec?.initContainers ?? []),
  ];
  const was = new Map(containersOf(before).map((container) => [container.name, container]));
  const containers = containersOf(after).flatMap((container) => {
    const old = was.get(container.name);
    if (old !== undefined) return containerAsks(old, container);
    return [{ en: `a container \`${container.name}\``, ko: `\`${container.name}\` 컨테이너` }];
  });
  const there = new Set(containersOf(after).map(({ name }) => name));
  const gone = [...was.keys()]
    .filter((name) => !there.has(name))
    .map((name) => ({ en: `no container \`${name}\``, ko: `\`${name}\` 컨테이너 제거` }));
  const pod = Object.entries(podParts).flatMap(([part, text]) =>
    sameJson(before?.spec?.[part as keyof PodSpec], after?.spec?.[part as keyof PodSpec]) ? [] : [text],
  );
  const notes = changedKeys(before?.metadata?.annotations, after?.metadata?.annotations);
  const labels = changedKeys(before?.metadata?.labels, after?.metadata?.labels);
  return [
    ...containers,
    ...gone,
    ...pod,
    ...(notes.includes(restartedAt) ? [{ en: 'a restart', ko: '재시작' }] : []),
    ...labels.map((name) => ({ en: `another label \`${name}\``, ko: `새 \`${name}\` 레이블` })),
  ];
}
