/**
 * Bundles the playground's worker as two scripts: one that starts the cluster, and one with the modules of
 * `deferred-modules.ts`, which is loaded on first use.
 *
 * The control plane calls these modules synchronously, so esbuild's code splitting, which needs `import()`, does not
 * apply. Instead, the startup script has a placeholder for each, which calls `importScripts` when an export is read.
 * Modules that both scripts import are bundled only in the startup script, so their classes and state exist once.
 */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { build, type Plugin } from 'esbuild';
import { allowCommonJs, browserOptions, bundleForBrowser, injectedGlobals, type LazyScripts } from './bundle.ts';
import { deferredModules } from './deferred-modules.ts';

const root = path.resolve(import.meta.dirname, '../../../..');
const workerFile = path.join(import.meta.dirname, 'worker.ts');

/** Stores a script, and returns its URL. */
export type ScriptWriter = (name: string, text: string) => string;

/** Replaces the selected modules with generated code. `replaced` collects their paths. */
function replaceModules(
  selects: (file: string) => boolean,
  replaced: Set<string>,
  generate: (file: string) => string,
): Plugin {
  return {
    name: 'replace-modules',
    setup: (plugin) => {
      allowCommonJs(plugin, selects);
      plugin.onLoad({ filter: /./, namespace: 'file' }, ({ path: file }) => {
        if (!selects(file)) return undefined;
        replaced.add(file);
        return { contents: generate(file), resolveDir: import.meta.dirname };
      });
    },
  };
}

const relative = (file: string): string => path.relative(root, file).replaceAll(path.sep, '/');

/** The scripts refer to each other's modules by number, because hundreds of paths would enlarge the download. */
type ModuleNumber = (file: string) => number;

/** For each of Coxswain's modules, the names of some of its exports. */
type ExportNames = ReadonlyMap<string, readonly string[]>;

/** Returns the exports that a script mentions. The others would keep their names and their code in the download. */
async function findReadExports(files: ReadonlySet<string>, script: string): Promise<ExportNames> {
  const words = new Set(script.match(/[\w$]+/g));
  const entryPoints = [...files].filter((file) => relative(file).startsWith('pkg/'));
  const options = { absWorkingDir: root, outdir: 'unused', write: false, format: 'esm' } as const;
  const { metafile } = await build({ ...options, entryPoints, metafile: true });
  return new Map(
    Object.values(metafile.outputs).map(({ entryPoint = '', exports }) => [
      path.resolve(root, entryPoint),
      exports.filter((name) => words.has(name)),
    ]),
  );
}

/** Returns a module that stores the exports of some files in a global. By default, it stores all of them. */
function registryOf(
  global: string,
  files: ReadonlySet<string>,
  numberOf: ModuleNumber,
  exportNames: ExportNames = new Map(),
): string {
  const imports: string[] = [];
  const entries: string[] = [];
  for (const [index, file] of [...files].sort().entries()) {
    const aliases = exportNames.get(file)?.map((name) => [name, `m${index}_${name}`]);
    const imported =
      aliases === undefined ? `* as m${index}` : `{ ${aliases.map((pair) => pair.join(' as ')).join()} }`;
    const stored = aliases === undefined ? `m${index}` : `{ ${aliases.map((pair) => pair.join(': ')).join()} }`;
    imports.push(`import ${imported} from ${JSON.stringify(file)};`);
    entries.push(`${numberOf(file)}: ${stored}`);
  }
  return `${imports.join('')} globalThis.${global} = { ${entries.join()} };`;
}

async function bundle(contents: string, lazy: LazyScripts, ...plugins: readonly Plugin[]) {
  const options = browserOptions(lazy);
  const { outputFiles, metafile } = await build({
    ...options,
    absWorkingDir: root,
    stdin: { contents, resolveDir: root },
    plugins: [...options.plugins, ...plugins],
    metafile: true,
  });
  const inputs = new Set(Object.keys(metafile.inputs).map((file) => path.resolve(root, file)));
  return { text: outputFiles[0]?.text ?? '', inputs };
}

/** Writes the worker's scripts, and returns the URL of the one that starts it. */
export async function bundleWorker(write: ScriptWriter): Promise<string> {
  const missing = deferredModules.find((file) => !existsSync(path.join(root, file)));
  if (missing !== undefined)
    throw new Error(`deferred-modules.ts lists ${missing}, which does not exist: run "make generate"`);
  const writeLazy = async (name: string, file: string): Promise<string> =>
    write(name, await bundleForBrowser(path.join(import.meta.dirname, 'lazy', file)));
  const lazy = {
    schemaDocs: await writeLazy('docs', 'schema-docs.ts'),
    yaml: await writeLazy('yaml', 'yaml.ts'),
    re2js: await writeLazy('patterns', 're2js.ts'),
  };
  const [deferred, shared] = [new Set<string>(), new Set<string>()];
  const deferredNumber: ModuleNumber = (file) => deferredModules.indexOf(relative(file));
  const bundleStartup = (deferredUrl: string, sharedRegistry: string) => {
    const url = JSON.stringify(deferredUrl);
    const placeholders = replaceModules(
      (file) => deferredModules.includes(relative(file)),
      deferred,
      (file) => `module.exports = require('./lazy/placeholder.ts').placeholder(${url}, ${deferredNumber(file)});`,
    );
    return bundle(`${sharedRegistry} import ${JSON.stringify(workerFile)};`, lazy, placeholders);
  };
  // The first pass only finds out which modules the startup script has.
  const { inputs } = await bundleStartup('', '');
  const startupFiles = [...inputs].sort();
  const sharedNumber: ModuleNumber = (file) => startupFiles.indexOf(file);
  const references = replaceModules(
    (file) => inputs.has(file) && !deferred.has(file) && file !== injectedGlobals,
    shared,
    (file) => `module.exports = globalThis.sharedModules[${sharedNumber(file)}];`,
  );
  const { text } = await bundle(registryOf('deferredModules', deferred, deferredNumber), lazy, references);
  const sharedRegistry = registryOf('sharedModules', shared, sharedNumber, await findReadExports(shared, text));
  const startup = await bundleStartup(write('deferred', text), sharedRegistry);
  return write('cluster', startup.text);
}
