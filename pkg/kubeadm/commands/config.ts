import { writeFileSync } from 'node:fs';
import { installedGitVersion } from '../../base/installed-version.ts';
import { OptionError } from '../../base/options.ts';
import { kubeProxyConfiguration } from '../cluster/node-daemons.ts';
import {
  completeCluster,
  completeInit,
  completeJoin,
  completeReset,
  completeUpgrade,
  type HostDefaults,
} from '../config/defaults.ts';
import { fromV1beta3 } from '../config/from-v1beta3.ts';
import { initSettings, joinSettings, resetSettings, upgradeSettings } from '../config/load.ts';
import { clusterText, documentText, initText, joinText, joinYaml } from '../config/print.ts';
import type { ConfigDocument } from '../config/read-documents.ts';
import { allImages } from '../plan/images.ts';
import { yamlText } from '../../api/yaml/yaml-text.ts';
import { kubeletConfiguration } from '../kubelet/kubelet-files.ts';
import type { Invocation } from './invocation.ts';
import { configDocuments, GivenOptions, readConfigFile } from './config-source.ts';
import { outputVersion, printOutput } from './print-output.ts';
import { clock, hostDefaults, printLine } from './environment.ts';
import { initDocuments } from './init.ts';

/** Placeholder values for the user to replace. */
const placeholders: HostDefaults = {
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

/** Returns the documents with defaults applied, in the current API version. */
function migrated(documents: readonly ConfigDocument[]): readonly string[] {
  const has = (kind: string): boolean => documents.some((document) => document.kind === kind);
  const defaults = hostDefaults();
  const texts: string[] = [];
  if (has('InitConfiguration') || has('ClusterConfiguration')) {
    const { init, cluster } = initSettings(documents, defaults);
    texts.push(clusterText(cluster), initText(init));
  }
  if (has('JoinConfiguration')) texts.push(joinText(joinSettings(documents, defaults)));
  if (has('ResetConfiguration')) texts.push(documentText('ResetConfiguration', resetSettings(documents)));
  if (has('UpgradeConfiguration')) texts.push(documentText('UpgradeConfiguration', upgradeSettings(documents)));
  if (texts.length === 0) throw new OptionError('the file contains no kubeadm.k8s.io document');
  return texts;
}

export function migrate({ options }: Invocation): void {
  if (!options.has('old-config')) throw new OptionError('the --old-config flag is mandatory');
  // Converted first, so that a file for a version that rejects the old API can be migrated too.
  const text = joinYaml(migrated(fromV1beta3(readConfigFile(options.required('old-config')))));
  const target = options.optional('new-config');
  if (target === undefined) process.stdout.write(text);
  else writeFileSync(target, text);
}

export function validate({ options }: Invocation): void {
  if (!options.has('config')) throw new OptionError('the --config flag is mandatory');
  migrated(readConfigFile(options.required('config')));
  printLine('ok');
}

function images(invocation: Invocation): { readonly names: readonly string[]; readonly criSocket: string } {
  const { init, cluster } = initSettings(configDocuments(invocation, 'InitConfiguration', initDocuments), {
    ...hostDefaults(),
    address: placeholders.address,
  });
  return { names: allImages(cluster), criSocket: init.nodeRegistration.criSocket };
}

export function listImages(invocation: Invocation): void {
  const { names } = images(invocation);
  printOutput(
    new GivenOptions(invocation),
    () => names.map((name) => `${name}\n`).join(''),
    () => [{ apiVersion: outputVersion, kind: 'Images', images: names }],
  );
}

export async function pullImages(invocation: Invocation): Promise<void> {
  const { names, criSocket } = images(invocation);
  // Loaded lazily: no other command uses gRPC, and loading it takes longer than most commands do.
  const { CriClient } = await import('../../cri/client/cri-client.ts');
  const runtime = new CriClient(criSocket, { clock });
  try {
    for (const name of names) {
      if ((await runtime.imageStatus(name)) === undefined)
        await runtime.pullImage({ image: name }, undefined, undefined);
      printLine(`[config/images] Pulled ${name}`);
    }
  } finally {
    runtime.close();
  }
}

export function printInitDefaults(invocation: Invocation): void {
  print([
    initText(completeInit({}, placeholders)),
    clusterText(completeCluster({ kubernetesVersion: installedGitVersion() })),
    ...componentTexts(new GivenOptions(invocation)),
  ]);
}

export function printJoinDefaults(invocation: Invocation): void {
  print([joinDefaults(), ...componentTexts(new GivenOptions(invocation))]);
}

export function printResetDefaults(): void {
  print([documentText('ResetConfiguration', completeReset({}))]);
}

export function printUpgradeDefaults(): void {
  print([documentText('UpgradeConfiguration', completeUpgrade({}))]);
}
