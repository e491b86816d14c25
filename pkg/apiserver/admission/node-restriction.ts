import { at } from '../../api/behavior.ts';
import { isRestrictedNodeLabel } from '../../api/node-labels.ts';
import { errorMessage } from '../../base/errors.ts';
import { isJsonObject, jsonObjects, type JsonObject } from '../../base/json.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../contracts/admission-plugin.ts';
import type { Authorizer } from '../contracts/authorizer.ts';
import { labelsOf } from '../contracts/object-meta.ts';
import { type ServerDeps } from '../contracts/server-deps.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { notFound, resourceName } from '../contracts/api-error.ts';
import { kubeletNodeOf, nodeUserPrefix } from '../contracts/user.ts';
import { apiReference } from '../../api/api-references.ts';
import { requestedSubject } from './certificates.ts';
import { podCertificateProblem } from './node-pod-certificates.ts';
import { audienceProblem } from './node-token-audience.ts';
import { nameFor, forbid, type MutateAttributes } from './plugin.ts';
import { sameJson } from '../../base/same-json.ts';

const leaseNamespace = 'kube-node-lease';
const restrictedResources = new Set([
  'pods.',
  'nodes.',
  'persistentvolumeclaims.',
  'serviceaccounts.',
  'leases.coordination.k8s.io',
  'csinodes.storage.k8s.io',
  'resourceslices.resource.k8s.io',
  'certificatesigningrequests.certificates.k8s.io',
  'podcertificaterequests.certificates.k8s.io',
]);

/** Limits a kubelet to its own Node, Lease, CSINode and pods, and prevents it from extending its permissions. */
export class NodeRestriction implements AdmissionPlugin {
  readonly name = 'NodeRestriction';
  readonly #authorizer: Authorizer;
  readonly #deps: Pick<ServerDeps, 'storage' | 'features'>;
  constructor(authorizer: Authorizer, deps: Pick<ServerDeps, 'storage' | 'features'>) {
    this.#authorizer = authorizer;
    this.#deps = deps;
  }

  handles(
    operation: AdmissionAttributes['operation'],
    { group, resource }: Pick<AdmissionAttributes, 'group' | 'resource'>,
  ): boolean {
    return operation !== 'CONNECT' && restrictedResources.has(`${resource}.${group}`);
  }

  async mutate(attributes: MutateAttributes): Promise<JsonObject> {
    await this.#check(attributes);
    return attributes.object;
  }

  async validate(attributes: AdmissionAttributes): Promise<void> {
    if (attributes.operation === 'DELETE') await this.#check(attributes);
  }

