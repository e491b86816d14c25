import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import type { ConfigDocument } from './read-documents.ts';
import { apiVersion } from './kinds.ts';

/** v1beta3 stores arguments in a map, where order is not significant. */
function argumentList(value: JsonValue | undefined): JsonValue | undefined {
  if (!isJsonObject(value)) return value;
  return Object.entries(value)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, text]) => ({ name, value: text ?? '' }));
}

function withList(owner: JsonValue | undefined, field: string): JsonValue | undefined {
  return isJsonObject(owner) && owner[field] !== undefined ? { ...owner, [field]: argumentList(owner[field]) } : owner;
}

function replace(
  fields: JsonObject,
  name: string,
  change: (value: JsonValue | undefined) => JsonValue | undefined,
): JsonObject {
  return fields[name] === undefined ? fields : { ...fields, [name]: change(fields[name]) };
}

interface Moved {
  readonly value: JsonObject;
  readonly timeout?: JsonValue | undefined;
}

function takeTimeout(owner: JsonValue | undefined, field: string): Moved {
  if (!isJsonObject(owner)) return { value: {} };
  const { [field]: timeout, ...value } = owner;
  return { value, timeout };
}

/**
 * Converts v1beta3 documents to v1beta4. The control plane timeout moves from ClusterConfiguration to
 * InitConfiguration, and the discovery timeout from `discovery` to `timeouts`.
 */
export function fromV1beta3(documents: readonly ConfigDocument[]): readonly ConfigDocument[] {
  let controlPlaneTimeout: JsonValue | undefined;
  const converted = documents.map((document): ConfigDocument => {
    if (document.apiVersion !== 'kubeadm.k8s.io/v1beta3') return document;
    let fields = replace(document.fields, 'nodeRegistration', (node) => withList(node, 'kubeletExtraArgs'));
    if (document.kind === 'ClusterConfiguration') {
      const server = takeTimeout(fields['apiServer'], 'timeoutForControlPlane');
      controlPlaneTimeout = server.timeout;
      fields = replace(fields, 'apiServer', () => server.value);
      for (const name of ['apiServer', 'controllerManager', 'scheduler'])
        fields = replace(fields, name, (component) => withList(component, 'extraArgs'));
      fields = replace(fields, 'etcd', (etcd) =>
        isJsonObject(etcd) ? replace(etcd, 'local', (local) => withList(local, 'extraArgs')) : etcd,
      );
    }
    if (document.kind === 'JoinConfiguration') {
      const { value, timeout } = takeTimeout(fields['discovery'], 'timeout');
      if (timeout !== undefined) fields = { ...fields, discovery: value, timeouts: { discovery: timeout } };
    }
    return { ...document, apiVersion, fields };
  });
  if (controlPlaneTimeout === undefined) return converted;
  const timeouts = { controlPlaneComponentHealthCheck: controlPlaneTimeout };
  return converted.some(({ kind }) => kind === 'InitConfiguration')
    ? converted.map((document) =>
        document.kind === 'InitConfiguration' && document.fields['timeouts'] === undefined
          ? { ...document, fields: { ...document.fields, timeouts } }
          : document,
      )
    : [...converted, { apiVersion, kind: 'InitConfiguration', fields: { timeouts } }];
}
