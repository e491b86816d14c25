/** Stands in for a large interface or API object, of which the code under test uses only these members. */
export function stub<T>(members: object = {}): T {
  return members as T;
}
