import { existsSync } from 'node:fs';
import path from 'node:path';
import { version as coxswainVersion } from '../../package.json';
import { parseOptions, type OptionTable } from '../../pkg/base/options.ts';
import { parseKubernetesVersion, supportedVersionsText } from '../../pkg/base/parse-kubernetes-version.ts';
import { cacheDirectory, writeScripts } from '../../pkg/embedded/envtest/asset-directory.ts';
import { assetScripts, controllersVariable } from '../../pkg/embedded/envtest/asset-scripts.ts';

const table: OptionTable = {
  name: 'coxswain envtest-assets',
  version: coxswainVersion,
  description:
    'Print a directory with the binaries for envtest, the test library of Go operators: KUBEBUILDER_ASSETS=$(coxswain envtest-assets) go test ./...',
  rows: [
    {
      name: 'kubernetes-version',
      type: 'string',
      description: `Run this Kubernetes version: ${supportedVersionsText}.`,
    },
    {
      name: 'controllers',
      type: 'bool',
      default: 'false',
      description: `Run controllers and garbage collection with the API server. ${controllersVariable} overrides the list at test time: "*" for all, "" for none.`,
    },
    {
      name: 'directory',
      type: 'string',
      description: "Write the binaries to this directory instead of the user's cache.",
    },
  ],
};

/** Prefers start.cjs, which loads a single component and starts faster than the combined bundle. */
function startFile(): string {
  const candidates = [path.join(__dirname, 'start.cjs'), path.join(__dirname, 'coxswain', 'start.cjs')];
  return candidates.find((file) => existsSync(file)) ?? path.resolve(process.argv[1] ?? '');
}

export async function main(argv: readonly string[]): Promise<void> {
  if (argv[0] === 'serve') {
    const { serveWithControllers } = await import('./serve.ts');
    await serveWithControllers(argv.slice(1));
    return;
  }
  const options = parseOptions(table, argv);
  const controllers = options.bool('controllers') ? '*' : '';
  const kubernetesVersion = parseKubernetesVersion('--kubernetes-version', options.optional('kubernetes-version'));
  const scripts = assetScripts({ node: process.execPath, start: startFile(), controllers, kubernetesVersion });
  const directory = path.resolve(options.optional('directory') ?? cacheDirectory(scripts));
  writeScripts(directory, scripts);
  process.stdout.write(`${directory}\n`);
}
