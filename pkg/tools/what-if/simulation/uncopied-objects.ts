import { parseRequestInfo } from '../../../apiserver/contracts/request-info.ts';
import { qualifiedResource } from '../../../apiserver/contracts/stored-resources.ts';
import { jsonTransportResponse, readText, type Transport } from '../../../client/transport.ts';

/** Detects requests for resources that were not copied. A 404 for these says nothing about the real cluster. */
export class UncopiedObjects {
  /** The requested resources, such as configmaps. */
  readonly resources = new Set<string>();
  readonly #copied: ReadonlySet<string>;
  constructor(copied: ReadonlySet<string>) {
    this.#copied = copied;
  }

  /** Wraps a transport so that deleting such an object succeeds. */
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
        return jsonTransportResponse(
          200,
          JSON.stringify({ apiVersion: 'v1', kind: 'Status', metadata: {}, status: 'Success' }),
        );
      },
    };
  }
}
