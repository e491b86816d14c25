/** Makes a container of the node image a node. cluster-container.sh has prepared its mounts and cgroups. */
import { readFile, writeFile } from 'node:fs/promises';
import { parseJsonObject } from '../../base/json.ts';
import { allRanges, type ClusterRanges } from '../../cluster/model/config/address-ranges.ts';
import { isOfflineEnvironment } from '../../cluster/model/config/cluster-settings.ts';
import { ClusterError } from '../../cluster/model/contracts/cluster-error.ts';
import { serviceDomains } from '../../cluster/images/outbound/host-proxy.ts';
import { nodeImageSettingsFile } from '../../cluster/images/store/built-in-images.ts';
import { connectContainer } from './container-network.ts';
import { startContainerRuntime } from './container-runtime.ts';

/** EX_CONFIG, which cluster-container.sh also uses. */
const unsuitableContainerCode = 78;

/** containerd inherits these variables. */
function exemptClusterFromProxy(address: string, ranges: ClusterRanges): void {
  const { env } = process;
  const ofUser = env['NO_PROXY'] || env['no_proxy'] || 'localhost';
  const exceptions = [ofUser, address, ...allRanges(ranges), ...serviceDomains].join(',');
  env['NO_PROXY'] = exceptions;
  env['no_proxy'] = exceptions;
}

async function writeImageSettings(): Promise<void> {
  const file = `/etc/${nodeImageSettingsFile}`;
  const settings = parseJsonObject(await readFile(file, 'utf8'));
  await writeFile(file, JSON.stringify({ ...settings, offline: isOfflineEnvironment(process.env) }));
}

/** `address` is the node's. If the container is unsuitable, this prints the cause and the fix, and ends the process. */
export async function prepareContainer(address: string, ranges: ClusterRanges): Promise<void> {
  exemptClusterFromProxy(address, ranges);
  try {
    await Promise.all([startContainerRuntime(), connectContainer(address, ranges), writeImageSettings()]);
  } catch (err) {
    if (!(err instanceof ClusterError)) throw err;
    // The Testcontainers module turns these two lines into its error.
    process.stderr.write(`failed: ${err.message.replaceAll('\n', ' ')}\nfix: ${err.fix}\n`);
    process.exit(unsuitableContainerCode);
  }
}
