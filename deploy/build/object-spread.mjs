/**
 * esbuild options that compile object spread to Object.assign. Remove them with support for Node.js 20.
 *
 * The V8 of Node.js 20 creates a hidden class for each object that `{ ...source, added }` creates. That costs 0.9 µs
 * per property, leaves garbage that survives until a full collection, and slows down all code that reads the object.
 * Object.assign costs a tenth of that.
 *
 * esbuild compiles the syntax to calls of two helpers, and the footer assigns faster functions to them. The names of
 * the helpers are why package.json pins esbuild. A key `__proto__`, which a ConfigMap may have, must stay a property:
 * Object.assign would set the prototype.
 */
export const fastObjectSpread = {
  supported: { 'object-rest-spread': false },
  footer: {
    js: `var __spreadValues = (target, source) =>
  source != null && Object.hasOwn(source, '__proto__')
    ? Object.defineProperties(target, Object.getOwnPropertyDescriptors(source))
    : Object.assign(target, source);
var __spreadProps = __spreadValues;`,
  },
};
