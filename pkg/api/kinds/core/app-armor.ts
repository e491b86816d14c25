/**
 * AppArmor profiles were annotations before they became a field. A new pod with an annotation gets the field as well.
 */
import type { JsonObject } from '../../../base/json.ts';
import type { AppArmorProfile, Container, Pod } from '../../../generated/types/core-v1.ts';
import { mapItems, mapMember } from '../../strategy.ts';
import { containersOf } from './os-validation.ts';
import { sameTyped } from '../../../base/same-json.ts';

export const appArmorPrefix = 'container.apparmor.security.beta.kubernetes.io/';

export function profileOf(annotation: string): AppArmorProfile | undefined {
  if (annotation === 'unconfined') return { type: 'Unconfined' };
  if (annotation === 'runtime/default') return { type: 'RuntimeDefault' };
  const name = annotation.startsWith('localhost/') ? annotation.slice('localhost/'.length) : '';
  return name === '' || name.trim() !== name ? undefined : { type: 'Localhost', localhostProfile: name };
}

function annotationOf({ metadata }: Pod, container: Pick<Container, 'name'>): string | undefined {
  const key = `${appArmorPrefix}${container.name}`;
  return Object.hasOwn(metadata.annotations ?? {}, key) ? metadata.annotations?.[key] : undefined;
}

/** Sets the field from the annotations, unless the whole pod has the same profile. */
export function withAppArmorFields(object: JsonObject): JsonObject {
  const pod = object as Pod;
  if (pod.spec.os?.name === 'windows') return object;
  const change = (container: JsonObject): JsonObject => {
    const annotation = annotationOf(pod, container as Container);
    const { securityContext } = container as Container;
    const profile =
      annotation === undefined || securityContext?.appArmorProfile !== undefined ? undefined : profileOf(annotation);
    if (profile === undefined || sameTyped(profile, pod.spec.securityContext?.appArmorProfile)) return container;
    return { ...container, securityContext: { ...securityContext, appArmorProfile: profile } };
  };
  return mapMember(object, 'spec', (spec) => mapItems(mapItems(spec, 'initContainers', change), 'containers', change));
}

/**
 * Warns about annotations for which there is a field. The field is already set from them at this point, so a pod that
 * was sent with both gets the warning as well.
 */
export function appArmorWarnings(pod: Pod): readonly string[] {
  return containersOf(pod.spec, 'spec').flatMap(({ container }) => {
    const annotation = annotationOf(pod, container);
    if (
      annotation === undefined ||
      pod.spec.os?.name === 'windows' ||
      !sameTyped(profileOf(annotation), container.securityContext?.appArmorProfile)
    )
      return [];
    return [
      `metadata.annotations[${appArmorPrefix}${container.name}]: deprecated since v1.30; use the "appArmorProfile" field instead`,
    ];
  });
}
