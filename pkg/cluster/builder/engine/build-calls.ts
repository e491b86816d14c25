/** Follows the calls with which a client of BuildKit runs a build, and shows its progress. */
import type { IncomingHttpHeaders } from 'node:http2';
import { PassThrough } from 'node:stream';
import { frameMessage } from '../../../transport/grpc/message-reader.ts';
import { digestOf } from '../../images/oci/oci.ts';
import { withFrontendForArchive } from '../frontend/archive-context.ts';
import type { BuildEngine } from './build-engine.ts';
import { deliverImages } from './naming-request.ts';
import type { CallHooks } from './grpc-relay.ts';
import { messageFilter } from './message-filter.ts';
import { exportedNames, pushedNames, type Exporter } from './produced-images.ts';
import { field, list, map, messageTypes } from './message-types.ts';

/** Clients before BuildKit 0.13 have their only exporter in the request itself. */
interface SolveRequest extends Exporter {
  readonly exporters: readonly Exporter[];
  readonly cache: { readonly exporters: readonly Exporter[] } | null;
}

interface ControlMessages {
  readonly Request: SolveRequest;
  readonly Response: { readonly results: Readonly<Record<string, string>> };
  readonly Status: { readonly steps: readonly object[] };
}

const control = messageTypes<ControlMessages>({
  Exporter: { type: field(1, 'string'), attributes: map(2, 'string') },
  Cache: { exporters: list(4, 'Exporter') },
  Request: {
    type: field(3, 'string'),
    attributes: map(4, 'string'),
    cache: field(8, 'Cache'),
    exporters: list(13, 'Exporter'),
  },
  Time: { seconds: field(1, 'int64') },
  Step: {
    digest: field(1, 'string'),
    name: field(3, 'string'),
    started: field(5, 'Time'),
    completed: field(6, 'Time'),
  },
  Status: { steps: list(1, 'Step') },
  Response: { results: map(1, 'string') },
});

/** Returns the hooks with which a build succeeds only when all nodes have the images that it has named. */
function solveHooks(engine: BuildEngine, willPush: (names: readonly string[]) => void, onEnd: () => void): CallHooks {
  let exporters: readonly Exporter[] = [];
  let digest: string | undefined;
  let releaseNames: (() => void) | undefined;
  return {
    requestFilter: messageFilter((message) => {
      const request = control.decode('Request', message);
      exporters = request.exporters.length > 0 ? request.exporters : [request];
      willPush([...exporters, ...(request.cache?.exporters ?? [])].flatMap(pushedNames));
      releaseNames ??= engine.names.claim(exporters.flatMap(exportedNames));
      return [message];
    }),
    responseFilter: messageFilter((message) => {
      const { results } = control.decode('Response', message);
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
  return frameMessage(control.encode('Status', { steps }));
}

/** Returns the hooks that show the advice to prune, if there is any, as the last step of a build. */
function statusHooks(engine: BuildEngine): CallHooks {
  const advice = engine.pruneAdvice();
  return {
    responseFilter: new PassThrough({
      flush: (done) => void advice.then((text) => done(null, text && finishedStep(text))),
    }),
  };
}

/** Returns the hooks for the calls of one client. `onEnd` is called after each of its builds. */
export function buildCallHooks(engine: BuildEngine, onEnd: () => void): (headers: IncomingHttpHeaders) => CallHooks {
  let admitted: Promise<unknown> = Promise.resolve();
  const willPush = (names: readonly string[]): void => {
    // The push itself reports that it cannot connect.
    admitted = Promise.allSettled([admitted, engine.gateway.admitRegistriesOf(names)]);
  };
  return (headers) => {
    switch (headers[':path'] ?? '') {
      case '/moby.buildkit.v1.Control/Solve':
        return solveHooks(engine, willPush, onEnd);
      case '/moby.buildkit.v1.Control/Status':
        return statusHooks(engine);
      case '/moby.buildkit.v1.frontend.LLBBridge/Solve':
        return { requestFilter: messageFilter((message) => [withFrontendForArchive(message)]) };
      // The export follows this call. The build's first call cannot wait, because the others would time out.
      case '/moby.buildkit.v1.frontend.LLBBridge/Return':
        return { ready: admitted };
      default:
        return {};
    }
  };
}
