import { networkInterfaces } from 'node:os';
import { SystemClock } from '../../pkg/base/clock.ts';
import { runMain } from '../../pkg/base/main.ts';
import { runServices } from '../../pkg/base/lifecycle.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { createRegistry } from '../../pkg/base/metrics/metrics.ts';
import { parseOptions, type OptionRow } from '../../pkg/base/options.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import { ClusterSources } from '../../pkg/addons/dns/cluster/cluster-sources.ts';
import { loadCorefile } from '../../pkg/addons/dns/corefile/load.ts';
import { DnsServer } from '../../pkg/addons/dns/dns-server.ts';
import { systemExchange } from '../../pkg/addons/dns/server/exchange.ts';

/** CoreDNS's flags, which start with a single dash. */
export const optionRows: readonly OptionRow[] = [
  { name: 'conf', type: 'string', default: 'Corefile', description: 'Path of the Corefile.' },
  {
    name: 'dns.port',
    type: 'int',
    default: '53',
    short: 'p',
    description: 'Port of server blocks that do not specify one.',
  },
];

function ownAddresses(): readonly string[] {
  return Object.values(networkInterfaces())
    .flatMap((rows) => rows ?? [])
    .filter((row) => !row.internal && !row.address.startsWith('fe80'))
    .map((row) => row.address);
}

export async function main(argv: readonly string[]): Promise<void> {
  const options = parseOptions(
    {
      name: 'cluster-dns',
      description: 'Serve DNS for Services and pods. A replacement for CoreDNS that reads the same Corefile.',
      rows: optionRows,
    },
    argv.map((word) => (/^-[a-z]{2,}/.test(word) ? `-${word}` : word)),
  );
  const logger = createLogger('cluster-dns');
  await runMain(logger, (signal) => {
    const deps = { clock: new SystemClock(), random: new SystemRandom(), logger };
    const load = () =>
      loadCorefile(options.required('conf'), { environment: process.env, defaultPort: options.int('dns.port') });
    return runServices(
      [
        new DnsServer({
          ...deps,
          load,
          sources: new ClusterSources({ ...deps, environment: process.env }),
          exchange: systemExchange(deps.clock),
          ownAddresses: ownAddresses(),
          registry: createRegistry(),
        }),
      ],
      signal,
    );
  });
}
