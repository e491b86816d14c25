import { LocalPathProvisioner } from '../../pkg/addons/local-path/provisioner.ts';
import type { FillTemplate } from '../../pkg/addons/local-path/plan-volume.ts';
import { SystemClock } from '../../pkg/base/clock.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { runMain } from '../../pkg/base/main.ts';
import { parseOptions, type OptionRow } from '../../pkg/base/options.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import { connectClient } from '../../pkg/client/connect-client.ts';
import { inClusterConfig } from '../../pkg/client/kubeconfig.ts';
import { GoTemplate } from '../../pkg/kubectl/output/go-template/go-template.ts';

const name = 'local-path-provisioner';

export const optionRows: readonly OptionRow[] = [
  {
    name: 'namespace',
    type: 'string',
    default: 'local-path-storage',
    description: 'Namespace of the ConfigMap local-path-config and of the helper pods.',
  },
  { name: 'helper-image', type: 'string', default: 'busybox', description: 'Default image of the helper pods.' },
];

export const fillTemplate: FillTemplate = (text, data, allowsMissing) =>
  text === '' ? '' : new GoTemplate(text, { allowsMissing }).fill(data);

export async function main(argv: readonly string[]): Promise<void> {
  const description = 'Provision the volumes of rancher.io/local-path, as kind does.';
  const options = parseOptions({ name, description, rows: optionRows }, argv);
  const logger = createLogger(name);
  await runMain(logger, (signal) => {
    const deps = { clock: new SystemClock(), random: new SystemRandom(), logger };
    const client = connectClient({ ...inClusterConfig(process.env), userAgent: name }, deps);
    const helpers = { namespace: options.string('namespace'), helperImage: options.string('helper-image') };
    return new LocalPathProvisioner(helpers, { ...deps, client, fillTemplate }).run(signal);
  });
}
