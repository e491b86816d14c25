import { claimNames } from '../../api/volumes.ts';
import { fits, type Plugin } from '../framework/framework.ts';

/** Each label with its deprecated name. */
const labels = [
  ['topology.kubernetes.io/zone', 'failure-domain.beta.kubernetes.io/zone'],
  ['topology.kubernetes.io/region', 'failure-domain.beta.kubernetes.io/region'],
] as const;
/** Separates the zones of a multi-zone volume. */
const separator = '__';

type Places = readonly (readonly [names: readonly string[], values: readonly string[]])[];

/** Restricts pods to the zone and region in their volumes' labels. */
export const volumeZone: Plugin = {
  name: 'VolumeZone',
  retryOn: ['node-added', 'node-updated', 'volume-changed'],
  preFilter: (pod, { volumes }) => {
    const paths: Places = claimNames(pod).flatMap((name) => {
      const claim = volumes.claim(pod.metadata.namespace ?? '', name);
      const own = volumes.volume(claim?.spec.volumeName ?? '')?.metadata.labels ?? {};
      return labels.flatMap((names) => {
        const value = names.map((each) => own[each]).find((each) => (each ?? '') !== '');
        return value === undefined ? [] : [[names, value.split(separator)] as const];
      });
    });
    return paths.length === 0 ? { skip: true } : { state: paths };
  },
  filter: (_, node, state) => {
    // A node without these labels is assumed to be in a single-zone cluster.
    if (!labels.flat().some((name) => node.labels[name] !== undefined)) return fits;
    const isInside = (state as Places).every(([names, values]) =>
      names.some((name) => values.includes(node.labels[name] ?? '')),
    );
    return isInside
      ? fits
      : { kind: 'unresolvable', plugin: 'VolumeZone', reasons: ['node(s) had no available volume zone'] };
  },
};
