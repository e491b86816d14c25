import { kubeletLimits } from '../../api/componentconfig/kubelet-limits.ts';
import { emulatedVersionFile } from '../../base/flags/emulated-version-flag.ts';
import { unrecordedVersion, versionRangeText } from '../../base/kubernetes-version.ts';
import { installedGitVersion } from '../../base/installed-version.ts';
import { acceptedRows } from '../../base/flags/accepted-flags.ts';
import { loggingRows } from '../../base/flags/logging-flags.ts';
import type { OptionRow, OptionTable } from '../../base/options.ts';
import { fieldRules } from '../settings/config-fields.ts';
import { acceptedFlags } from './accepted-options.ts';
import { fieldFlags, type FieldFlag } from './field-flags.ts';
import { syntaxes } from './flag-values.ts';

function fieldRow([name, syntax, field, description, help]: FieldFlag): OptionRow {
  const rule = fieldRules[field];
  const row = {
    ...kubeletLimits[field],
    name,
    type: syntaxes[syntax].type,
    group: 'Flags that override a field of --config',
    ...help,
  };
  if (rule !== undefined && 'why' in rule) return { ...row, description: `${field}: Ignored: ${rule.why}.` };
  if (rule !== undefined && description === '')
    return { ...row, description: `${field}: Not supported: ${rule.instead}.` };
  return { ...row, description: `${field}: ${description}` };
}

/** The flags are upstream's unless their description says otherwise. */
export const kubeletOptions: OptionTable = {
  name: 'kubelet',
  version: `Kubernetes ${installedGitVersion()}`,
  description: 'Run the pods of one node: those assigned by the API server, and static pods from a local directory.',
  rows: [
    {
      name: 'config',
      type: 'string',
      default: '',
      description: 'KubeletConfiguration file (kubelet.config.k8s.io/v1beta1).',
    },
    {
      name: 'config-dir',
      type: 'string',
      default: '',
      description: 'Directory of drop-in .conf files that override --config, applied in alphabetical order.',
    },
    {
      name: 'kubeconfig',
      type: 'string',
      default: '',
      description: 'Path to the kubeconfig for the API server. Without it, only static pods run.',
    },
    {
      name: 'bootstrap-kubeconfig',
      type: 'string',
      default: '',
      description:
        'Kubeconfig with a token, used to request a client certificate when --kubeconfig does not exist yet.',
    },
    {
      name: 'cert-dir',
      type: 'string',
      default: '/var/lib/kubelet/pki',
      description: "Directory of the node's certificates.",
    },
    {
      name: 'root-dir',
      type: 'string',
      default: '/var/lib/kubelet',
      description: 'Directory of pods and their volumes.',
    },
    {
      name: 'hostname-override',
      type: 'string',
      default: '',
      description: 'Name of the node. Defaults to the hostname.',
    },
    {
      name: 'node-ip',
      type: 'string',
      description: 'IP address of the node, optionally followed by one of the other IP family.',
    },
    { name: 'node-labels', type: 'map', description: 'Labels to add when registering the node.' },
    {
      name: 'machine-cpus',
      type: 'string',
      default: '',
      description: 'Coxswain only: CPU capacity of the node, as a quantity, if it may use only part of the host.',
    },
    {
      name: 'machine-memory',
      type: 'string',
      default: '',
      description: 'Coxswain only: memory capacity of the node, as a quantity, if it may use only part of the host.',
    },
    {
      name: 'fast-timers',
      type: 'bool',
      description: 'Coxswain only: shorten back-offs, the delays of probes, and unused grace periods.',
    },
    {
      name: 'substitute-root',
      type: 'bool',
      description:
        'Coxswain only: on a node without subordinate IDs, run containers as root whatever user they ask for.',
    },
    {
      name: 'image-credential-provider-config',
      type: 'string',
      default: '',
      description: 'Path to a CredentialProviderConfig file, or a directory of them.',
    },
    {
      name: 'image-credential-provider-bin-dir',
      type: 'string',
      default: '',
      description: 'Directory of the credential provider binaries.',
    },
    {
      name: 'emulated-version',
      type: 'list',
      description: `Coxswain only: Kubernetes version to run as, ${versionRangeText}. Defaults to the content of the file "${emulatedVersionFile}" next to --config, or else to ${unrecordedVersion}.`,
    },
    {
      name: 'cloud-provider',
      type: 'string',
      default: '',
      description: 'Set to external if a cloud controller manager initializes the node and sets its addresses.',
    },
    { name: 'v', type: 'int', default: '0', short: 'v', description: 'Log verbosity; 4 or more logs every decision.' },
    ...fieldFlags.map(fieldRow),
    ...acceptedRows(acceptedFlags),
    ...loggingRows,
  ],
};
