import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { parseAllDocuments } from 'yaml';
import { behaviorOf } from '../../api/kinds/behaviors.ts';
import { formatFieldError } from '../../api/field-errors.ts';
import { customBehavior } from '../../api/structural/custom-kind.ts';
import { pruneObject } from '../../api/structural/prune.ts';
import { structuralOf } from '../../api/structural/schema.ts';
import { defaultFeatures } from '../../api/testing/default-features.ts';
import type { JsonObject } from '../../base/json.ts';
import type { PolicyRule } from '../../generated/types/rbac-v1.ts';
import { configurationName } from './admission/registration.ts';
import { VpaRig } from './testing/vpa-rig.ts';

const file = path.resolve(__dirname, '../../../deploy/add-ons/vpa.yaml');
const objects = parseAllDocuments(readFileSync(file, 'utf8')).map((document) => document.toJS() as JsonObject);
const objectOf = (kind: string, name?: string): JsonObject => {
  const found = objects.find(
    (object) =>
      object['kind'] === kind &&
      (name ?? (object['metadata'] as JsonObject)['name']) === (object['metadata'] as JsonObject)['name'],
  );
  if (found === undefined) throw new Error(`no ${kind} ${name ?? ''} in the manifest`);
  return found;
};

interface DefinedVersion {
  readonly additionalPrinterColumns?: readonly JsonObject[];
  readonly schema: { readonly openAPIV3Schema: JsonObject };
}

function versionOf(definition: JsonObject): DefinedVersion {
  const { versions } = definition['spec'] as unknown as { readonly versions: readonly DefinedVersion[] };
  return versions[0] as DefinedVersion;
}

describe('the CRDs', () => {
  test.each(['verticalpodautoscalers', 'verticalpodautoscalercheckpoints'])('%s is a valid CRD', (plural) => {
    const definition = objectOf('CustomResourceDefinition', `${plural}.autoscaling.k8s.io`);
    const behavior = behaviorOf('apiextensions.k8s.io', 'v1', 'CustomResourceDefinition', defaultFeatures);
    const stored = behavior?.defaults?.(definition) ?? definition;
    const status = { storedVersions: ['v1'] };
    expect((behavior?.validate?.({ ...stored, status }) ?? []).map(formatFieldError)).toEqual([]);
  });

  test('a typical autoscaler is valid and has printer columns', () => {
    const { schema, additionalPrinterColumns: columns = [] } = versionOf(
      objectOf('CustomResourceDefinition', 'verticalpodautoscalers.autoscaling.k8s.io'),
    );
    const structural = structuralOf(schema.openAPIV3Schema);
    const behavior = customBehavior({
      schema: structural,
      hasStatus: true,
      scale: undefined,
      columns,
      selectable: [],
      rules: undefined,
    });
    const autoscaler: JsonObject = {
      apiVersion: 'autoscaling.k8s.io/v1',
      kind: 'VerticalPodAutoscaler',
      metadata: { name: 'flask-app', namespace: 'default', creationTimestamp: '2026-01-01T00:00:00Z' },
      spec: {
        resourcePolicy: {
          containerPolicies: [
            {
              containerName: '*',
              controlledResources: ['cpu'],
              maxAllowed: { cpu: '1000m' },
              minAllowed: { cpu: '100m' },
            },
          ],
        },
        targetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'flask-app-4' },
        updatePolicy: { updateMode: 'Off' },
      },
      status: {
        conditions: [{ type: 'RecommendationProvided', status: 'True' }],
        recommendation: { containerRecommendations: [{ containerName: 'flask-app-4', target: { cpu: '627m' } }] },
      },
    };
    expect(pruneObject(autoscaler, structural).unknown).toEqual([]);
    const wrong = {
      ...autoscaler,
      spec: { ...(autoscaler['spec'] as JsonObject), updatePolicy: { updateMode: 'On' } },
    };
    expect((behavior.validate?.(wrong) ?? []).map(({ field }) => field)).toEqual(['spec.updatePolicy.updateMode']);
    const nowMs = Date.UTC(2026, 0, 1, 0, 5);
    expect(behavior.columns?.map(({ name }) => name)).toEqual([
      'Name',
      'Mode',
      'CPU',
      'Mem',
      'Provided',
      'Age',
      'MinReplicas',
      'OOMSeconds',
    ]);
    expect(behavior.row?.(autoscaler, nowMs).cells.slice(0, 6)).toEqual([
      'flask-app',
      'Off',
      '627m',
      null,
      'True',
      '5m',
    ]);
  });
});

describe('the permissions', () => {
  const rig = new VpaRig();
  beforeAll(async () => {
    rig.autoscale({ updatePolicy: { updateMode: 'InPlaceOrRecreate' } });
    rig.autoscale({ updatePolicy: { updateMode: 'Off' } }, 'lost', 'nobody');
    let resizes = 0;
    rig.api.failNext(1, 422, 'Invalid', (_, url) => url.endsWith('/resize') && resizes++ === 0);
    rig.start();
    await rig.use('900m', '500Mi', 60);
  });
  afterAll(() => rig.end());

  test('suffice for every request of a busy hour', () => {
    const rules = objectOf('ClusterRole')['rules'] as unknown as readonly PolicyRule[];
    const verbs: Readonly<Record<string, string>> = { POST: 'create', PATCH: 'patch', PUT: 'update', DELETE: 'delete' };
    const requested = [...new Set(rig.api.requests)].flatMap((line) => {
      const [method = '', url = ''] = line.split(' ');
      const parts = url.split('/').slice(1);
      const [group = '', rest] = parts[0] === 'api' ? ['', parts.slice(2)] : [parts[1], parts.slice(3)];
      const [plural = '', name, subresource] = rest[0] === 'namespaces' ? rest.slice(2) : rest;
      const resource = subresource === undefined ? plural : `${plural}/${subresource}`;
      const reads = name === undefined ? ['list'] : ['get'];
      return (verbs[method] === undefined ? reads : [verbs[method]]).map((verb) => ({ group, resource, verb }));
    });
    const rejected = requested.filter(
      ({ group, resource, verb }) =>
        !rules.some(
          (rule) =>
            rule.apiGroups?.includes(group) === true &&
            rule.resources?.includes(resource) === true &&
            rule.verbs.includes(verb),
        ),
    );
    expect(rejected).toEqual([]);
    const used = new Set(requested.map(({ resource, verb }) => `${verb} ${resource}`));
    for (const call of ['patch pods/resize', 'create pods/eviction', 'get deployments', 'create events'])
      expect(used).toContain(call);
  });

  test('the webhook has the name that the VPA registers', () => {
    const configuration = objectOf('MutatingWebhookConfiguration');
    expect(configuration['metadata']).toEqual({ name: configurationName });
  });
});
