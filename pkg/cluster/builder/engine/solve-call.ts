/** Follows the calls with which a client of BuildKit runs a build, and shows its progress. */
import { PassThrough } from 'node:stream';
import protobuf from 'protobufjs/light.js';
import { frameMessage } from '../../../transport/grpc/message-reader.ts';
import { digestOf } from '../../images/oci/oci.ts';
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
    Time: { fields: { seconds: { id: 1, type: 'int64' } } },
    Step: {
      fields: {
        digest: { id: 1, type: 'string' },
        name: { id: 3, type: 'string' },
        started: { id: 5, type: 'Time' },
        completed: { id: 6, type: 'Time' },
      },
    },
    Status: { fields: { steps: { id: 1, type: 'Step', rule: 'repeated' } } },
    Response: { fields: { results: map(1) } },
  },
});

/** Returns the hooks with which a build succeeds only when all nodes have the images that it has named. */
export function solveHooks(engine: BuildEngine, onEnd: () => void): CallHooks {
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
      if (images.length === 0 && digest !== undefined) {
        engine.untagged.hold(digest);
      }
      return deliverImages(engine, images);
    },
    onClose() {
      releaseNames?.();
      onEnd();
    },
  };
}

function finishedStep(name: string): Buffer {
  const now = { seconds: Math.floor(Date.now() / 1000) };
  const steps = [{ digest: digestOf(name), name, started: now, completed: now }];
  return frameMessage(Buffer.from(schema.lookupType('Status').encode({ steps }).finish()));
}

/** Returns the hooks that show the advice to prune, if there is any, as the last step of a build. */
export function statusHooks(engine: BuildEngine): CallHooks {
  const advice = engine.pruneAdvice();
  return {
    responseFilter: new PassThrough({
      flush: (done) => void advice.then((text) => done(null, text && finishedStep(text))),
    }),
  };
}