  async #check(attributes: AdmissionAttributes): Promise<void> {
    const node = kubeletNodeOf(attributes.user);
    if (node === undefined) return;
    if (node.name === '') throw forbid(attributes, `could not determine node from user "${attributes.user.name}"`);
    const problem = await this.#problem(node.name, attributes);
    if (problem !== undefined) throw forbid(attributes, problem);
  }

  async #problem(node: string, attributes: AdmissionAttributes): Promise<string | undefined> {
    switch (attributes.resource) {
      case 'nodes':
        return nodeProblem(node, attributes);
      case 'pods':
        return this.#podProblem(node, attributes);
      case 'leases':
        return leaseProblem(node, attributes);
      case 'csinodes':
        return nameFor(attributes) === node
          ? undefined
          : 'can only access CSINode with the same name as the requesting node';
      case 'serviceaccounts':
        return attributes.subresource === 'token' ? this.#tokenProblem(node, attributes) : undefined;
      case 'resourceslices':
        return sliceProblem(node, attributes);
      case 'persistentvolumeclaims':
        return claimProblem(node, attributes);
      case 'certificatesigningrequests':
        return signingProblem(node, attributes);
      case 'podcertificaterequests':
        return podCertificateProblem(node, attributes, this.#authorizer, this.#deps);
      default:
        return undefined;
    }
  }

  async #podProblem(node: string, attributes: AdmissionAttributes): Promise<string | undefined> {
    const { operation, subresource, object, oldObject } = attributes;
    if (subresource === '') {
      if (operation === 'CREATE') return this.#mirrorPodProblem(node, object);
      if (operation !== 'DELETE') return undefined;
      const pod = oldObject ?? (await this.#pod(attributes));
      return pod === undefined || at(pod, 'spec', 'nodeName') === node
        ? undefined
        : `node "${node}" can only delete pods with spec.nodeName set to itself`;
    }
    if (subresource === 'status') {
      if (at(oldObject, 'spec', 'nodeName') !== node)
        return `node "${node}" can only update pod status for pods with spec.nodeName set to itself`;
      const changed = (...path: readonly string[]): boolean =>
        !sameJson(emptyAsAbsent(at(oldObject, ...path)), emptyAsAbsent(at(object, ...path)));
      if (changed('metadata', 'labels')) return `node "${node}" cannot update labels through pod status`;
      if (changed('status', 'resourceClaimStatuses')) return `node "${node}" cannot update resource claim statues`;
      if (changed('status', 'extraNodeAllocatableResources')) {
        return `node "${node}" cannot update extra node allocatable resources`;
      }
      return changed('status', 'extendedResourceClaimStatus')
        ? `node "${node}" cannot update extended resource claim status`
        : undefined;
    }
    if (subresource === 'eviction') {
      const pod = await this.#pod(attributes);
      return pod === undefined || at(pod, 'spec', 'nodeName') === node
        ? undefined
        : `node ${node} can only evict pods with spec.nodeName set to itself`;
    }
    return `unexpected pod subresource "${subresource}", only 'status' and 'eviction' are allowed`;
  }

  async #mirrorPodProblem(node: string, object: JsonObject | undefined): Promise<string | undefined> {
    if (object === undefined) return undefined;
    if (at(object, 'metadata', 'annotations', 'kubernetes.io/config.mirror') === undefined)
      return `pod does not have "kubernetes.io/config.mirror" annotation, node "${node}" can only create mirror pods`;
    if (at(object, 'spec', 'nodeName') !== node)
      return `node "${node}" can only create pods with spec.nodeName set to itself`;
    const owners = jsonObjects(at(object, 'metadata', 'ownerReferences'));
    if (owners.length > 1) return `node "${node}" can only create pods with a single owner reference set to itself`;
    const [owner] = owners;
    if (owner?.['apiVersion'] !== 'v1' || owner['kind'] !== 'Node' || owner['name'] !== node)
      return `node "${node}" can only create pods with an owner reference set to itself`;
    if (owner['controller'] !== true)
      return `node "${node}" can only create pods with a controller owner reference set to itself`;
    if (owner['blockOwnerDeletion'] === true)
      return `node "${node}" must not set blockOwnerDeletion on an owner reference`;
    const stored = await this.#deps.storage.get(storedAt('', 'nodes'), { namespace: '', name: node });
    if (stored === undefined) throw notFound(resourceName('', 'node'), node);
    const uid = at(stored.object, 'metadata', 'uid');
    if (owner['uid'] !== uid) return `node ${node} UID mismatch: expected ${String(owner['uid'])} got ${String(uid)}`;
    const named = apiReference(object);
    return named === undefined ? undefined : `node "${node}" can not create pods that reference ${named}`;
  }

  async #tokenProblem(node: string, attributes: AdmissionAttributes): Promise<string | undefined> {
    const { object, namespace } = attributes;
    const reference = at(object, 'spec', 'boundObjectRef');
    if (
      !isJsonObject(reference) ||
      reference['apiVersion'] !== 'v1' ||
      reference['kind'] !== 'Pod' ||
      (reference['name'] ?? '') === ''
    )
      return 'node requested token not bound to a pod';
    if ((reference['uid'] ?? '') === '') return 'node requested token with a pod binding without a uid';
    const pod = await this.#deps.storage.get(storedAt('', 'pods'), { namespace, name: String(reference['name']) });
    if (pod === undefined) throw notFound(resourceName('', 'pod'), String(reference['name']));
    if (at(pod.object, 'metadata', 'uid') !== reference['uid'])
      return `the UID in the bound object reference (${String(reference['uid'])}) does not match the UID in record. The object might have been deleted and then recreated`;
    if (at(pod.object, 'spec', 'nodeName') !== node)
      return 'node requested token bound to a pod scheduled on a different node';
    return audienceProblem(attributes, pod.object, this.#authorizer, this.#deps);
  }

  async #pod({ namespace, name }: AdmissionAttributes): Promise<JsonObject | undefined> {
    return (await this.#deps.storage.get(storedAt('', 'pods'), { namespace, name }, { match: 'any' }))?.object;
  }
}

