import { ClientError } from '../../../client/client-error.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { Transport } from '../../../client/transport.ts';
import { getJson } from '../../recording/get-json.ts';
import { idOf } from '../../history/change.ts';
import type { ObjectTable } from '../model/object-table.ts';
import { pathOf, type Collection } from './collection.ts';

type Metadata = Pick<ApiObject, 'metadata'>;

/** A Table, or a plain list from a server that does not support Table output. */
interface TableResponse {
  readonly columnDefinitions?: ObjectTable['columns'];
  readonly rows?: readonly { readonly cells: readonly unknown[]; readonly object: Metadata }[] | null;
  readonly items?: readonly Metadata[] | null;
  readonly message?: string;
}

const accept = 'application/json;as=Table;v=v1;g=meta.k8s.io,application/json';

/** Lists a collection with the columns of `kubectl get`. Only metadata is transferred. Rejects with ClientError. */
export async function readTable(
  transport: Transport,
  collection: Collection,
  signal: AbortSignal,
): Promise<ObjectTable> {
  const { status, body } = await getJson<TableResponse>(transport, pathOf(collection), signal, { accept });
  if (status !== 200) {
    const message = body.message ?? `the server responded with status ${status}`;
    throw new ClientError(status === 403 ? 'forbidden' : 'unavailable', message, { status, reason: '' });
  }
  const { plural, group } = collection.resource;
  const rows = body.rows ?? (body.items ?? []).map((object) => ({ cells: [object.metadata.name], object }));
  return {
    columns: body.columnDefinitions ?? [{ name: 'Name' }],
    rows: rows.map(({ cells, object }) => ({
      id: idOf(plural, group, object),
      metadata: object.metadata,
      cells: () => cells,
    })),
  };
}
