import { featureSettings } from '../../pkg/apiserver/flags/feature-options.ts';
import { OptionError, type Options } from '../../pkg/base/options.ts';
import type { KeyPair } from '../../pkg/base/pki/certificates.ts';
import { inClusterConfig, loadKubeconfig, withServer, type ClientConfig } from '../../pkg/client/kubeconfig.ts';
import { defaultOptions } from '../../pkg/controller/default-options.ts';
import type { ControllerOptions } from '../../pkg/controller/registry.ts';
import { read } from './read-file.ts';
import { readRecyclerTemplate } from './recycler-template.ts';
import { tuningOfFlags } from '../../pkg/controller/flags/tuning-options.ts';

export function clientConfig(options: Options, environment: NodeJS.ProcessEnv): ClientConfig {
  const file = options.optional('kubeconfig');
  const config = file === undefined ? inClusterConfig(environment) : loadKubeconfig(file);
  return withServer(config, options.optional('master'));
}

export function controllerOptions(options: Options, client: ClientConfig): ControllerOptions {
  return {
    ...defaultOptions,
    ...tuningOfFlags(options),
    hostPathRecyclerTemplate: readRecyclerTemplate(options, 'pv-recycler-pod-template-filepath-hostpath'),
    nfsRecyclerTemplate: readRecyclerTemplate(options, 'pv-recycler-pod-template-filepath-nfs'),
    clusterCidrs: options.list('cluster-cidr'),
    serviceCidrs: options.list('service-cluster-ip-range'),
    allocateNodeCidrs: options.bool('allocate-node-cidrs'),
    rootCaPem: rootCa(options, client),
    serviceAccountKeyPem: options.has('service-account-private-key-file')
      ? read(options.string('service-account-private-key-file'), 'service-account-private-key-file')
      : undefined,
    authorities: cas(options),
    features: featureSettings(options).features,
  };
}

function rootCa(options: Options, client: ClientConfig): string | undefined {
  const file = options.optional('root-ca-file');
  if (file !== undefined) return read(file, 'root-ca-file');
  if (client.ca === undefined) return undefined;
  return client.ca.kind === 'inline' ? client.ca.text : read(client.ca.path, 'kubeconfig');
}

const signerFlags: Readonly<Record<string, string>> = {
  'kubernetes.io/kube-apiserver-client-kubelet': 'kubelet-client',
  'kubernetes.io/kubelet-serving': 'kubelet-serving',
  'kubernetes.io/kube-apiserver-client': 'kube-apiserver-client',
  'kubernetes.io/legacy-unknown': 'legacy-unknown',
};

function cas(options: Options): Readonly<Record<string, KeyPair>> {
  const result: Record<string, KeyPair> = {};
  for (const [signer, flag] of Object.entries(signerFlags)) {
    const pair = keyPair(options, `cluster-signing-${flag}`) ?? keyPair(options, 'cluster-signing');
    if (pair !== undefined) result[signer] = pair;
  }
  return result;
}

function keyPair(options: Options, prefix: string): KeyPair | undefined {
  const cert = options.optional(`${prefix}-cert-file`);
  const key = options.optional(`${prefix}-key-file`);
  if (cert === undefined && key === undefined) return undefined;
  if (cert === undefined || key === undefined)
    throw new OptionError(`--${prefix}-cert-file and --${prefix}-key-file must be used together`);
  return { certPem: read(cert, `${prefix}-cert-file`), keyPem: read(key, `${prefix}-key-file`) };
}
