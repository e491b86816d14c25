/** Follows the call with which a client of BuildKit runs a build. */
import protobuf from 'protobufjs/light.js';
import type { BuildEngine } from './build-engine.ts';
import { deliverImages } from './naming-request.ts';
import type { CallHooks } from './grpc-relay.ts';
import { messageFilter } from './message-filter.ts';
import { exportedNames, type Exporter } from './produced-images.ts';

/** Clients before BuildKit 0.13 have their only exporter in the request itself. */
interface SolveRequest extends Exporter {
  readonly exporters: readonly Exporter[];
}

interface SolveResponse {
  readonly results: Readonly<Record<string, string>>;
}

const map = (id: number): protobuf.IMapField => ({ id, type: 'string', keyType: 'string' });
const schema = protobuf.Root.fromJSON({
  nested: {
    Exporter: { fields: { type: { id: 1, type: 'string' }, attributes: map(2) } },
    Request: {
      fields: {
        type: { id: 3, type: 'string' },
        attributes: map(4),
        exporters: { id: 13, type: 'Exporter', rule: 'repeated' },
      },
    },
    Response: { fields: { results: map(1) } },
  },
});

/** Returns the hooks with which a build succeeds only when all nodes have the images that it has named. */
export function solveHooks(engine: BuildEngine): CallHooks {
  let exporters: readonly Exporter[] = [];
  let digest: string | undefined;
  let releaseNames: (() => void) | undefined;
  return {
    requestFilter: messageFilter((message) => {
      const request = schema.lookupType('Request').decode(message) as unknown as SolveRequest;
      exporters = request.exporters.length > 0 ? request.exporters : [request];
      releaseNames ??= engine.names.claim(exporters.flatMap(exportedNames));
      return [message];
    }),
    responseFilter: messageFilter((message) => {
      const { results } = schema.lookupType('Response').decode(message) as unknown as SolveResponse;
      // The results of several exporters overwrite each other.
      digest = exporters.length === 1 ? results['containerimage.digest'] : undefined;
      return [message];
    }),
    beforeSuccess() {
      const images = exporters.flatMap(exportedNames).map((name) => ({ name, digest, origin: 'local' as const }));
      return deliverImages(engine, images);
    },
    onClose: () => releaseNames?.(),
  };
}
