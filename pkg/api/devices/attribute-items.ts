import type { DeviceAttribute } from '../../generated/types/resource-v1.ts';

/** Returns the items of a list attribute, each as an attribute. Any other attribute is its own only item. */
export function attributeItems(attribute: DeviceAttribute): readonly DeviceAttribute[] {
  const { ints, bools, strings, versions } = attribute;
  if (ints !== undefined) return ints.map((int) => ({ int }));
  if (bools !== undefined) return bools.map((bool) => ({ bool }));
  if (strings !== undefined) return strings.map((string) => ({ string }));
  if (versions !== undefined) return versions.map((version) => ({ version }));
  return [attribute];
}
