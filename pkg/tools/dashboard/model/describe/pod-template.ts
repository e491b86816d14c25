import type { Container, PodTemplateSpec } from '../../../../generated/types/core-v1.ts';
import { untranslated, type Text } from '../../../diagnosis/model/language.ts';
import { changedKeys, sameJson } from './description.ts';

/** The only field that `kubectl rollout restart` changes. */
const restartedAt = 'kubectl.kubernetes.io/restartedAt';

function resourceChanges(before: Container, after: Container): readonly Text[] {
  const amounts = (part: 'requests' | 'limits'): readonly Text[] =>
    changedKeys(before.resources?.[part], after.resources?.[part]).map((key) => {
      const amount = after.resources?.[part]?.[key];
      const [en, ko] = part === 'requests' ? ['request', '요청'] : ['limit', '제한'];
      return amount === undefined
        ? { en: `no ${key} ${en}`, ko: `${key} ${ko} 제거` }
        : { en: `${key} ${en} ${amount}`, ko: `${key} ${ko} ${amount}` };
    });
  return [...amounts('requests'), ...amounts('limits')];
}

function envChanges(before: Container, after: Container): readonly Text[] {
  const byName = ({ env }: Container): object =>
    Object.fromEntries((env ?? []).map((variable) => [variable.name, variable]));
  return changedKeys(byName(before), byName(after)).map((name) => {
    const [was, is] = [before, after].map(({ env }) => env?.find((variable) => variable.name === name));
    // Values are not shown, because they may be passwords.
    if (is === undefined) return { en: `removed env \`${name}\``, ko: `\`${name}\` 환경 변수 제거` };
    return was === undefined
      ? { en: `new env \`${name}\``, ko: `\`${name}\` 환경 변수 추가` }
      : { en: `env \`${name}\``, ko: `\`${name}\` 환경 변수` };
  });
}

/** Fields that are reported by name when they change. */
const containerFields = [
  'command',
  'args',
  'readinessProbe',
  'livenessProbe',
  'startupProbe',
  'ports',
  'envFrom',
  'volumeMounts',
  'securityContext',
] as const;

function containerChanges(before: Container, after: Container): readonly Text[] {
  return [
    ...(before.image === after.image
      ? []
      : [{ en: `image \`${after.image ?? ''}\``, ko: `이미지 \`${after.image ?? ''}\`` }]),
    ...resourceChanges(before, after),
    ...envChanges(before, after),
    ...containerFields.filter((field) => !sameJson(before[field], after[field])).map(untranslated),
  ];
}

const podFields = [
  'nodeSelector',
  'affinity',
  'tolerations',
  'volumes',
  'serviceAccountName',
  'imagePullSecrets',
  'priorityClassName',
] as const;

/** Lists the differences between two pod templates, starting with the image. */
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
    if (old !== undefined) return containerChanges(old, container);
    return [{ en: `new container \`${container.name}\``, ko: `\`${container.name}\` 컨테이너` }];
  });
  const there = new Set(containersOf(after).map(({ name }) => name));
  const gone = [...was.keys()]
    .filter((name) => !there.has(name))
    .map((name) => ({ en: `removed container \`${name}\``, ko: `\`${name}\` 컨테이너 제거` }));
  const pod = podFields.filter((field) => !sameJson(before?.spec?.[field], after?.spec?.[field])).map(untranslated);
  const annotations = changedKeys(before?.metadata?.annotations, after?.metadata?.annotations);
  const labels = changedKeys(before?.metadata?.labels, after?.metadata?.labels);
  return [
    ...containers,
    ...gone,
    ...pod,
    ...(annotations.includes(restartedAt) ? [{ en: 'rollout restart', ko: '롤아웃 재시작' }] : []),
    ...labels.map((name) => ({ en: `label \`${name}\``, ko: `\`${name}\` 레이블` })),
  ];
}
