import type { JsonObject } from '../../../base/json.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../../contracts/admission-plugin.ts';
import type { Authorizer } from '../../contracts/authorizer.ts';
import type { User } from '../../contracts/user.ts';
import { put, testDeps, user, type TestDeps } from '../../authentication/testdata/deps.ts';
import { buildAdmission } from '../admission.ts';

export const allow: Authorizer = {
  authorize: () => Promise.resolve({ allowed: true, reason: '' }),
  rulesFor: () => Promise.resolve({ resourceRules: [], nonResourceRules: [], incomplete: false }),
};
export const admin = user('admin', 'system:masters');
export const config = { enable: ['NodeRestriction'], disable: [], notReadySeconds: 300, unreachableSeconds: 300 };

export async function namespaceWith(labels: JsonObject = {}): Promise<TestDeps> {
  const deps = testDeps();
  await put(deps, '', 'namespaces', {
    kind: 'Namespace',
    apiVersion: 'v1',
    metadata: { name: 'ns', labels } as never,
    status: { phase: 'Active' },
  });
  await put(deps, '', 'serviceaccounts', {
    kind: 'ServiceAccount',
    apiVersion: 'v1',
    metadata: { namespace: 'ns', name: 'default' },
  });
  return deps;
}

interface Write {
  readonly as?: User;
  readonly group?: string;
  readonly resource?: string;
  readonly subresource?: string;
  readonly namespace?: string;
  readonly old?: JsonObject;
  readonly operation?: AdmissionAttributes['operation'];
  readonly dryRun?: boolean;
}

/** Sends one write through all plugins, in the order of the server. */
export async function admit(
  deps: TestDeps,
  object: JsonObject,
  write: Write = {},
  plugins: readonly AdmissionPlugin[] = buildAdmission(config, { authorizer: allow }, deps),
) {
  const warnings: string[] = [];
  const {
    as = admin,
    group = '',
    resource = 'pods',
    subresource = '',
    namespace = 'ns',
    old,
    operation = old === undefined ? 'CREATE' : 'UPDATE',
    dryRun = false,
  } = write;
  const name = (object['metadata'] as { name?: string }).name ?? '';
  const about = {
    operation,
    user: as,
    group,
    version: 'v1',
    kind: String(object['kind']),
    resource,
    subresource,
    namespace,
    name,
    ...(old === undefined ? {} : { oldObject: old }),
    dryRun,
    warn: (text: string) => {
      warnings.push(text);
    },
  };
  let current = object;
  for (const plugin of plugins)
    if (plugin.mutate !== undefined && plugin.handles(operation, about))
      current = await plugin.mutate({ ...about, object: current });
  for (const plugin of plugins)
    if (plugin.validate !== undefined && plugin.handles(operation, about))
      await plugin.validate({ ...about, object: current });
  return { object: current, warnings };
}

export function pod(name: string, spec: JsonObject = {}): JsonObject {
  return {
    kind: 'Pod',
    apiVersion: 'v1',
    metadata: { name },
    spec: { containers: [{ name: 'c', image: 'x' }], automountServiceAccountToken: false, ...spec },
  };
}

export const refusal = (message: string, status = 403) => ({ status, message });
