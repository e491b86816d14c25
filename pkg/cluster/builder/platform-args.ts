const defaultOfPlatformArg = /^([ \t]*ARG[ \t]+(?:BUILD|TARGET)(?:PLATFORM|OS|ARCH|VARIANT))=\S*(?=[ \t\r]*$)/gim;

/**
 * Turns a line such as `ARG BUILDPLATFORM=linux/amd64` into `ARG BUILDPLATFORM`. Dockerfiles have such defaults for
 * builders that do not set these arguments. Buildah sets them, and rejects a default.
 */
export function withoutPlatformDefaults(dockerfile: string): string {
  return dockerfile.replaceAll(defaultOfPlatformArg, '$1');
}
