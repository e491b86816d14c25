/** Reads the YAML of a kind file as kind does. */
import { readTypedYaml, readYaml } from '../../../api/yaml/read-yaml.ts';
import type { YamlType } from '../../../api/yaml/tree-to-typed.ts';
import { attempt } from '../../../base/errors.ts';
import { isJsonObject, type JsonValue } from '../../../base/json.ts';

export const kindApiVersion = 'kind.x-k8s.io/v1alpha4';

const listOf = (fields: Readonly<Record<string, YamlType>>): YamlType => ({ list: { fields } });

const patchFields = {
  kubeadmConfigPatches: { list: 'string' },
  kubeadmConfigPatchesJSON6902: listOf({
    group: 'string',
    version: 'string',
    kind: 'string',
    patch: 'string',
    // Only kind's earlier API versions have these two.
    name: 'string',
    namespace: 'string',
  }),
} as const;

const nodes = listOf({
  role: 'string',
  image: 'string',
  labels: { map: 'string' },
  extraMounts: listOf({
    containerPath: 'string',
    hostPath: 'string',
    readOnly: 'boolean',
    selinuxRelabel: 'boolean',
    propagation: 'string',
  }),
  extraPortMappings: listOf({ containerPort: 'int32', hostPort: 'int32', listenAddress: 'string', protocol: 'string' }),
  // Only forks of kind have this field.
  gpus: 'string',
  ...patchFields,
});

const networking: YamlType = {
  fields: {
    ipFamily: 'string',
    apiServerPort: 'int32',
    apiServerAddress: 'string',
    podSubnet: 'string',
    serviceSubnet: 'string',
    disableDefaultCNI: 'boolean',
    kubeProxyMode: 'string',
    dnsSearch: { list: 'string' },
  },
};

const cluster: YamlType = {
  fields: {
    apiVersion: 'string',
    kind: 'string',
    name: 'string',
    nodes,
    networking,
    featureGates: { map: 'boolean' },
    runtimeConfig: { map: 'string' },
    ...patchFields,
    containerdConfigPatches: { list: 'string' },
    containerdConfigPatchesJSON6902: { list: 'string' },
  },
};

export function isKindFile(content: Uint8Array | string): boolean {
  const heading = attempt(() => readTypedYaml(content, { fields: { apiVersion: 'string' }, ignoresOthers: true }));
  return isJsonObject(heading) && heading['apiVersion'] === kindApiVersion;
}

/** Returns the first document, without the fields that have their zero value. Throws YamlError. */
export const decodeKindFile = (content: Uint8Array | string): JsonValue => readTypedYaml(content, cluster);

/** Returns the documents of an entry of kubeadmConfigPatches that are not empty. Throws YamlError. */
export function patchDocuments(text: string): readonly JsonValue[] {
  // kind drops the rest of a separator's line, and the line break before it.
  const documents = text.split(/\n---[^\n]*\n?/).map((document) => readYaml(document));
  return documents.filter((document) => document !== null);
}
