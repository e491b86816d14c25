import { ambiguousNames } from './base-images.ts';
import type { BuildRequest, DirectoryContext } from './build-request.ts';
import { builderPaths } from './buildah-config.ts';

/** Returns the directories that a build reads. Their positions are the arguments of `builderPaths.context`. */
export function directoryContexts({ context, namedContexts }: BuildRequest): readonly DirectoryContext[] {
  return [context, ...namedContexts.filter((named) => 'directory' in named)];
}

function namedContextsOf(request: BuildRequest, storedNames: readonly string[]): readonly string[] {
  const directories = directoryContexts(request);
  const sources = new Map<string, string>();
  for (const [name, image] of ambiguousNames(request.dockerfile, storedNames)) {
    sources.set(name, `docker-image://${image}`);
  }
  for (const context of request.namedContexts) {
    const source =
      'image' in context ? `docker-image://${context.image}` : builderPaths.context(directories.indexOf(context));
    sources.set(context.name, source);
  }
  return [...sources].map(([name, source]) => `${name}=${source}`);
}

/** Returns the command for a build. `storedNames` are the names of the images that Buildah has. */
export function buildCommand(request: BuildRequest, storedNames: readonly string[]): readonly string[] {
  const flags = (name: string, values: readonly (string | undefined)[]): readonly string[] =>
    values.filter((value) => value !== undefined).map((value) => `--${name}=${value}`);
  return [
    ...['buildah', 'build', '--layers', '--force-rm', '--identity-label=false'],
    // The OCI format has no HEALTHCHECK, SHELL or ONBUILD.
    '--format=docker',
    ...['--isolation=oci', '--uts=host', '--network=host'],
    `--runtime=/opt/bin/${request.hasNetwork ? 'crun-on-node' : 'crun-isolated'}`,
    // The proxy is for base images and ADD. Its password must not reach RUN steps.
    '--http-proxy=false',
    // The contexts are filtered already.
    '--ignorefile=/dev/null',
    `--file=${builderPaths.dockerfile}`,
    `--pull=${request.pulls ? 'always' : 'missing'}`,
    `--no-cache=${!request.usesCache}`,
    ...flags('target', [request.target]),
    ...flags('platform', [request.platform]),
    ...flags('build-arg', request.buildArgs),
    ...flags('label', request.labels),
    ...flags('add-host', request.extraHosts),
    ...flags('build-context', namedContextsOf(request, storedNames)),
    ...request.secrets.map(({ id }, index) => `--secret=id=${id},src=${builderPaths.secret(index)}`),
    builderPaths.context(0),
  ];
}

/** Returns the command that writes an image to an OCI layout. It skips the layers that the layout has. */
export function exportCommand(id: string, layout: string): readonly string[] {
  return ['buildah', 'push', '--quiet', '--disable-compression', '--format=v2s2', id, `oci:${layout}`];
}
