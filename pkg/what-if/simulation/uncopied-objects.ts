import { parseRequestInfo } from '../../apiserver/contracts/request-info.ts';
import { qualifiedResource } from '../../apiserver/contracts/stored-resources.ts';
import type { Transport } from '../../client/transport.ts';
import { jsonResponse, readText } from './responses.ts';

/** Notices when a command names objects that the copy cannot have. That they are not found says nothing of the cluster. */
export class UncopiedObjects {
  /** The resources of these objects, such as configmaps. */
  readonly resources = new Set<string>();
  readonly #copied: ReadonlySet<string>;
  constructor(copied: ReadonlySet<string>) {
    this.#copied = copied;
  }

  /** Returns the transport on which deleting such an object succeeds. */
  over(transport: Transport): Transport {
    return {
      close: () => transport.close(),
      send: async (request) => {
        const response = await transport.send(request);
        if (response.status !== 404) return response;
        const { group, resource, name } = parseRequestInfo(request.method, request.path);
        if (name === '' || this.#copied.has(qualifiedResource(group, resource))) return response;
        this.resources.add(qualifiedResource(group, resource));
        if (request.method !== 'DELETE') return response;
        await readText(response);
        return jsonResponse(200, JSON.stringify({ apiVersion: 'v1', kind: 'Status', metadata: {}, status: 'Success' }));
      },
    };
  }
}
