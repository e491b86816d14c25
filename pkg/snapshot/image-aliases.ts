/** An additional name for an image. */
export interface Alias {
  readonly from: string;
  readonly to: string;
}

/**
 * Maps the image names in a snapshot to the images that this release builds. The tags of the cluster's own components
 * end with the release, as in 1.36.0-7b74a416f0.
 */
export function imageAliases(wanted: readonly string[], present: readonly string[]): readonly Alias[] {
  const parts = (name: string): readonly [repository: string, version: string] => {
    const colon = name.lastIndexOf(':');
    return [name.slice(0, colon), name.slice(colon + 1).replace(/-[0-9a-f]{10}$/, '')];
  };
  return wanted.flatMap((name) => {
    if (present.includes(name)) return [];
    const [repository, version] = parts(name);
    const alike = present.filter((other) => parts(other)[0] === repository);
    const from = alike.find((other) => parts(other)[1] === version) ?? alike.at(-1);
    return from === undefined ? [] : [{ from, to: name }];
  });
}
