import { randomBytes } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { stringify } from 'yaml';
import { emulatedVersionFlags } from '../../pkg/base/flags/emulated-version-flag.ts';
import { parseOptions } from '../../pkg/base/options.ts';
import { main as runApiServer } from '../kube-apiserver/main.ts';
import { optionRows } from '../../pkg/apiserver/flags/options.ts';
import { main as runControllers } from '../kube-controller-manager/main.ts';
import { checkFlags } from './check-flags.ts';

/**
 * Runs the API server with envtest's flags, and the controllers in the same process. The controllers authenticate with
 * a token, because envtest does not expose the key of its client CA.
 */
export async function serveWithControllers([controllers = '', ...argv]: readonly string[]): Promise<void> {
  const options = parseOptions({ name: 'kube-apiserver', version: '', description: '', rows: optionRows }, argv);
  const directory = options.required('cert-dir');
  const token = randomBytes(24).toString('base64url');
  const tokens = path.join(directory, 'controllers-tokens.csv');
  const kubeconfig = path.join(directory, 'controllers.kubeconfig');
  const given = options.optional('token-auth-file');
  const others = given === undefined ? '' : `${(await readFile(given, 'utf8')).trimEnd()}\n`;
  await Promise.all([
    writeFile(tokens, `${others}${token},system:kube-controller-manager,,"system:masters"\n`, { mode: 0o600 }),
    writeFile(kubeconfig, kubeconfigOf(options.int('secure-port'), token), { mode: 0o600 }),
  ]);
  const key = options.optional('service-account-signing-key-file');
  await Promise.all([
    runApiServer([...argv, `--token-auth-file=${tokens}`]),
    runControllers([
      `--kubeconfig=${kubeconfig}`,
      `--controllers=${controllers}`,
      '--leader-elect=false',
      '--secure-port=0',
      ...argv.filter((flag) => flag.startsWith('--emulated-version=')),
      ...(key === undefined ? [] : [`--service-account-private-key-file=${key}`]),
    ]),
  ]);
}

/** Runs `envtest-assets check-and-serve DEFAULT CONTROLLERS FLAG...` for a batch file, which cannot search its flags. */
export function checkAndServe([defaultVersion = '', controllers = '', ...args]: readonly string[]): Promise<void> {
  const flags = [...emulatedVersionFlags(checkFlags(defaultVersion, args)), ...args];
  return controllers === '' ? runApiServer(flags) : serveWithControllers([controllers, ...flags]);
}

/** Skips TLS verification: only envtest has the serving CA, and the server is this process. */
function kubeconfigOf(port: number, token: string): string {
  const name = 'controllers';
  return stringify({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name, cluster: { server: `https://127.0.0.1:${port}`, 'insecure-skip-tls-verify': true } }],
    users: [{ name, user: { token } }],
    contexts: [{ name, context: { cluster: name, user: name } }],
    'current-context': name,
  });
}
