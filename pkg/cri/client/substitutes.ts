/** The rules by which a cluster that is not offline may use a built-in image in the place of a registry's. */

const ownVersions = {
  nginx: ['latest', '1.18', '1.18.0', '1.22', '1.22.1', '1.26', '1.26.3'],
  busybox: ['latest', '1.35', '1.35.0'],
};

const ownVersionNames = new Set(
  Object.entries(ownVersions).flatMap(([name, tags]) => tags.map((tag) => `docker.io/library/${name}:${tag}`)),
);

/**
 * Whether the built-in image of this full name has the version that the name states. The others, such as nginx:1.14.2,
 * stand in for another version or another program.
 */
export function hasNamedVersion(fullName: string): boolean {
  return ownVersionNames.has(fullName);
}

/** Whether a runtime's error says that the first request of a pull got no connection, without a proxy. */
export function isConnectionFailure(pullError: string): boolean {
  return /(?:\/v2\/|\/manifests\/[^"]*)": dial tcp/.test(pullError);
}
