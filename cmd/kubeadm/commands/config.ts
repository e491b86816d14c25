import { writeFileSync } from 'node:fs';
import { OptionError } from '../../../pkg/base/options.ts';
import { kubeProxyConfiguration } from '../../../pkg/kubeadm/cluster/node-daemons.ts';
import {
  completeCluster,
  completeInit,
  completeJoin,
  completeReset,
  completeUpgrade,
  type MachineDefaults,
} from '../../../pkg/kubeadm/config/defaults.ts';
import { initSettings, joinSettings, resetSettings, upgradeSettings } from '../../../pkg/kubeadm/config/load.ts';
import { clusterText, documentText, initText, joinText, joinYaml } from '../../../pkg/kubeadm/config/print.ts';
import type { ConfigDocument } from '../../../pkg/kubeadm/config/read-documents.ts';
import { allImages } from '../../../pkg/kubeadm/plan/images.ts';
import { yamlText } from '../../../pkg/api/yaml/yaml-text.ts';
import { kubeletConfiguration } from '../../../pkg/kubeadm/kubelet/kubelet-files.ts';
import type { Invocation, KubeadmCommand } from '../command-line.ts';
import { configDocuments, GivenOptions, readConfigFile } from '../../../pkg/kubeadm/commands/config-source.ts';
import type { OptionName } from '../../../pkg/kubeadm/commands/options.ts';
import { outputVersion, printOutput } from '../../../pkg/kubeadm/commands/print-output.ts';
import { clock, machineDefaults, say } from '../../../pkg/kubeadm/commands/environment.ts';
import { initDocuments } from './init.ts';

/** Values that stand for the reader's own. */
const placeholders: MachineDefaults = {
  hostname: 'node',
  address: () => '1.2.3.4',
  randomToken: () => 'abcdef.0123456789abcdef',
};

function print(texts: readonly string[]): void {
  process.stdout.write(joinYaml(texts));
}

function componentTexts(options: GivenOptions): readonly string[] {
  const cluster = completeCluster({});
  return options.list('component-configs').map((kind) => {
    if (kind === 'KubeletConfiguration') return yamlText(kubeletConfiguration(cluster));
    if (kind === 'KubeProxyConfiguration') return yamlText(kubeProxyConfiguration({ cluster }));
    throw new OptionError('--component-configs needs to contain some of [KubeProxyConfiguration KubeletConfiguration]');
  });
}

const joinDefaults = (): string =>
  joinText(
    completeJoin(
      {
        discovery: {
          bootstrapToken: {
            apiServerEndpoint: 'kube-apiserver:6443',
            token: placeholders.randomToken(),
            unsafeSkipCAVerification: true,
          },
        },
      },
      placeholders,
    ),
  );

/** The documents of a file, complete and in the version that this kubeadm writes. */
function migrated(documents: readonly ConfigDocument[]): readonly string[] {
  const has = (kind: string): boolean => documents.some((document) => document.kind === kind);
  const defaults = machineDefaults();
  const texts: string[] = [];
  if (has('InitConfiguration') || has('ClusterConfiguration')) {
    const { init, cluster } = initSettings(documents, defaults);
    texts.push(clusterText(cluster), initText(init));
  }
  if (has('JoinConfiguration')) texts.push(joinText(joinSettings(documents, defaults)));
  if (has('ResetConfiguration')) texts.push(documentText('ResetConfiguration', resetSettings(documents)));
  if (has('UpgradeConfiguration')) texts.push(documentText('UpgradeConfiguration', upgradeSettings(documents)));
  if (texts.length === 0) throw new OptionError('the file holds no document of kubeadm.k8s.io');
  return texts;
}

function migrate({ options }: Invocation): void {
  if (!options.has('old-config')) throw new OptionError('the --old-config flag is mandatory');
  const text = joinYaml(migrated(readConfigFile(options.required('old-config'))));
  const target = options.optional('new-config');
  if (target === undefined) process.stdout.write(text);
  else writeFileSync(target, text);
}

