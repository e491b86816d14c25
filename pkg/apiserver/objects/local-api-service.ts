import type { JsonObject } from '../../base/json.ts';

export interface LocalVersion {
  /** '' is the core group. */
  readonly group: string;
  readonly version: string;
  readonly groupPriorityMinimum: number;
  readonly versionPriority: number;
}

/** Marks the origin of an APIService: server startup, or ("true") a CRD. */
export const managedLabel = 'kube-aggregator.kubernetes.io/automanaged';

/** Returns the APIService of a version that this server serves itself. */
export function localApiService(
  { group, version, ...priorities }: LocalVersion,
  managed: 'onstart' | 'true',
  now: string,
): JsonObject {
  return {
    kind: 'APIService',
    apiVersion: 'apiregistration.k8s.io/v1',
    metadata: { name: `${version}.${group}`, labels: { [managedLabel]: managed } },
    spec: { ...(group === '' ? {} : { group }), version, ...priorities },
    status: {
      conditions: [
        {
          type: 'Available',
          status: 'True',
          lastTransitionTime: now,
          reason: 'Local',
          message: 'Local APIServices are always available',
        },
      ],
    },
  };
}
