/**
 * Returns `{ ...base, ...changes }`, for hot paths. If an object literal starts with a spread and then adds a property,
 * the V8 of Node.js 20 creates a hidden class for each object, which also slows down the code that reads it.
 */
export function merged<Base extends object, Changes extends object>(base: Base, changes: Changes): Base & Changes {
  // Received data can have this key, which an assignment would take for the prototype.
  if (Object.hasOwn(base, '__proto__') || Object.hasOwn(changes, '__proto__')) return { ...base, ...changes };
  return Object.assign({}, base, changes);
}
