import type { VirtualResource } from '../contracts/handlers.ts';
import { subresourceRow } from '../resources/served-resource.ts';
import { builtInSchema } from '../resources/kind-schema.ts';
import { typeNameOf } from '../../api/codec/find-type.ts';
import { attributesOf } from '../contracts/request-attributes.ts';
import { decodeBody } from '../objects/decode.ts';
import { warn, type ApiResponse } from '../responses/exchange.ts';
import { type Target } from '../objects/target.ts';
import { admit, mutate } from '../objects/write-steps.ts';
import { creationAttributes } from '../objects/creation.ts';
import { withManagedFields } from '../objects/managed-fields.ts';
import { parseWriteOptions } from '../objects/request-options.ts';
import { partialMetadata } from '../responses/table.ts';
import { must } from '../../base/assert.ts';
import { checkNamespace, metaText, withoutSystemFields } from '../contracts/object-meta.ts';
import { inSlices } from '../responses/slices.ts';
import { withoutRepeatedOwners } from '../objects/repeated-owners.ts';

/** Handles POST to a resource that computes a response and stores nothing. */
export async function createVirtual(target: Target, handler: VirtualResource): Promise<ApiResponse> {
  const { exchange, served, server, subresource, representation } = target;
  const row = subresource === '' ? undefined : subresourceRow(served, subresource);
  const group = row === undefined || row.group === '' ? served.group : row.group;
  const version = row === undefined || row.version === '' ? served.version : row.version;
  const kind = row?.kind ?? served.kind;
  const options = parseWriteOptions(exchange.info.query, 'CreateOptions');
  const decoded = await decodeBody(
    exchange,
    {
      group,
      version,
      kind,
      schema: builtInSchema(
        must(typeNameOf(group, version, kind), 'a virtual resource has a type'),
        server.table.features,
      ),
    },
    options.fieldValidation,
  );
  const placed = checkNamespace(
    withoutRepeatedOwners(exchange, subresource === '' ? withoutSystemFields(decoded) : decoded, false),
    served.namespaced,
    target.namespace,
  );
  const attributes = creationAttributes(target, target.name || metaText(placed, 'name'), placed, options);
  const body = await mutate(
    server,
    attributes,
    subresource === '' ? await inSlices(exchange, withManagedFields(target, placed, undefined, options)) : placed,
  );
  await admit(server, { ...attributes, object: body });
  const object = await handler.create({
    attributes: attributesOf(exchange.info, exchange.user),
    query: exchange.info.query,
    body,
    dryRun: options.dryRun,
    warn: (text) => warn(exchange, text),
    signal: exchange.cancellation.signal,
  });
  const { transform } = representation;
  return {
    kind: 'object',
    status: 201,
    object: transform === undefined ? object : partialMetadata(object, transform.version),
    representation,
  };
}
