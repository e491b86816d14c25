import { newCertificateKey } from '../../../pkg/kubeadm/cluster/certificate-copies.ts';
import { renewableRows } from '../../../pkg/kubeadm/pki/renew.ts';
import type { KubeadmCommand } from '../command-line.ts';
import type { OptionName } from '../../../pkg/kubeadm/commands/options.ts';
import { random, printLine } from '../../../pkg/kubeadm/commands/environment.ts';
import { checkExpiration, renew, generateCsrs, printUserKubeconfig } from '../../../pkg/kubeadm/commands/certs.ts';

const source: readonly OptionName[] = ['cert-dir', 'config', 'kubeconfig'];

export const certsCommands: readonly KubeadmCommand[] = [
  {
    commandPath: ['certs', 'check-expiration'],
    description: 'Show when the certificates on this node expire.',
    argsMax: 0,
    flags: [...source, 'allow-missing-template-keys', 'output', 'show-managed-fields'],
    run: checkExpiration,
  },
  {
    commandPath: ['certs', 'renew'],
    description: 'Renew one or all certificates on this node.',
    details: `NAME is one of ${renewableRows.map(({ name }) => name).join(', ')}.\n`,
    usage: 'all|NAME',
    argsMax: 1,
    flags: source,
    run: renew,
  },
  {
    commandPath: ['certs', 'generate-csr'],
    description: 'Generate keys and certificate signing requests for an external CA.',
    argsMax: 0,
    flags: ['cert-dir', 'config', 'kubeconfig-dir'],
    run: generateCsrs,
  },
  {
    commandPath: ['certs', 'certificate-key'],
    description: 'Generate a random key for --certificate-key.',
    argsMax: 0,
    flags: [],
    run: () => printLine(newCertificateKey(random)),
  },
  {
    commandPath: ['kubeconfig', 'user'],
    description: 'Print a kubeconfig for an additional user.',
    argsMax: 0,
    flags: ['client-name', 'config', 'org', 'token', 'validity-period'],
    run: printUserKubeconfig,
  },
];
