/** The service of a cluster in a container, for a caller whose files that container may be unable to see. */
import { Readable } from 'node:stream';
import { formatAdvice } from '../../base/advice.ts';
import type { Environment } from '../host/host-user.ts';
import { type LoadedImage, withStagedImages } from '../images/load-images.ts';
import { targetOfImage } from '../images/oci/blob-stores.ts';
import { namedRow, ociArchive } from '../images/oci/image-archives.ts';
import { Progress } from '../model/contracts/progress.ts';
import type { Caller } from './call-protocol.ts';
import { type ClusterService, forwardingService, operationRules } from './cluster-service.ts';
import { type Connect, sendCall } from './send-call.ts';

export interface RemoteCluster {
  readonly connect: Connect;
  /** The CPU architecture of the container engine. */
  readonly architecture: () => Promise<string>;
  readonly env: Environment;
}

function callsTo({ connect }: RemoteCluster, caller: Caller | undefined): ClusterService {
  return forwardingService((method, params, body) => {
    const file = operationRules[method].writesFile && (params as { readonly file: string }).file;
    return sendCall(connect, { method, params, body, file }, caller);
  });
}

/** Reads images on this host, and sends only the layers that the cluster lacks. `newName` replaces their names. */
export async function sendImages(
  cluster: RemoteCluster,
  { sources, newName }: { readonly sources: readonly string[]; readonly newName?: string | undefined },
  progress: (detail: string) => void = () => undefined,
  caller?: Caller,
): Promise<readonly LoadedImage[]> {
  const status = new Progress((detail) => progress(formatAdvice(detail)));
  const service = callsTo(cluster, caller && { ...caller, progress: status });
  const [layers, architecture] = await Promise.all([service.listLayers(), cluster.architecture()]);
  const options = { known: { layers }, architecture, env: cluster.env, signal: caller?.signal, progress };
  return withStagedImages(sources, options, (layout, images) => {
    progress('copying to the cluster');
    const rows = images.map((image) => namedRow(newName ?? image.name, targetOfImage(image)));
    return service.loadArchive({}, Readable.from(ociArchive(layout, rows), { objectMode: false }));
  });
}

/** Without a caller, the operations print nothing. */
export function remoteService(cluster: RemoteCluster, caller?: Caller): ClusterService {
  const progress = caller?.progress ?? new Progress(() => undefined);
  return {
    ...callsTo(cluster, caller),
    loadImages: (params) =>
      progress.loggedPhase('images loaded', (detail) => sendImages(cluster, params, detail, caller)),
  };
}
