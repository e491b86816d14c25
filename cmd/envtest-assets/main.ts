import { createHash } from 'node:crypto';
import { chmodSync, existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { errorMessage } from '../../pkg/base/errors.ts';
import { OptionError, parseOptions, type CommandOptions } from '../../pkg/base/options.ts';
import { assetScripts, controllersVariable } from '../../pkg/embedded/envtest/asset-scripts.ts';

const table: CommandOptions = {
  name: 'coxswain envtest-assets',
  version: '1.36.0',
  prose:
    'Prints a folder with the programs that envtest, the test library of Go operators, starts: KUBEBUILDER_ASSETS=$(coxswain envtest-assets) go test ./...',
  rows: [
    {
      name: 'controllers',
      type: 'bool',
      default: 'false',
      prose: `Run controllers and garbage collection beside the API server. ${controllersVariable} names them when a test starts: "*" for all, "" for none.`,
    },
    { name: 'directory', type: 'string', prose: "Another folder than one in the user's cache." },
  ],
};

/** start.cjs loads the file of one program; the bundle of all, which stands above it, starts more slowly. */
function startFile(): string {
  const places = [path.join(__dirname, 'start.cjs'), path.join(__dirname, 'coxswain', 'start.cjs')];
  return places.find((file) => existsSync(file)) ?? path.resolve(process.argv[1] ?? '');
}

function folderFor(scripts: Readonly<Record<string, string>>): string {
  const cache = process.env['XDG_CACHE_HOME'] ?? path.join(homedir(), '.cache');
  // Installations side by side have folders of their own.
  const digest = createHash('sha256').update(JSON.stringify(scripts)).digest('hex').slice(0, 12);
  return path.join(cache, 'coxswain', `envtest-${digest}`);
}

/** Each file appears whole: tests of several packages may start at the same time. */
function writeScripts(folder: string, scripts: Readonly<Record<string, string>>): void {
  try {
    mkdirSync(folder, { recursive: true });
    for (const [name, text] of Object.entries(scripts)) {
      const whole = path.join(folder, `.${name}.${process.pid}`);
      writeFileSync(whole, text);
      chmodSync(whole, 0o755);
      renameSync(whole, path.join(folder, name));
    }
  } catch (err) {
    throw new OptionError(`--directory: ${folder} cannot be written: ${errorMessage(err)}`);
  }
}

export async function main(argv: readonly string[]): Promise<void> {
  if (argv[0] === 'serve') {
    const { serveWithControllers } = await import('./serve.ts');
    await serveWithControllers(argv.slice(1));
    return;
  }
  const options = parseOptions(table, argv);
  const controllers = options.bool('controllers') ? '*' : '';
  const scripts = assetScripts({ node: process.execPath, start: startFile(), controllers });
  const folder = path.resolve(options.optional('directory') ?? folderFor(scripts));
  writeScripts(folder, scripts);
  process.stdout.write(`${folder}\n`);
}
