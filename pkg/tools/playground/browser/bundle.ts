import { builtinModules } from 'node:module';
import path from 'node:path';
import { build, type BuildOptions, type Plugin, type PluginBuild } from 'esbuild';

const shimsDirectory = path.join(import.meta.dirname, 'shims');
/** Maps Node.js modules to their browser shims. */
const shims: Readonly<Record<string, string>> = {
  crypto: 'crypto.ts',
  events: 'events.ts',
  https: 'https.ts',
  util: 'promisify.ts',
};
/** Packages that require Node.js. The control plane imports them but never calls them in a browser. */
const unused = new Set(['jose', 'pino', 'ws']);

const nodeShims: Plugin = {
  name: 'node-shims',
  setup: ({ onResolve, onLoad }) => {
    onResolve({ filter: /^[a-z@]/ }, ({ path: imported }) => {
      const name = imported.replace(/^node:/, '');
      const isAbsent = name in shims || unused.has(name) || builtinModules.includes(name);
      return isAbsent ? { path: name, namespace: 'absent' } : undefined;
    });
    onLoad({ filter: /./, namespace: 'absent' }, ({ path: name }) => ({
      contents: `module.exports = Object.assign(
        Object.create(require('./missing.ts').missing(${JSON.stringify(name)})),
        ${name in shims ? `require('./${shims[name]}')` : '{}'},
      );`,
      resolveDir: shimsDirectory,
    }));
  },
};

/** URLs of scripts that the worker loads on first use. Most sessions need none of them. */
export interface LazyScripts {
  /** Field documentation for `kubectl explain`: `lazy/schema-docs.ts`. */
  readonly schemaDocs: string;
  /** The parser for YAML request bodies: `lazy/yaml.ts`. The dashboard itself sends JSON. */
  readonly yaml: string;
  /** The regular expression engine for schemas and CEL: `lazy/re2js.ts`. */
  readonly re2js: string;
}

const lazyModules = ({ schemaDocs, yaml, re2js }: LazyScripts): Plugin => ({
  name: 'lazy-modules',
  setup: ({ onResolve, onLoad }) => {
    onLoad({ filter: /generated\/schema-docs\.ts$/ }, () => ({
      contents: `export const schemaDocs = () => {
        importScripts(${JSON.stringify(schemaDocs)});
        return globalThis.schemaDocs();
      }`,
    }));
    onResolve({ filter: /^(?:yaml|re2js)$/ }, ({ path: name }) => ({ path: name, namespace: 'lazy' }));
    // Evaluated on the first import.
    onLoad({ filter: /^yaml$/, namespace: 'lazy' }, () => ({
      contents: `importScripts(${JSON.stringify(yaml)}); module.exports = globalThis.yaml;`,
    }));
    // re2js is imported at startup but rarely used, so load it on the first call.
    onLoad({ filter: /^re2js$/, namespace: 'lazy' }, () => ({
      contents: `export const RE2JS = {
        compile: (...args) => {
          if (globalThis.re2js === undefined) importScripts(${JSON.stringify(re2js)});
          return globalThis.re2js.RE2JS.compile(...args);
        },
      };`,
    }));
  },
});

/** Lets `onLoad` replace sources with CommonJS. esbuild applies the `type` of package.json only to what it resolves. */
export function allowCommonJs({ onResolve }: PluginBuild, selects: (file: string) => boolean): void {
  onResolve({ filter: /\.ts$/ }, ({ resolveDir, path: imported }) => {
    const file = path.resolve(resolveDir, imported);
    return selects(file) ? { path: file } : undefined;
  });
}

/** A module that the bundler injects into every script. */
export const injectedGlobals = path.join(shimsDirectory, 'globals.ts');

/** Returns the esbuild options for a worker script. Without `lazy`, the lazily loaded modules are bundled too. */
export const browserOptions = (lazy?: LazyScripts) =>
  ({
    bundle: true,
    write: false,
    platform: 'browser',
    format: 'iife',
    globalName: 'bundle',
    target: 'es2022',
    minify: true,
    define: { global: 'globalThis' },
    inject: [injectedGlobals],
    plugins: lazy === undefined ? [nodeShims] : [nodeShims, lazyModules(lazy)],
  }) satisfies BuildOptions;

/** Bundles an entry point into one self-contained worker script. Its exports are available in the global `bundle`. */
export async function bundleForBrowser(entry: string): Promise<string> {
  const { outputFiles } = await build({ ...browserOptions(), entryPoints: [entry] });
  return outputFiles[0]?.text ?? '';
}
