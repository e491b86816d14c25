import type { JsonObject, JsonValue } from '../../../base/json.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import { ipWarnings } from '../../addresses.ts';
import { behaviorFor } from '../../behavior.ts';
import { stringAt } from '../../columns.ts';
import { metadataOf } from '../../meta/accessors.ts';
import { checkDns1123Label } from '../../names.ts';
import { computeQosClass } from '../../resources.ts';
import { setAbsent, generationOf, specChanged, withMembers, withMetadata, mapMember } from '../../strategy.ts';
import { appArmorWarnings, withAppArmorFields } from './app-armor.ts';
import { podWarnings } from './pod-warnings.ts';
import { podAnnotationUpdateErrors } from './pod-annotations.ts';
import { podDefaults } from './pod-defaults.ts';
import { podColumns, podRow } from './pod-row.ts';
import { validatePodStatus } from './pod-status-validation.ts';
import { validatePodUpdate } from './pod-update.ts';
import { validateNewPod, validatePod } from './pod-validation.ts';
import { searched } from '../../list-search.ts';
import { perFeatures, type Features } from '../../features/features.ts';
import { podOptions } from './pod-options.ts';
import { completePodResources, defaultPodResources, keepPodResources } from './pod-level-defaults.ts';

/**
 * Returns the status of a new pod, which keeps only the client's QoS class. A pod with scheduling gates gets a
 * condition; the registry sets its time.
 */
function initialStatus(pod: Pod, features: Features): JsonObject {
  const gated = (pod.spec.schedulingGates ?? []).length > 0;
  const condition: JsonObject = {
    type: 'PodScheduled',
    status: 'False',
    lastProbeTime: null,
    lastTransitionTime: null,
    reason: 'SchedulingGated',
    message: 'Scheduling is blocked due to non-empty scheduling gates',
  };
  const qosClass = pod.status?.qosClass ?? computeQosClass(pod, features);
  return { phase: 'Pending', ...(gated ? { conditions: [condition] } : {}), qosClass };
}

/**
 * Adds the keys of matchLabelKeys and mismatchLabelKeys to the selector alongside them, with the values of this pod's
 * labels.
 */
function resolveLabelKeys(pod: JsonObject): JsonObject {
  const labels = (metadataOf(pod)['labels'] ?? {}) as Readonly<Record<string, string>>;
  const resolve = (term: JsonObject): JsonObject => {
    let result = term;
    for (const [list, operator] of [
      ['matchLabelKeys', 'In'],
      ['mismatchLabelKeys', 'NotIn'],
    ] as const) {
      const keys = (term[list] ?? []) as readonly string[];
      const terms = keys
        .filter((key) => Object.hasOwn(labels, key))
        .map((key) => ({ key, operator, values: [labels[key] ?? ''] }));
      if (terms.length === 0) continue;
      result = mapMember(result, 'labelSelector', (selector) => ({
        ...selector,
        matchExpressions: [...((selector['matchExpressions'] ?? []) as readonly JsonValue[]), ...terms],
      }));
    }
    return result;
  };
  const each = (holder: JsonObject, key: string, change: (item: JsonObject) => JsonObject): JsonObject => {
    const list = holder[key];
    return Array.isArray(list) ? { ...holder, [key]: (list as readonly JsonObject[]).map(change) } : holder;
  };
  return mapMember(pod, 'spec', (spec) => {
    let result = each(spec, 'topologySpreadConstraints', resolve);
    for (const kind of ['podAffinity', 'podAntiAffinity']) {
      result = mapMember(result, 'affinity', (affinity) =>
        mapMember(affinity, kind, (terms) =>
          each(
            each(terms, 'requiredDuringSchedulingIgnoredDuringExecution', resolve),
            'preferredDuringSchedulingIgnoredDuringExecution',
            (weighted) => mapMember(weighted, 'podAffinityTerm', resolve),
          ),
        ),
      );
    }
    return result;
  });
}

/** Sets podIP and podIPs from each other. podIP has priority, because older kubelets set only that one. */
function withAddresses(status: JsonObject): JsonObject {
  const ips = (status['podIPs'] ?? []) as readonly JsonObject[];
  const first = ips[0]?.['ip'];
  const only = status['podIP'] ?? '';
  if (only !== '' && only !== first) return { ...status, podIPs: [{ ip: only }] };
  return first === undefined || first === only ? status : { ...status, podIP: first };
}

interface Observed {
  readonly type?: string;
  readonly observedGeneration?: number | null;
}

/** Keeps fields that older clients do not send: the QoS class, observed generations and resource claims. */
function withKeptMembers(status: JsonObject, old: Pod, features: Features): JsonObject {
  const before = (old['status'] ?? {}) as JsonObject;
  const seen = [...((before['conditions'] ?? []) as readonly Observed[])];
  const conditions = (status['conditions'] ?? []) as readonly Observed[];
  const kept = conditions.map((condition) => {
    const index = searched(seen).findIndex(({ type }) => type === condition.type);
    const generation = index < 0 ? undefined : seen.splice(index, 1)[0]?.observedGeneration;
    return generation === undefined || generation === null || (condition.observedGeneration ?? 0) !== 0
      ? condition
      : { ...condition, observedGeneration: generation };
  });
  const own = stringAt(old, 'status', 'qosClass');
  const { observedGeneration, resourceClaimStatuses, extendedResourceClaimStatus, extraNodeAllocatableResources } =
    before;
  const keepsClaims = features.atLeast('1.37');
  return setAbsent(conditions.length === 0 ? status : { ...status, conditions: kept as unknown as JsonValue }, {
    qosClass: own === '' ? computeQosClass(old, features) : own,
    ...(observedGeneration === undefined ? {} : { observedGeneration }),
    ...(keepsClaims && resourceClaimStatuses !== undefined && { resourceClaimStatuses }),
    ...(keepsClaims && extendedResourceClaimStatus !== undefined && { extendedResourceClaimStatus }),
    // Until the pod is bound, the scheduler can replace or remove them.
    ...(old.spec.nodeName !== undefined &&
      extraNodeAllocatableResources !== undefined && { extraNodeAllocatableResources }),
  });
}

