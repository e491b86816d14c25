import {
  type DaemonPlacement,
  daemonPod,
  nodeOfDaemonPod,
  placement,
} from '../../../../pkg/controller/daemonset/daemon-pods.ts';
import {
  daemonStatus,
  finishedEvent,
  placementPlan,
  rollingPlan,
  type DaemonPlan,
  type DaemonView,
} from '../../../../pkg/controller/daemonset/plan.ts';
import type { DaemonSet, DaemonSetStatus } from '../../../../pkg/generated/types/apps-v1.ts';
import type { Node, Pod } from '../../../../pkg/generated/types/core-v1.ts';
import { sorted } from '../compare.ts';
import { comparison, type Bench, type Parts } from '../comparison.ts';
import { withoutZeros } from '../loosened.ts';

type Question = Omit<DaemonView, 'nowMs'> & { readonly now: string };

interface Answer {
  readonly createOn: readonly string[];
  readonly delete: readonly string[];
  readonly events?: readonly unknown[];
  /** Absent when nothing was written. */
  readonly status?: DaemonSetStatus;
}

/** Upstream picks any of several candidates, so its picks are sorted first. */
function viewOf({ now, nodes, pods, ...view }: Question, out: Answer): DaemonView {
  const first = (names: readonly string[] | null, object: Node | Pod): number =>
    Number(names?.includes(object.metadata.name ?? '') !== true);
  return {
    ...view,
    nodes: [...nodes].sort((a, b) => first(out.createOn, a) - first(out.createOn, b)),
    pods: [...(pods ?? [])].sort((a, b) => first(out.delete, a) - first(out.delete, b)),
    nowMs: Date.parse(now),
  };
}

const isFailed = ({ status }: Pod): boolean => status.phase === 'Failed';

function planned({ create, remove }: Pick<DaemonPlan, 'create' | 'remove'>, out: Answer): Parts {
  return {
    create: [sorted(create), sorted(out.createOn ?? [])],
    delete: [sorted(remove.map(({ metadata }) => metadata.name)), sorted(out.delete ?? [])],
  };
}

export const comparisons: Bench['comparisons'] = {
  'daemon.node': comparison(
    ({ set, node }: { readonly set: DaemonSet; readonly node: Node }, out: DaemonPlacement) => ({
      placement: [placement(set, node), out],
    }),
  ),
  'daemon.pod': comparison(
    ({ set, node, hash }: { readonly set: DaemonSet; readonly node: string; readonly hash: string }, out: Pod) => {
      const { metadata, spec } = daemonPod(set, node, hash);
      // The recorded template gets its owner and name when the pod is created.
      const { ownerReferences: _, generateName: _name, namespace: _namespace, ...described } = metadata;
      return {
        metadata: [described, out.metadata],
        spec: [spec, out.spec],
      };
    },
  ),
  'daemon.place': comparison((question: Question, out: Answer) => {
    const view = viewOf(question, out);
    const { create, remove, finished } = placementPlan(view);
    // The controller's back-off handles one failed pod per node at a time.
    const held = finished.filter(
      (pod, index) =>
        isFailed(pod) &&
        finished.some((other, at) => at < index && isFailed(other) && nodeOfDaemonPod(other) === nodeOfDaemonPod(pod)),
    );
    const now = (pod: Pod): boolean => !held.includes(pod);
    const generation = view.set.metadata.generation;
    return {
      ...planned({ create, remove: remove.filter(now) }, out),
      events: [sorted(finished.filter(now).map(finishedEvent)), sorted(out.events ?? [])],
      status: [
        withoutZeros(daemonStatus(view)),
        withoutZeros(out.status ?? { ...view.set.status, observedGeneration: generation }),
      ],
    };
  }),
  'daemon.roll': comparison((question: Question, out: Answer) => planned(rollingPlan(viewOf(question, out)), out)),
};
