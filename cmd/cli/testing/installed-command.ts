// Installs the coxswain command on a simulated host.
import type { SimulatedHost } from '../../../pkg/base/testing/simulated-host/simulated-host.ts';
import type { Mask } from '../../../pkg/base/testing/simulated-host/transcripts.ts';
import { coxswainVersion } from '../../../pkg/base/coxswain-version.ts';

const installation = '/opt/coxswain';
const bundle = `${installation}/dist/coxswain.cjs`;

export const installationMasks: readonly Mask[] = [
  [`/usr/bin/node ${bundle}`, 'coxswain'],
  ['~/.local/state/coxswain/clusters', '$CLUSTERS'],
  [process.version, 'NODE_VERSION'],
  [new RegExp(`(?<![\\d.])${coxswainVersion.replaceAll('.', '\\.')}(?!\\.?\\d)`, 'g'), 'RELEASE'],
  [/coxswain-logs-\w{6}/g, 'coxswain-logs-XXXXXX'],
];

/** Returns a function that runs one command line. */
export async function installCoxswain(host: SimulatedHost): Promise<(args: readonly string[]) => Promise<void>> {
  jest.doMock('../../../pkg/cluster/host/package-directory.ts', () => ({
    packageDirectory: () => installation,
    ownInstallation: () => ({ bundle, deployDirectory: `${installation}/deploy` }),
  }));
  host.files.write(bundle);
  host.files.write('/usr/bin/coxswain', '', 0o755);
  for (const name of ['demo', 'images', 'node', 'scripts']) {
    host.files.copyFromRepository(`deploy/${name}`, `${installation}/deploy/${name}`);
  }
  process.argv = [process.execPath, bundle];
  const { main } = await import('../main.ts');
  return (args) => host.run(() => main(args));
}
