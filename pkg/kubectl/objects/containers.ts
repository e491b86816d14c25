import type { Pod } from '../../generated/types/core-v1.ts';
import { Failure } from '../failure.ts';
import type { Terminal } from '../terminal.ts';

const defaultAnnotation = 'kubectl.kubernetes.io/default-container';

/** Returns the containers of all types, in the order in which their logs are read. */
export function containerNames({ spec }: Pod): readonly string[] {
  return [spec.initContainers, spec.containers, spec.ephemeralContainers].flatMap((containers = []) =>
    containers.map(({ name }) => name),
  );
}

function listText({ spec }: Pod): string {
  return [
    ...spec.containers.map(({ name }) => name),
    ...(spec.ephemeralContainers ?? []).map(({ name }) => `${name} (ephem)`),
    ...(spec.initContainers ?? []).map(({ name }) => `${name} (init)`),
  ].join(', ');
}

/** Returns the named container, or the pod's default or first one. Prints a hint if there were several. */
export function chooseContainer(pod: Pod, wanted: string, report: Terminal['err'] | undefined): string {
  const name = wanted === '' ? (pod.metadata.annotations?.[defaultAnnotation] ?? '') : wanted;
  const names = containerNames(pod);
  if (name !== '') {
    if (!names.includes(name))
      throw new Failure(`error: container ${name} is not valid for pod ${pod.metadata.name} out of: ${listText(pod)}`);
    return name;
  }
  const first = pod.spec.containers[0]?.name ?? '';
  if (names.length > 1) report?.(`Defaulted container ${JSON.stringify(first)} out of: ${listText(pod)}\n`);
  return first;
}
