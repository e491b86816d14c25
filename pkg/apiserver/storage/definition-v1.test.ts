import type { JsonObject } from '../../base/json.ts';
import { definitionInV1 } from './definition-v1.ts';
import { recordedFacts } from '../../base/testing/recorded.ts';

const older = (spec: JsonObject): JsonObject => ({
  kind: 'CustomResourceDefinition',
  apiVersion: 'apiextensions.k8s.io/v1beta1',
  metadata: { name: 'bars.c.example' },
  spec,
});
const names = { plural: 'bars', kind: 'Bar' };

test('fields for all versions are copied to each version without its own', () => {
  const stored = older({
    group: 'c.example',
    names,
    scope: 'Namespaced',
    validation: { openAPIV3Schema: { type: 'object' } },
    subresources: { status: {} },
    additionalPrinterColumns: [{ name: 'A', type: 'string', JSONPath: '.spec.a' }],
    versions: [
      { name: 'v1', served: true, storage: true },
      { name: 'v2', served: false, storage: false, schema: { openAPIV3Schema: { type: 'string' } } },
    ],
    preserveUnknownFields: false,
  });
  const shared = {
    subresources: { status: {} },
    additionalPrinterColumns: [{ name: 'A', type: 'string', jsonPath: '.spec.a' }],
  };
  expect(definitionInV1(stored)).toEqual({
    kind: 'CustomResourceDefinition',
    apiVersion: 'apiextensions.k8s.io/v1',
    metadata: { name: 'bars.c.example' },
    spec: {
      group: 'c.example',
      names,
      scope: 'Namespaced',
      versions: [
        { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } }, ...shared },
        { name: 'v2', served: false, storage: false, schema: { openAPIV3Schema: { type: 'string' } }, ...shared },
      ],
    },
  });
});

test('a single version without a list, the old default for unknown fields, and conversion by webhook', () => {
  const stored = older({
    group: 'c.example',
    names,
    scope: 'Cluster',
    version: 'v1',
    conversion: {
      strategy: 'Webhook',
      webhookClientConfig: { url: 'https://c.example' },
      conversionReviewVersions: ['v1'],
    },
  });
  expect(definitionInV1(stored)['spec']).toEqual({
    group: 'c.example',
    names,
    scope: 'Cluster',
    versions: [{ name: 'v1', served: true, storage: true }],
    conversion: {
      strategy: 'Webhook',
      webhook: { clientConfig: { url: 'https://c.example' }, conversionReviewVersions: ['v1'] },
    },
    preserveUnknownFields: true,
  });
});

test('a CRD stored by a real server converts to what that server served', () => {
  const { stored } = recordedFacts<{
    readonly stored: readonly { readonly kind: string; readonly stored: string; readonly json: JsonObject }[];
  }>('wire-samples');
  const sample = stored.find(({ kind }) => kind === 'CustomResourceDefinition');
  const made = definitionInV1(JSON.parse(sample?.stored ?? '{}') as JsonObject);
  expect(JSON.stringify(made['spec'])).toBe(JSON.stringify(sample?.json['spec']));
});
