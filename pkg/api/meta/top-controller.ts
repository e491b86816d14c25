/** Real chains have a few links, such as CronJob, Job and Pod. */
const chainLengthMax = 16;

/**
 * Follows controller references to the end of their chain. The API server accepts cycles and chains of any length; an
 * object in one of those is its own top.
 */
export function topController<T>(object: T, controllerOf: (object: T) => T | undefined): T {
  let top = object;
  for (let length = 0; length < chainLengthMax; length++) {
    const controller = controllerOf(top);
    if (controller === undefined) return top;
    top = controller;
  }
  return object;
}