function validate({ options }: Invocation): void {
  if (!options.has('config')) throw new OptionError('the --config flag is mandatory');
  migrated(readConfigFile(options.required('config')));
  say('ok');
}

function images(invocation: Invocation): { readonly names: readonly string[]; readonly criSocket: string } {
  const { init, cluster } = initSettings(configDocuments(invocation, 'InitConfiguration', initDocuments), {
    ...machineDefaults(),
    address: placeholders.address,
  });
  return { names: allImages(cluster), criSocket: init.nodeRegistration.criSocket };
}

function listImages(invocation: Invocation): void {
  const { names } = images(invocation);
  printOutput(
    new GivenOptions(invocation),
    () => names.map((name) => `${name}\n`).join(''),
    () => [{ apiVersion: outputVersion, kind: 'Images', images: names }],
  );
}

async function pullImages(invocation: Invocation): Promise<void> {
  const { names, criSocket } = images(invocation);
  // No other command talks gRPC, and loading it takes longer than most of them.
  const { CriClient } = await import('../../../pkg/cri/client/cri-client.ts');
  const runtime = new CriClient(criSocket, { clock });
  try {
    for (const name of names) {
      if ((await runtime.imageStatus(name)) === undefined)
        await runtime.pullImage({ image: name }, undefined, undefined);
      say(`[config/images] Pulled ${name}`);
    }
  } finally {
    runtime.close();
  }
}

const source: readonly OptionName[] = [
  'config',
  'feature-gates',
  'image-repository',
  'kubeconfig',
  'kubernetes-version',
];

export const configCommands: readonly KubeadmCommand[] = [
  {
    words: ['config', 'print', 'init-defaults'],
    prose: 'Prints a configuration file for init.',
    argsMax: 0,
    flags: ['component-configs', 'kubeconfig'],
    run: (invocation) =>
      print([
        initText(completeInit({}, placeholders)),
        clusterText(completeCluster({})),
        ...componentTexts(new GivenOptions(invocation)),
      ]),
  },
  {
    words: ['config', 'print', 'join-defaults'],
    prose: 'Prints a configuration file for join.',
    argsMax: 0,
    flags: ['component-configs', 'kubeconfig'],
    run: (invocation) => print([joinDefaults(), ...componentTexts(new GivenOptions(invocation))]),
  },
  {
    words: ['config', 'print', 'reset-defaults'],
    prose: 'Prints a configuration file for reset.',
    argsMax: 0,
    flags: ['kubeconfig'],
    run: () => print([documentText('ResetConfiguration', completeReset({}))]),
  },
  {
    words: ['config', 'print', 'upgrade-defaults'],
    prose: 'Prints a configuration file for upgrade.',
    argsMax: 0,
    flags: ['kubeconfig'],
    run: () => print([documentText('UpgradeConfiguration', completeUpgrade({}))]),
  },
  {
    words: ['config', 'migrate'],
    prose: 'Writes an older configuration file anew, in the latest version.',
    argsMax: 0,
    flags: ['allow-experimental-api', 'kubeconfig', 'new-config', 'old-config'],
    run: migrate,
  },
  {
    words: ['config', 'validate'],
    prose: 'Says what is wrong with a configuration file.',
    argsMax: 0,
    flags: ['allow-experimental-api', 'config', 'kubeconfig'],
    run: validate,
  },
  {
    words: ['config', 'images', 'list'],
    prose: 'Lists the images that a cluster needs.',
    argsMax: 0,
    flags: [...source, 'allow-missing-template-keys', 'output', 'show-managed-fields'],
    run: listImages,
  },
  {
    words: ['config', 'images', 'pull'],
    prose: 'Has the container runtime fetch them.',
    argsMax: 0,
    flags: [...source, 'cri-socket'],
    run: pullImages,
  },
];
