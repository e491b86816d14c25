import { existsSync } from 'node:fs';
import { cacheDirectory } from '../../pkg/cluster/host/host-user.ts';
import path from 'node:path';
import { parseOptions } from '../../pkg/base/options.ts';
import { parseKubernetesVersion } from '../../pkg/base/parse-kubernetes-version.ts';
import { assetDirectory, writeScripts } from '../../pkg/libraries/embedded/envtest/asset-directory.ts';
import { assetScripts } from '../../pkg/libraries/embedded/envtest/asset-scripts.ts';
import { envtestAssetsOptions } from './options.ts';
import { nodejsSetupLines } from '../../pkg/cluster/host/own-nodejs.ts';

/** Prefers start.cjs, which loads a single component and starts faster than the combined bundle. */
function startFile(): string {
  const candidates = [
    path.join(import.meta.dirname, 'start.cjs'),
    path.join(import.meta.dirname, 'coxswain', 'start.cjs'),
  ];
  return candidates.find((file) => existsSync(file)) ?? path.resolve(process.argv[1] ?? '');
}

export async function main(argv: readonly string[]): Promise<void> {
  if (argv[0] === 'serve') {
    const { serveWithControllers } = await import('./serve.ts');
    await serveWithControllers(argv.slice(1));
    return;
  }
  if (argv[0] === 'check-and-serve') {
    const { checkAndServe } = await import('./serve.ts');
    await checkAndServe(argv.slice(1));
    return;
  }
  if (argv[0] === 'check-flags') {
    const { checkFlags } = await import('./check-flags.ts');
    checkFlags(argv[1] ?? '', argv.slice(2));
    return;
  }
  const options = parseOptions(envtestAssetsOptions, argv);
  const controllers = options.bool('controllers') ? '*' : '';
  const kubernetesVersion = parseKubernetesVersion('--kubernetes-version', options.optional('kubernetes-version'));
  const scripts = assetScripts({
    node: process.execPath,
    setupLines: nodejsSetupLines(),
    start: startFile(),
    controllers,
    kubernetesVersion,
  });
  const directory = path.resolve(options.optional('directory') ?? assetDirectory(cacheDirectory(process.env), scripts));
  writeScripts(directory, scripts);
  process.stdout.write(`${directory}\n`);
}