function nodeProblem(node: string, attributes: AdmissionAttributes): string | undefined {
  const { operation, object, oldObject } = attributes;
  const name = nameFor(attributes);
  if (name !== node) return `node "${node}" is not allowed to modify node "${name}"`;
  const source = at(object, 'spec', 'configSource');
  if (source !== undefined && !sameJson(source, at(oldObject, 'spec', 'configSource'))) {
    const action = operation === 'CREATE' ? 'create pods with a' : 'update configSource to a new';
    return `node "${node}" is not allowed to ${action} non-nil configSource`;
  }
  if (operation === 'CREATE') {
    const rejected = Object.keys(labelsOf(object)).filter(isRestrictedNodeLabel).sort();
    return rejected.length === 0
      ? undefined
      : `node "${node}" is not allowed to set the following labels: ${rejected.join(', ')}`;
  }
  if (operation !== 'UPDATE') return undefined;
  if (!sameJson(emptyAsAbsent(at(object, 'spec', 'taints')), emptyAsAbsent(at(oldObject, 'spec', 'taints'))))
    return `node "${node}" is not allowed to modify taints`;
  const owners = (from: JsonObject | undefined): JsonObject[string] =>
    emptyAsAbsent(at(from, 'metadata', 'ownerReferences'));
  if (!sameJson(owners(object), owners(oldObject))) return `node "${node}" is not allowed to modify ownerReferences`;
  const before = labelsOf(oldObject);
  const after = labelsOf(object);
  const rejected = [...new Set([...Object.keys(before), ...Object.keys(after)])]
    .filter((key) => before[key] !== after[key] && isRestrictedNodeLabel(key))
    .sort();
  return rejected.length === 0 ? undefined : `is not allowed to modify labels: ${rejected.join(', ')}`;
}

function emptyAsAbsent(value: JsonObject[string]): JsonObject[string] {
  return Array.isArray(value) && value.length === 0 ? undefined : (value ?? undefined);
}

function leaseProblem(node: string, attributes: AdmissionAttributes): string | undefined {
  if (attributes.namespace !== leaseNamespace)
    return `can only access leases in the "${leaseNamespace}" system namespace`;
  return nameFor(attributes) === node
    ? undefined
    : 'can only access node lease with the same name as the requesting node';
}

function sliceProblem(node: string, { operation, object, oldObject }: AdmissionAttributes): string | undefined {
  if (operation === 'CREATE' && at(object, 'spec', 'nodeName') !== node)
    return 'can only create ResourceSlice with the same NodeName as the requesting node';
  if (operation === 'DELETE' && oldObject !== undefined && at(oldObject, 'spec', 'nodeName') !== node)
    return 'can only delete ResourceSlice with the same NodeName as the requesting node';
  return undefined;
}

/** A node may only update the file system size of a claim, in its status. */
function claimProblem(
  node: string,
  { operation, subresource, object, oldObject }: AdmissionAttributes,
): string | undefined {
  if (subresource !== 'status') return 'may only update PVC status';
  if (operation !== 'UPDATE') return `unexpected operation "${operation}"`;
  const rest = (claim: JsonObject | undefined): JsonObject => {
    const {
      resourceVersion: _version,
      managedFields: _fields,
      ...metadata
    } = isJsonObject(claim?.['metadata']) ? claim['metadata'] : {};
    const {
      capacity: _capacity,
      conditions: _conditions,
      allocatedResources: _allocated,
      allocatedResourceStatuses: _statuses,
      ...status
    } = isJsonObject(claim?.['status']) ? claim['status'] : {};
    return { ...claim, metadata, status };
  };
  const [next, before] = [rest(object), rest(oldObject)];
  const changed = Object.keys({ ...next, ...before }).filter((part) => !sameJson(next[part], before[part]));
  return changed.length === 0
    ? undefined
    : `node "${node}" is not allowed to update fields other than status.quantity and status.conditions: ${changed.sort().join(', ')}`;
}

/** A node may only request certificates in its own name. */
async function signingProblem(node: string, { operation, object }: AdmissionAttributes): Promise<string | undefined> {
  if (
    operation !== 'CREATE' ||
    !['kubernetes.io/kubelet-serving', 'kubernetes.io/kube-apiserver-client-kubelet'].includes(
      String(at(object, 'spec', 'signerName')),
    )
  )
    return undefined;
  try {
    const { commonName } = requestedSubject(object);
    return commonName === `${nodeUserPrefix}${node}`
      ? undefined
      : `can only create a node CSR with CN=${nodeUserPrefix}${node}`;
  } catch (err) {
    return `unable to parse csr: ${errorMessage(err)}`;
  }
}
