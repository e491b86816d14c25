import { builtinModules } from 'node:module';
import path from 'node:path';
import { build, type Plugin } from 'esbuild';

const standInsFolder = path.join(__dirname, 'shims');
/** Modules of Node, with the file that does in a tab what is needed of them. */
const standIns: Readonly<Record<string, string>> = {
  crypto: 'crypto.ts',
  events: 'events.ts',
  https: 'https.ts',
  util: 'promisify.ts',
};
/** Packages that need Node and are only imported. */
const unused = new Set(['asn1js', 'commander', 'jose', 'pino', 'ws']);

const withoutNode: Plugin = {
  name: 'without Node',
  setup: ({ onResolve, onLoad }) => {
    onResolve({ filter: /^[a-z@]/ }, ({ path: imported }) => {
      const name = imported.replace(/^node:/, '');
      const isAbsent = name in standIns || unused.has(name) || builtinModules.includes(name);
      return isAbsent ? { path: name, namespace: 'absent' } : undefined;
    });
    onLoad({ filter: /./, namespace: 'absent' }, ({ path: name }) => ({
      contents: `module.exports = Object.assign(
        Object.create(require('./missing.ts').missing(${JSON.stringify(name)})),
        ${name in standIns ? `require('./${standIns[name]}')` : '{}'},
      );`,
      resolveDir: standInsFolder,
    }));
  },
};

/** Scripts, by their addresses, that a worker loads when it first needs them. Most visitors never do. */
export interface LazyScripts {
  /** The texts of `kubectl explain`: `apart/schema-docs.ts`. */
  readonly schemaDocs: string;
  /** The parser of requests in YAML: `apart/yaml.ts`. The page's own are in JSON. */
  readonly yaml: string;
  /** Regular expressions of schemas and CEL: `apart/re2js.ts`. */
  readonly re2js: string;
}

const loadedLater = ({ schemaDocs, yaml, re2js }: LazyScripts): Plugin => ({
  name: 'loaded later',
  setup: ({ onResolve, onLoad }) => {
    onLoad({ filter: /generated\/schema-docs\.ts$/ }, () => ({
      contents: `export const schemaDocs = () => {
        importScripts(${JSON.stringify(schemaDocs)});
        return globalThis.schemaDocs();
      }`,
    }));
    onResolve({ filter: /^(?:yaml|re2js)$/ }, ({ path: name }) => ({ path: name, namespace: 'apart' }));
    // Runs when the first of its users imports it.
    onLoad({ filter: /^yaml$/, namespace: 'apart' }, () => ({
      contents: `importScripts(${JSON.stringify(yaml)}); module.exports = globalThis.yaml;`,
    }));
    // Its users import it at once, and first use it much later.
    onLoad({ filter: /^re2js$/, namespace: 'apart' }, () => ({
      contents: `export const RE2JS = {
        compile: (...asked) => {
          if (globalThis.re2js === undefined) importScripts(${JSON.stringify(re2js)});
          return globalThis.re2js.RE2JS.compile(...asked);
        },
      };`,
    }));
  },
});

/**
 * Returns a program for a browser's worker as one script that imports nothing. What the entry exports is in the global
 * variable `tab`. Without `apart`, everything is in the script.
 */
export async function bundleForBrowser(entry: string, apart?: LazyScripts): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [entry],
    bundle: true,
    write: false,
    platform: 'browser',
    format: 'iife',
    globalName: 'tab',
    target: 'es2022',
    minify: true,
    define: { global: 'globalThis' },
    inject: [path.join(standInsFolder, 'globals.ts')],
    plugins: apart === undefined ? [withoutNode] : [withoutNode, loadedLater(apart)],
  });
  return outputFiles[0]?.text ?? '';
}
