import { at, type FieldError } from '../../api/behavior.ts';
import { setCondition } from '../../api/meta/conditions.ts';
import { metadataOf } from '../../api/meta/accessors.ts';
import { formatTime } from '../../api/meta/time.ts';
import { isJsonObject, type JsonObject, type JsonValue, objectOrEmpty } from '../../base/json.ts';
import { must } from '../../base/assert.ts';
import { ApiError, badRequest, notFound, plainError } from '../contracts/api-error.ts';
import { admit, mutate } from '../objects/write-steps.ts';
import { decodeBody, type ExpectedKind } from '../objects/decode.ts';
import type { ApiResponse } from '../responses/exchange.ts';
import { creationAttributes } from '../objects/creation.ts';
import type { Target } from '../objects/target.ts';
import { checkNamespace, metaText, setMeta } from '../contracts/object-meta.ts';
import { statusMetadata } from '../contracts/status.ts';
import { parseWriteOptions } from '../objects/request-options.ts';
import { builtInSchema } from '../resources/kind-schema.ts';
import { typeNameOf } from '../../api/codec/find-type.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import type { Subresource } from './subresource.ts';
import type { Features } from '../../api/features/features.ts';
import { invalidAll } from '../../api/field-errors.ts';
import { validateAnnotations, validateLabels } from '../../api/meta/validate.ts';
import { checkDns1123Subdomain } from '../../api/names.ts';
import type { ObjectMeta } from '../../generated/types/meta-v1.ts';

function bindingKind(features: Features): ExpectedKind {
  const schema = builtInSchema(must(typeNameOf('', 'v1', 'Binding'), 'Binding is a built-in kind'), features);
  return { group: '', version: 'v1', kind: 'Binding', schema };
}

const pods = { group: '', resource: 'pods', qualified: 'pods' };

function targetErrors(binding: JsonObject, features: Features): readonly string[] {
  const kind = at(binding, 'target', 'kind') ?? '';
  const name = at(binding, 'target', 'name') ?? '';
  return [
    ...(kind === '' || kind === 'Node'
      ? []
      : [`target.kind: Unsupported value: ${JSON.stringify(kind)}: supported values: "Node", "<empty>"`]),
    ...(name === '' ? ['target.name: Required value'] : []),
    ...(features.atLeast('1.37') ? valueErrors(binding, kind === '' || kind === 'Node' ? String(name) : '') : []).map(
      ({ field, message }) => `${field}: ${message}`,
    ),
  ];
}

/** Validates the values that are copied to the pod, which could not be updated if they were invalid. */
function valueErrors(binding: JsonObject, node: string): readonly FieldError[] {
  const { labels, annotations } = metadataOf(binding) as ObjectMeta;
  return [
    ...(node === '' ? [] : invalidAll('target.name', node, checkDns1123Subdomain(node))),
    ...validateAnnotations('metadata.annotations', annotations),
    ...validateLabels('metadata.labels', labels),
  ];
}

function conflict(name: string, cause: string): ApiError {
  return new ApiError(409, 'Conflict', `Operation cannot be fulfilled on pods/binding "${name}": ${cause}`, {
    name,
    kind: 'pods/binding',
  });
}

/**
 * Assigns the pod to the node of the binding. Throws 409 for a pod that has a node, is being deleted, or has scheduling
 * gates.
 */