/** A negative grace period means one second. */
function clampGrace(pod: JsonObject): JsonObject {
  return mapMember(pod, 'spec', (spec) =>
    Number(spec['terminationGracePeriodSeconds'] ?? 0) < 0 ? { ...spec, terminationGracePeriodSeconds: 1 } : spec,
  );
}

/** Only new pods get warnings, because updates are too frequent. */
function warnings(pod: Pod, old?: JsonObject): readonly string[] {
  if (old !== undefined) return [];
  const name = checkDns1123Label(pod.metadata.name ?? '');
  return [
    ...appArmorWarnings(pod),
    ...(name.length === 0
      ? []
      : [
          `metadata.name: this is used in the Pod's hostname, which can result in surprising behavior; a DNS label is recommended: [${name.join(' ')}]`,
        ]),
    ...podWarnings(pod, ''),
  ];
}

const statusWarnings = (object: Pod): readonly string[] =>
  (['podIPs', 'hostIPs'] as const).flatMap((list) =>
    (object.status?.[list] ?? []).flatMap(({ ip }, index) => ipWarnings(ip, `status.${list}[${String(index)}].ip`)),
  );

/** Called for every pod when a kubelet lists its own, so the fields are read directly. */
function podFields(object: Pod): Readonly<Record<string, string>> {
  const { spec, status } = object;
  const address = status?.podIPs?.[0]?.ip ?? '';
  return {
    'spec.nodeName': spec.nodeName ?? '',
    // The name of this field in the first versions of the API.
    'spec.host': spec.nodeName ?? '',
    'spec.restartPolicy': spec.restartPolicy ?? '',
    'spec.schedulerName': spec.schedulerName ?? '',
    'spec.serviceAccountName': spec.serviceAccountName ?? '',
    'spec.hostNetwork': String(spec.hostNetwork === true),
    'status.phase': status?.phase ?? '',
    'status.podIP': address === '' ? (status?.podIP ?? '') : address,
    'status.nominatedNodeName': status?.nominatedNodeName ?? '',
  };
}

export const pod = perFeatures((features) =>
  behaviorFor<Pod>({
    defaults: (object) => mapMember(clampGrace(podDefaults(object, features)), 'status', withAddresses),
    prepareForCreate: (object) => {
      const own = withAppArmorFields(resolveLabelKeys(withMetadata(object, { generation: 1 })));
      const prepared = features.enabled('PodLevelResourcesFixDefaulting')
        ? mapMember(own, 'spec', (spec) => completePodResources(spec, features))
        : own;
      return withMembers(prepared, { status: initialStatus(prepared as Pod, features) });
    },
    // A LimitRange or a resize can have changed the containers' resources.
    whenStored: (object) =>
      object.spec.resources === undefined || features.enabled('PodLevelResourcesFixDefaulting')
        ? object
        : mapMember(object, 'spec', defaultPodResources),
    prepareForUpdate: (object, old) => {
      const spec = features.enabled('PodLevelResourcesFixDefaulting')
        ? keepPodResources(object.spec, old.spec)
        : object.spec;
      const kept = withMembers(object, { spec, status: old['status'] });
      return withMetadata(kept, { generation: specChanged(kept, old) ? generationOf(old) + 1 : generationOf(old) });
    },
    prepareForStatusUpdate: (object, old) => {
      const before = metadataOf(old);
      const metadata = withMembers(metadataOf(object), {
        ownerReferences: before['ownerReferences'],
        generation: before['generation'],
        deletionTimestamp: before['deletionTimestamp'],
      });
      return {
        ...old,
        metadata,
        status: withKeptMembers((object['status'] ?? {}) as JsonObject, old, features),
      };
    },
    validate: (object) => validateNewPod(object, podOptions(features)),
    validateUpdate: (next, before) => {
      return [
        ...validatePod(next, podOptions(features, before.spec)),
        ...podAnnotationUpdateErrors(next, before),
        ...validatePodUpdate(next, before),
      ];
    },
    validateStatusUpdate: (object, old) => validatePodStatus(object, old, features),
    warnings,
    statusWarnings,
    columns: podColumns,
    row: podRow,
    selectableFields: podFields,
    gracePeriodSeconds: (object) => {
      const spec = object.spec;
      const phase = stringAt(object, 'status', 'phase');
      if ((spec.nodeName ?? '') === '' || phase === 'Succeeded' || phase === 'Failed') return undefined;
      return spec.terminationGracePeriodSeconds ?? 30;
    },
  }),
);
