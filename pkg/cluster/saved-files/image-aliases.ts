import { unversionedImageTag } from '../../base/kubernetes-version.ts';

/** An additional name for an image. */
export interface Alias {
  readonly from: string;
  readonly to: string;
}

/**
 * Maps the image names in a saved cluster to the images that this release builds. The tags of the cluster's own
 * components end with the release, as in v1.38.0-7b74a416f0.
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
    const withTag = (tag: string): string | undefined => alike.find((other) => parts(other)[1] === tag);
    const from = withTag(version) ?? withTag(unversionedImageTag) ?? alike.at(-1);
    return from === undefined ? [] : [{ from, to: name }];
  });
}