function assignNode(pod: JsonObject, binding: JsonObject, now: string, features: Features): JsonObject {
  const name = metaText(pod, 'name');
  const wanted = metadataOf(binding);
  const preconditions = { uid: 'UID', resourceVersion: 'ResourceVersion' } as const;
  for (const [field, text] of Object.entries(preconditions)) {
    const [requested, own] = [metaText(binding, field), metaText(pod, field)];
    if (requested !== '' && requested !== own)
      throw conflict(
        name,
        `Precondition failed: ${text} in precondition: ${requested}, ${text} in object meta: ${own}`,
      );
  }
  if (typeof metadataOf(pod)['deletionTimestamp'] === 'string')
    throw conflict(name, `pod ${name} is being deleted, cannot be assigned to a host`);
  const node = at(pod, 'spec', 'nodeName');
  if (typeof node === 'string' && node !== '')
    throw conflict(name, `pod ${name} is already assigned to node ${JSON.stringify(node)}`);
  const gates = at(pod, 'spec', 'schedulingGates');
  if (Array.isArray(gates) && gates.length > 0) throw conflict(name, `pod ${name} has non-empty .spec.schedulingGates`);
  const given = isJsonObject(wanted['annotations']) ? wanted['annotations'] : {};
  const own = metadataOf(pod)['annotations'];
  const annotations = { ...(isJsonObject(own) ? own : {}), ...given };
  const labels = {
    ...objectOrEmpty(metadataOf(pod)['labels']),
    ...(features.enabled('PodTopologyLabelsAdmission') && objectOrEmpty(wanted['labels'])),
  };
  const spec = { ...(pod['spec'] as JsonObject), nodeName: at(binding, 'target', 'name') };
  // The nominated node no longer matters once the pod has a node.
  const { nominatedNodeName: _, ...cleared } = objectOrEmpty(pod['status']);
  const status = features.enabled('ClearingNominatedNodeNameAfterBinding') ? cleared : objectOrEmpty(pod['status']);
  const bound = { ...pod, spec, status: { ...status, conditions: scheduled(at(pod, 'status', 'conditions'), now) } };
  return setMeta(bound, {
    ...(Object.keys(annotations).length === 0 ? {} : { annotations }),
    ...(Object.keys(labels).length === 0 ? {} : { labels }),
  });
}

function scheduled(conditions: JsonValue | undefined, now: string): readonly JsonValue[] {
  const condition = { type: 'PodScheduled', status: 'True', lastProbeTime: null, lastTransitionTime: now };
  return setCondition(conditions as readonly (typeof condition)[] | undefined, condition);
}

/** Handles POST to pods/binding, and to bindings with the pod's name in the body. Returns a Status. */
async function bind(target: Target): Promise<ApiResponse> {
  const { exchange, server, namespace, representation } = target;
  const options = parseWriteOptions(exchange.info.query, 'CreateOptions');
  const expected = bindingKind(server.table.features);
  const decoded = checkNamespace(await decodeBody(exchange, expected, options.fieldValidation), true, namespace);
  const name = target.name === '' ? metaText(decoded, 'name') : target.name;
  const attributes = creationAttributes(target, name, decoded, options);
  const binding = await mutate(server, attributes, decoded);
  if (metaText(binding, 'name') !== name) throw badRequest('name in URL does not match name in Binding object');
  const errors = targetErrors(binding, server.table.features);
  if (errors.length > 0) throw plainError(errors.length === 1 ? (errors[0] as string) : `[${errors.join(', ')}]`);
  await admit(server, { ...attributes, object: binding });
  if (name === '') throw badRequest('Name parameter required.');
  const now = formatTime(server.clock.nowMs());
  const resource = storedAt('', 'pods');
  const key = { namespace, name };
  let resourceVersion = '';
  if (options.dryRun) {
    const stored = await server.storage.get(resource, key);
    if (stored === undefined) throw notFound(pods, name);
    assignNode(stored.object, binding, now, server.table.features);
  } else {
    const bound = await server.storage.update(resource, key, (current) => {
      if (current === undefined) throw notFound(pods, name);
      return assignNode(current.object, binding, now, server.table.features);
    });
    resourceVersion = String(bound.revision);
  }
  const metadata = statusMetadata(resourceVersion, server.table.features);
  const object = { kind: 'Status', apiVersion: 'v1', metadata, status: 'Success', code: 201 };
  return {
    kind: 'object',
    status: 201,
    object,
    representation: { format: representation.format, pretty: representation.pretty },
  };
}

export function bindingSubresource(): Subresource {
  return { create: bind };
}
