/** A global that the script with the deferred modules defines. */
declare const deferredModules: Readonly<Record<number, Readonly<Record<string, unknown>>>> | undefined;
declare function importScripts(url: string): void;

/** Returns the exports of a deferred module. Reading one loads the script that has the module. */
export function placeholder(url: string, moduleNumber: number): object {
  const get = (_: object, name: string | symbol, receiver: object): unknown => {
    if (name === '__esModule' || typeof name === 'symbol') return undefined;
    if (typeof deferredModules === 'undefined') importScripts(url);
    const value = deferredModules?.[moduleNumber]?.[name];
    Object.defineProperty(receiver, name, { value });
    return value;
  };
  // esbuild copies the own properties of a CommonJS module when it is imported, but keeps its prototype.
  return Object.create(new Proxy({}, { get })) as object;
}
