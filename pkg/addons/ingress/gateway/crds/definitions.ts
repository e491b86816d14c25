import type { JsonObject } from '../../../../base/json.ts';
import { backendTlsPolicySchema } from './policy-schemas.ts';
import { gatewayClassSchema, gatewaySchema, listenerSetSchema, referenceGrantSchema } from './gateway-schemas.ts';
import { grpcRouteSchema, httpRouteSchema, portRouteSchema, tlsRouteSchema } from './route-schemas.ts';
import { gatewayGroupName, object, type Schema } from './schema-parts.ts';

/** The release of the Gateway API whose standard channel these definitions follow. */
export const bundleVersion = 'v1.7.1';
export const versionAnnotation = `${gatewayGroupName}/bundle-version`;
export const channelAnnotation = `${gatewayGroupName}/channel`;
const approval = 'https://github.com/kubernetes-sigs/gateway-api/pull/5371';

type Column = readonly [name: string, jsonPath: string, priority?: number];

interface Definition {
  readonly kind: string;
  readonly plural: string;
  readonly shortNames?: readonly string[];
  readonly clusterScoped?: true;
  /** The first is the storage version, and the one that the controller reads. */
  readonly versions: readonly string[];
  /** Not served; an older Gateway API release may have stored objects in it. */
  readonly formerVersion?: string;
  /**
   * Stores objects in the former version. The API server rejects a CRD that lacks a stored version, so this lets users
   * install a release in which the kind is alpha.
   */
  readonly storesFormer?: true;
  readonly labels?: Readonly<Record<string, string>>;
  readonly columns: readonly Column[];
  readonly schema: { readonly spec: Schema; readonly status?: Schema };
}

const age: Column = ['Age', '.metadata.creationTimestamp'];
const conditionColumn = (type: string): Column => [type, `.status.conditions[?(@.type=="${type}")].status`];

const rows: readonly Definition[] = [
  {
    kind: 'GatewayClass',
    plural: 'gatewayclasses',
    shortNames: ['gc'],
    clusterScoped: true,
    versions: ['v1', 'v1beta1'],
    columns: [
      ['Controller', '.spec.controllerName'],
      conditionColumn('Accepted'),
      age,
      ['Description', '.spec.description', 1],
    ],
    schema: gatewayClassSchema,
  },
  {
    kind: 'Gateway',
    plural: 'gateways',
    shortNames: ['gtw'],
    versions: ['v1', 'v1beta1'],
    columns: [
      ['Class', '.spec.gatewayClassName'],
      ['Address', '.status.addresses[*].value'],
      conditionColumn('Programmed'),
      age,
    ],
    schema: gatewaySchema,
  },
  {
    kind: 'HTTPRoute',
    plural: 'httproutes',
    versions: ['v1', 'v1beta1'],
    columns: [['Hostnames', '.spec.hostnames'], age],
    schema: httpRouteSchema,
  },
  {
    kind: 'GRPCRoute',
    plural: 'grpcroutes',
    versions: ['v1'],
    columns: [['Hostnames', '.spec.hostnames'], age],
    schema: grpcRouteSchema,
  },
  {
    kind: 'TLSRoute',
    plural: 'tlsroutes',
    versions: ['v1'],
    formerVersion: 'v1alpha2',
    storesFormer: true,
    columns: [age],
    schema: tlsRouteSchema,
  },
  {
    kind: 'TCPRoute',
    plural: 'tcproutes',
    versions: ['v1'],
    formerVersion: 'v1alpha2',
    storesFormer: true,
    columns: [age],
    schema: portRouteSchema,
  },
  {
    kind: 'UDPRoute',
    plural: 'udproutes',
    versions: ['v1'],
    formerVersion: 'v1alpha2',
    storesFormer: true,
    columns: [age],
    schema: portRouteSchema,
  },
  {
    kind: 'ListenerSet',
    plural: 'listenersets',
    shortNames: ['lset'],
    versions: ['v1'],
    columns: [conditionColumn('Accepted'), conditionColumn('Programmed'), age],
    schema: listenerSetSchema,
  },
  {
    kind: 'BackendTLSPolicy',
    plural: 'backendtlspolicies',
    shortNames: ['btlspolicy'],
    versions: ['v1'],
    formerVersion: 'v1alpha3',
    labels: { [`${gatewayGroupName}/policy`]: 'Direct' },
    columns: [age],
    schema: backendTlsPolicySchema,
  },
  {
    kind: 'ReferenceGrant',
    plural: 'referencegrants',
    shortNames: ['refgrant'],
    versions: ['v1beta1', 'v1'],
    columns: [age],
    schema: referenceGrantSchema,
  },
];

function definition({ kind, plural, shortNames, clusterScoped, columns, schema, ...more }: Definition): JsonObject {
  const versions = [...more.versions, ...(more.formerVersion === undefined ? [] : [more.formerVersion])];
  const meta = { apiVersion: { type: 'string' }, kind: { type: 'string' }, metadata: { type: 'object' } };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: {
      name: `${plural}.${gatewayGroupName}`,
      annotations: {
        'api-approved.kubernetes.io': approval,
        [versionAnnotation]: bundleVersion,
        [channelAnnotation]: 'standard',
      },
      ...(more.labels !== undefined && { labels: more.labels }),
    },
    spec: {
      group: gatewayGroupName,
      names: {
        categories: ['gateway-api'],
        kind,
        listKind: `${kind}List`,
        plural,
        singular: kind.toLowerCase(),
        ...(shortNames !== undefined && { shortNames }),
      },
      scope: clusterScoped === true ? 'Cluster' : 'Namespaced',
      versions: versions.map((name, at) => ({
        name,
        served: name !== more.formerVersion,
        storage: more.storesFormer === true ? name === more.formerVersion : at === 0,
        additionalPrinterColumns: columns.map(([title, jsonPath, priority]) => ({
          name: title,
          jsonPath,
          type: title === 'Age' ? 'date' : 'string',
          ...(priority !== undefined && { priority }),
        })),
        schema: { openAPIV3Schema: object({ ...meta, ...schema }, ['spec']) },
        ...(schema.status !== undefined && { subresources: { status: {} } }),
      })),
    },
  };
}

/** Returns the CRDs of the standard channel, in dependency order. */
export function gatewayDefinitions(): readonly JsonObject[] {
  return rows.map(definition);
}

export function servedVersions({ spec }: JsonObject): readonly string[] {
  const { versions } = spec as { readonly versions: readonly { readonly name: string; readonly served: boolean }[] };
  return versions.filter(({ served }) => served).map(({ name }) => name);
}
