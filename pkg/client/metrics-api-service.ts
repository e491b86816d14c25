import type { JsonObject } from '../base/json.ts';

export const metricsApiName = 'v1beta1.metrics.k8s.io';

/** Returns the APIService of the built-in metrics server, the one object that another one has to take over. */
export function metricsApiService(namespace: string, name: string): JsonObject {
  return {
    apiVersion: 'apiregistration.k8s.io/v1',
    kind: 'APIService',
    metadata: { name: metricsApiName },
    spec: {
      group: 'metrics.k8s.io',
      groupPriorityMinimum: 100,
      insecureSkipTLSVerify: true,
      service: { name, namespace },
      version: 'v1beta1',
      versionPriority: 100,
    },
  };
}
