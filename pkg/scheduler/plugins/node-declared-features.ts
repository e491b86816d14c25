import { mayRestartAll } from '../../api/restart-rules.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { fits, type Plugin, rejectNode } from '../framework/framework.ts';

const name = 'NodeDeclaredFeatures';

/** Returns the features that the pod requires and older kubelets lack. */
function featuresFor(pod: Pod): readonly string[] {
  return mayRestartAll(pod) ? ['RestartAllContainersOnContainerExits'] : [];
}

const lacking = rejectNode('unresolvable', name, "node(s) didn't match Pod's required features");

export const nodeDeclaredFeatures: Plugin = {
  name,
  retryOn: ['node-added', 'node-updated', 'pod-updated'],
  preFilter: (pod) => {
    const needed = featuresFor(pod);
    return needed.length === 0 ? { skip: true } : { state: needed };
  },
  filter: (_, { node }, state) => {
    const declared = node.status.declaredFeatures ?? [];
    return (state as readonly string[]).every((feature) => declared.includes(feature)) ? fits : lacking;
  },
};
