import type { BuildRequest, DirectoryContext } from './build-request.ts';
import { localContextPath } from './context-keys.ts';

/** Where Buildx sees the files of a build. Its /run is in memory, and private. */
export const buildxPaths = {
  cache: '/run/cache',
  /** The build's own directory. */
  build: '/run/build',
  dockerfile: '/run/dockerfile/Dockerfile',
  secret: (index: number): string => `/run/secrets/${index}`,
  context: (context: DirectoryContext): string => `/.host${localContextPath(context)}`,
} as const;

/** Returns the directories that a build reads. */
export function directoryContexts({ context, namedContexts }: BuildRequest): readonly DirectoryContext[] {
  return [context, ...namedContexts.filter((named) => 'directory' in named)];
}

export function buildxArguments(request: BuildRequest): readonly string[] {
  const flags = (name: string, values: readonly (string | undefined)[]): readonly string[] =>
    values.filter((value) => value !== undefined).map((value) => `--${name}=${value}`);
  const namedContexts = request.namedContexts.map(
    (named) => `${named.name}=${'image' in named ? `docker-image://${named.image}` : buildxPaths.context(named)}`,
  );
  return [
    'build',
    '--progress=plain',
    '--provenance=false',
    // Docker's own exporter would compress the layers, and unpack them again for an engine that runs no containers.
    `--output=type=oci,tar=false,compression=uncompressed,dest=${buildxPaths.build}/output`,
    // The first registry is the cluster's, and base-images.ts keeps the others from being asked again.
    '--pull',
    // The engine's host is a node, which the default network is too.
    '--allow=network.host',
    `--network=${request.hasNetwork ? 'host' : 'none'}`,
    `--no-cache=${!request.usesCache}`,
    `--file=${buildxPaths.dockerfile}`,
    ...flags('target', [request.target]),
    ...flags('platform', [request.platform]),
    ...flags('build-arg', request.buildArgs),
    ...flags('label', request.labels),
    ...flags('add-host', request.extraHosts),
    ...flags('build-context', namedContexts),
    ...request.secrets.map(({ id }, index) => `--secret=id=${id},src=${buildxPaths.secret(index)}`),
    buildxPaths.context(request.context),
  ];
}
