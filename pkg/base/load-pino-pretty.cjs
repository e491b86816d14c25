// This is CommonJS, because an ES module cannot load a package both lazily and synchronously in a way that esbuild bundles.
exports.loadPinoPretty = () => require('pino-pretty');
