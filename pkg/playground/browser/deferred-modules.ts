/**
 * The modules that the playground's worker loads on first use, by directory below `pkg`. `*` selects a directory with
 * everything below it, and `-name` excludes a module. Modules that only these import are deferred with them.
 *
 * List a module only if starting the cluster and running a Deployment read none of its exports. Otherwise the worker
 * still works, but downloads everything at once, which worker.integration.test.ts detects.
 */
const deferredModules: Readonly<Record<string, string>> = {
  api: 'cron extended-claims line-diff pod-references struct-text',
  'api/codec': '* -find-type',
  'api/devices': 'device-selection',
  'api/jsonpath': 'evaluate',
  'api/kinds/admissionregistration': 'match-errors published-kinds rules type-check',
  'api/kinds/apiextensions': '* -custom-resource-definition -definition-errors',
  'api/kinds/batch': 'indexes job-policies',
  'api/kinds/core': 'claim-validation node-label-warnings pod-resize pod-update quota-usage',
  'api/kinds/resource': 'claim-validation request-policy slice-validation',
  'api/openapi': '*',
  'api/patch': 'json-patch',
  'api/structural': '* -custom-columns -custom-object -rule-set -schema',
  'api/yaml': '* -errors',
  'apiserver/admission':
    'admission-config config-shapes evaluation limited-resources matching node-token-audience pod-security-checks reviewed-request',
  'apiserver/admission/policy': 'evaluate-policy params patches',
  'apiserver/admission/webhook': 'call-webhook review webhook-errors',
  'apiserver/aggregation': 'proxy',
  'apiserver/audit': '*',
  'apiserver/authentication':
    'authentication-file bootstrap-token claim-mappings distributed-claims expressions oidc-options openid-provider service-account webhook-token',
  'apiserver/authorization': 'abac authorization-file match-condition node-authorizer node-graph webhook',
  'apiserver/custom': 'instances naming',
  'apiserver/objects': 'delete-options deletion',
  'apiserver/outgoing': 'json-client kubeconfig',
  'apiserver/resources': 'convert-scaler retired-kinds scaler-metrics',
  'apiserver/streams': 'command-translator forward-response html-links pod-location proxy-target',
  'apiserver/subresources': 'component-statuses',
  'apiserver/tokens': 'token-request',
  cel: '* -errors -types -schema/mutation-types',
  'controller/cronjob': 'schedule zone-clock',
  'controller/csr': 'recognize',
  'controller/daemonset': 'daemon-pods plan',
  'controller/devicetainteviction': 'device-taint-rule-condition device-taint-rule-status',
  'controller/disruption': 'budget',
  'controller/history': '*',
  'controller/job': 'backoff index-failures policies',
  'controller/namespace': 'deletion-conditions namespace-content',
  'controller/nodeipam': '*',
  'controller/podautoscaler': 'metrics other-metrics replica-count scaling-rules',
  'controller/snapshot': 'deletion-secret group-source member-objects snapshot-source',
  'controller/statefulset': 'plan stateful-pod',
  'controller/volume': 'attachments directory-volume',
  'embedded/fake-nodes': 'fake-kubelet',
  simulator: 'in-process-socket kubelet-api network-policy run-probe',
  'simulator/commands': 'awk/awk tar',
  'simulator/shell': 'builtins expand-word interactive-shell parse run-script',
  pki: '*',
  scheduler: 'preemption',
  'scheduler/plugins/devices': 'allocation capacity device-requests pools',
  'transport/spdy': '*',
};

/** Reports whether a file, given by its path in the repository, is loaded on first use. */
export function isDeferred(file: string): boolean {
  return Object.entries(deferredModules).some(([directory, list]) => {
    const prefix = `pkg/${directory}/`;
    if (!file.startsWith(prefix)) return false;
    const [name, names] = [file.slice(prefix.length, -'.ts'.length), list.split(' ')];
    return names.includes(name) || (names.includes('*') && !names.includes(`-${name}`));
  });
}
