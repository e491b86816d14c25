/** Validation of pod annotations that have a meaning. */
import type { Pod, PodSpec } from '../../../generated/types/core-v1.ts';
import type { FieldError } from '../../behavior.ts';
import { forbidden, invalid } from '../../field-errors.ts';
import { appArmorPrefix } from './app-armor.ts';
import { localPathErrors } from './container-validation.ts';
import { containersOf } from './os-validation.ts';

type Annotations = Readonly<Record<string, string>>;

export const mirrorAnnotation = 'kubernetes.io/config.mirror';
const deletionCost = 'controller.kubernetes.io/pod-deletion-cost';
export const seccompPod = 'seccomp.security.alpha.kubernetes.io/pod';
export const seccompPrefix = 'container.seccomp.security.alpha.kubernetes.io/';

const own = (annotations: Annotations, key: string): string | undefined =>
  Object.hasOwn(annotations, key) ? annotations[key] : undefined;

/** Reports whether the string is a 32-bit integer that starts with neither a plus sign nor a leading zero. */
function isDeletionCost(text: string): boolean {
  return /^(?:0|-[0-9]+|[1-9][0-9]*)$/.test(text) && Number(text) >= -2147483648 && Number(text) <= 2147483647;
}

function seccompErrors(profile: string, field: string): readonly FieldError[] {
  if (['runtime/default', 'docker/default', 'unconfined'].includes(profile)) return [];
  return profile.startsWith('localhost/')
    ? localPathErrors(profile.slice('localhost/'.length), field)
    : [invalid(field, profile, 'must be a valid seccomp profile')];
}

function appArmorErrors(key: string, profile: string, spec: PodSpec | undefined, field: string): readonly FieldError[] {
  const name = key.slice(appArmorPrefix.length);
  const containers: readonly { readonly name: string }[] = [
    ...(spec?.initContainers ?? []),
    ...(spec?.containers ?? []),
    ...(spec?.ephemeralContainers ?? []),
  ];
  const valid = ['', 'runtime/default', 'unconfined'].includes(profile) || profile.startsWith('localhost/');
  return [
    ...(containers.some((container) => container.name === name)
      ? []
      : [invalid(`${field}[${key}]`, name, 'container not found')]),
    ...(valid
      ? []
      : [invalid(`${field}[${key}]`, profile, `invalid AppArmor profile name: ${JSON.stringify(profile)}`)]),
  ];
}

export function podAnnotationErrors(
  annotations: Annotations = {},
  spec: PodSpec | undefined,
  field: string,
): readonly FieldError[] {
  const errors: FieldError[] = [];
  const mirror = own(annotations, mirrorAnnotation);
  if (mirror !== undefined && (spec?.nodeName ?? '') === '')
    errors.push(
      invalid(`${field}[${mirrorAnnotation}]`, mirror, 'must set spec.nodeName if mirror pod annotation is set'),
    );
  const cost = own(annotations, deletionCost);
  if (cost !== undefined && !isDeletionCost(cost))
    errors.push(invalid(`${field}[${deletionCost}]`, cost, 'must be a 32bit integer'));
  const given = Object.entries(annotations);
  return [
    ...errors,
    ...given.flatMap(([key, value]) =>
      key === seccompPod || key.startsWith(seccompPrefix) ? seccompErrors(value, `${field}.${key}`) : [],
    ),
    ...given.flatMap(([key, value]) => (key.startsWith(appArmorPrefix) ? appArmorErrors(key, value, spec, field) : [])),
  ];
}

/** Requires, for a new pod, that annotations agree with the fields that replaced them. */
export function profileMatchErrors(
  annotations: Annotations = {},
  spec: PodSpec | undefined,
  field: string,
): readonly FieldError[] {
  return [
    ...matchErrors(
      own(annotations, seccompPod),
      spec?.securityContext?.seccompProfile,
      `${field}.securityContext.seccompProfile`,
      'seccomp',
    ),
    ...containersOf(spec, field).flatMap(({ container: { name, securityContext }, path }) =>
      matchErrors(
        own(annotations, seccompPrefix + name),
        securityContext?.seccompProfile,
        `${path}.securityContext.seccompProfile`,
        'seccomp',
      ),
    ),
    ...appArmorMatchErrors(annotations, spec, field),
  ];
}

function appArmorMatchErrors(
  annotations: Annotations,
  spec: PodSpec | undefined,
  field: string,
): readonly FieldError[] {
  if (spec?.os?.name === 'windows') return [];
  return containersOf(spec, field).flatMap(({ container: { name, securityContext }, path }) =>
    matchErrors(
      own(annotations, appArmorPrefix + name),
      securityContext?.appArmorProfile ?? spec?.securityContext?.appArmorProfile,
      `${path}.securityContext.appArmorProfile`,
      'apparmor',
    ),
  );
}

interface ProfileLike {
  readonly type?: string;
  readonly localhostProfile?: string | undefined;
}

function matchErrors(
  annotation: string | undefined,
  profile: ProfileLike | undefined,
  field: string,
  word: 'seccomp' | 'apparmor',
): readonly FieldError[] {
  if (annotation === undefined || profile === undefined) return [];
  const wrongType = [forbidden(`${field}.type`, `${word} type in annotation and field must match`)];
  switch (profile.type) {
    case 'Unconfined':
      return annotation === 'unconfined' ? [] : wrongType;
    case 'RuntimeDefault':
      return annotation === 'runtime/default' || (word === 'seccomp' && annotation === 'docker/default')
        ? []
        : wrongType;
    case 'Localhost':
      if (!annotation.startsWith('localhost/')) return wrongType;
      return annotation.slice('localhost/'.length) === profile.localhostProfile
        ? []
        : [forbidden(`${field}.localhostProfile`, `${word} profile in annotation and field must match`)];
    default:
      return [];
  }
}

/** Returns forbidden changes of annotations, and repeats the errors of the annotations themselves, as upstream does. */
export function podAnnotationUpdateErrors(pod: Pod, old: Pod): readonly FieldError[] {
  const [next, before] = [pod.metadata.annotations ?? {}, old.metadata.annotations ?? {}];
  const field = 'metadata.annotations';
  const errors: FieldError[] = [];
  for (const key of new Set([...Object.keys(before), ...Object.keys(next)])) {
    const verb = Object.hasOwn(before, key) ? 'remove or update' : 'add';
    if (own(before, key) === own(next, key)) continue;
    if (key.startsWith(appArmorPrefix))
      errors.push(forbidden(`${field}[${key}]`, `may not ${verb} AppArmor annotations`));
    if (key === mirrorAnnotation) errors.push(forbidden(`${field}[${key}]`, `may not ${verb} mirror pod annotation`));
  }
  return [...errors, ...podAnnotationErrors(pod.metadata.annotations, pod.spec, field)];
}
