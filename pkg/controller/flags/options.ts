import { featureRows } from '../../apiserver/flags/feature-options.ts';
import { acceptedRows } from '../../base/flags/accepted-flags.ts';
import type { OptionRow } from '../../base/options.ts';
import { acceptedFlags } from './accepted-options.ts';
import { controllerHelp } from './selected-controllers.ts';
import { servingRows } from './serving-options.ts';
import { tuningRows } from './tuning-options.ts';

/** The flags, with the names of upstream's kube-controller-manager. */
export const optionRows: readonly OptionRow[] = [
  {
    name: 'controllers',
    type: 'list',
    description:
      "Controllers to run: '*' selects all default controllers, 'name' selects one, '-name' excludes one. Names and aliases are upstream's. Default: *.",
    names: controllerHelp,
  },
  {
    name: 'cloud-provider',
    type: 'string',
    default: 'local',
    description:
      'local: run the built-in provider, which assigns addresses to LoadBalancer Services without a cloud. external: leave this to a cloud controller manager.',
  },
  {
    name: 'use-service-account-credentials',
    type: 'bool',
    description:
      "Each controller uses its own service account in kube-system for writes; otherwise all use the manager's identity, which then needs their permissions.",
  },
  { name: 'allocate-node-cidrs', type: 'bool', description: 'Assign each node a block of --cluster-cidr.' },
  {
    name: 'cluster-cidr',
    type: 'string',
    description: 'Address range of pods; one range, or one for each address family.',
  },
  {
    name: 'service-cluster-ip-range',
    type: 'string',
    description: 'Address range of Services; never assigned to nodes.',
  },
  {
    name: 'root-ca-file',
    type: 'string',
    description: 'Root CA that pods use to verify the API server. Defaults to the one in the kubeconfig.',
  },
  {
    name: 'cluster-signing-cert-file',
    type: 'string',
    description: 'CA certificate that signs CSRs.',
  },
  { name: 'cluster-signing-key-file', type: 'string', description: 'Private key of that CA.' },
  ...['kubelet-client', 'kubelet-serving', 'kube-apiserver-client', 'legacy-unknown'].flatMap((signer): OptionRow[] => [
    {
      name: `cluster-signing-${signer}-cert-file`,
      type: 'string',
      description: `CA certificate for the ${signer} signer only.`,
    },
    { name: `cluster-signing-${signer}-key-file`, type: 'string', description: 'Private key of that CA.' },
  ]),
  {
    name: 'enable-garbage-collector',
    type: 'bool',
    default: 'true',
    description: 'Delete objects whose owners no longer exist.',
  },
  {
    name: 'service-account-private-key-file',
    type: 'string',
    description:
      'Private key (PEM) that signs tokens for Secrets of type kubernetes.io/service-account-token; without it these Secrets stay empty.',
  },
  {
    name: 'pv-recycler-pod-template-filepath-hostpath',
    type: 'string',
    description: 'Recycle hostPath volumes with the pod in this file.',
  },
  {
    name: 'pv-recycler-pod-template-filepath-nfs',
    type: 'string',
    description: 'Recycle NFS volumes with the pod in this file.',
  },
  ...tuningRows,
  ...featureRows,
  ...servingRows('kube-controller-manager', 10_257),
  ...acceptedRows(acceptedFlags),
];
