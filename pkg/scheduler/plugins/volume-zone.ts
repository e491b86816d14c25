import { claimNames } from '../../api/volumes.ts';
import { fits, type Plugin } from '../framework/framework.ts';

/** With the older name of each label. */
const labels = [
  ['topology.kubernetes.io/zone', 'failure-domain.beta.kubernetes.io/zone'],
  ['topology.kubernetes.io/region', 'failure-domain.beta.kubernetes.io/region'],
] as const;
/** Separates the zones of a volume that is in several. */
const separator = '__';

type Places = readonly (readonly [names: readonly string[], values: readonly string[]])[];

/** Volumes with labels of a zone or a region can be used only there. */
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
    // A node without such labels is in a cluster that has no zones.
    if (!labels.flat().some((name) => node.labels[name] !== undefined)) return fits;
    const isInside = (state as Places).every(([names, values]) =>
      names.some((name) => values.includes(node.labels[name] ?? '')),
    );
    return isInside
      ? fits
      : { kind: 'unresolvable', plugin: 'VolumeZone', reasons: ['node(s) had no available volume zone'] };
  },
};
