/** `coxswain ca`. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { localSuffixes } from '../../pkg/api/local-hosts.ts';
import { provideLocalCa } from '../../pkg/cluster/local-ca.ts';
import type { Action } from './session.ts';

const file = 'coxswain-ca.crt';

function hostSteps(): readonly string[] {
  if (process.platform === 'win32') return [`Windows:  certutil -user -addstore Root ${file}`];
  if (process.platform === 'darwin') {
    return [`macOS:    security add-trusted-cert -p ssl -k ~/Library/Keychains/login.keychain-db ${file}`];
  }
  // Chrome prefers its former database, if that exists.
  const database = existsSync(path.join(homedir(), '.pki/nssdb')) ? '.pki/nssdb' : '.local/share/pki/nssdb';
  return [
    `Chrome:   certutil -d sql:$HOME/${database} -A -t C,, -n coxswain -i ${file}`,
    `Ubuntu:   sudo cp ${file} /usr/local/share/ca-certificates && sudo update-ca-certificates`,
    `Fedora:   sudo trust anchor ${file}`,
  ];
}

function trustText(): string {
  const steps = [
    ...hostSteps(),
    'Firefox:  import the file under Settings > Privacy & Security > Certificates',
    `A pod:    kubectl create configmap coxswain-ca --from-file=ca.crt=${file}, and mount that`,
  ];
  return [
    `This CA is valid only for names below ${localSuffixes.join(', ')}.`,
    `Coxswain changes no trust store. Redirect this output to ${file}, and take the step for your client:`,
    ...steps.map((step) => `  ${step}`),
    '',
  ].join('\n');
}

export const printLocalCa: Action = async (_, session) => {
  const { certPem } = await provideLocalCa(process.env);
  session.write(certPem);
  process.stderr.write(trustText());
};
