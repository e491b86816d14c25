import { spawnSync } from 'node:child_process';
import {
  isJsonObject,
  jsonObjects,
  type JsonObject,
  type JsonValue,
  parseJsonObject,
  textOrEmpty,
} from '../../base/json.ts';
import { Failure } from '../failure.ts';
import type { Fields } from '../kubeconfig/kubeconfig.ts';

const group = 'client.authentication.k8s.io';
const apiVersions = [`${group}/v1`, `${group}/v1beta1`];

/** Whether the user allows a kubeconfig to run this command. */
export type PluginPolicy = (command: string) => boolean;

const credentialError = (why: string): Failure =>
  new Failure(`Unable to connect to the server: getting credentials: ${why}`);

/** Whether the plugin may prompt the user. */
function isInteractive(mode: string): boolean {
  if (!['Never', 'IfAvailable', 'Always'].includes(mode))
    throw credentialError(
      `exec plugin cannot support interactive mode: unknown interactiveMode: ${JSON.stringify(mode)}`,
    );
  if (mode === 'Always' && !process.stdin.isTTY)
    throw credentialError('exec plugin cannot support interactive mode: standard input is not a terminal');
  return mode !== 'Never' && process.stdin.isTTY;
}

/** Returns the cluster information for a plugin that sets provideClusterInfo. */
function clusterInfo(cluster: Fields): JsonObject {
  const names = ['server', 'tls-server-name', 'insecure-skip-tls-verify', 'certificate-authority-data', 'proxy-url'];
  const extensions = jsonObjects(cluster['extensions'] as JsonValue | undefined);
  const config = extensions.find(({ name }) => name === `${group}/exec`)?.['extension'];
  const given = names.filter((name) => cluster[name] !== undefined).map((name) => [name, cluster[name]]);
  return { ...(Object.fromEntries(given) as JsonObject), ...(config !== undefined && { config }) };
}

function run(exec: JsonObject, apiVersion: string, cluster: Fields): JsonObject {
  const command = textOrEmpty(exec['command']);
  const interactive = isInteractive(textOrEmpty(exec['interactiveMode']) || 'IfAvailable');
  const spec = { interactive, ...(exec['provideClusterInfo'] === true && { cluster: clusterInfo(cluster) }) };
  const own = jsonObjects(exec['env']).map((row) => [textOrEmpty(row['name']), textOrEmpty(row['value'])]);
  const args = Array.isArray(exec['args']) ? exec['args'].map(String) : [];
  const { status, error, stdout } = spawnSync(command, args, {
    env: {
      ...process.env,
      ...(Object.fromEntries(own) as Record<string, string>),
      KUBERNETES_EXEC_INFO: JSON.stringify({ kind: 'ExecCredential', apiVersion, spec }),
    },
    stdio: [interactive ? 'inherit' : 'ignore', 'pipe', 'inherit'],
    encoding: 'utf8',
  });
  if ((error as NodeJS.ErrnoException | undefined)?.code === 'ENOENT') {
    const hint = textOrEmpty(exec['installHint']);
    throw credentialError(`exec: executable ${command} not found${hint === '' ? '' : `\n\n${hint}`}`);
  }
  if (error !== undefined) throw credentialError(`exec: ${error.message}`);
  if (status !== 0)
    throw credentialError(`exec: executable ${command} failed with exit code ${status ?? 'of a signal'}`);
  // Drop the parse error, because it may quote credentials.
  const reply = parseJsonObject(stdout);
  if (reply !== undefined) return reply;
  throw credentialError('decoding stdout: it is not a JSON object');
}

/**
 * Runs the user's exec credential plugin, and returns the user's fields with the resulting token or client certificate.
 * The plugin is skipped if the user already has a token.
 */
export function withExecCredential(user: Fields, cluster: Fields, allowsPlugin: PluginPolicy = () => true): Fields {
  const { exec, ...rest } = user as JsonObject;
  if (!isJsonObject(exec)) return user;
  if (textOrEmpty(rest['token']) !== '') return rest;
  const apiVersion = textOrEmpty(exec['apiVersion']);
  if (!apiVersions.includes(apiVersion))
    throw new Failure(`error: exec plugin: invalid apiVersion ${JSON.stringify(apiVersion)}`);
  const command = textOrEmpty(exec['command']);
  if (!allowsPlugin(command)) throw credentialError(`the kuberc file does not allow the plugin "${command}"`);
  const reply = run(exec, apiVersion, cluster);
  if (reply['apiVersion'] !== apiVersion)
    throw credentialError(
      `exec plugin is configured to use API version ${apiVersion}, plugin returned version ${textOrEmpty(reply['apiVersion'])}`,
    );
  const { status } = reply;
  if (!isJsonObject(status)) throw credentialError("exec plugin didn't return a status field");
  const [token, certificate, key] = ['token', 'clientCertificateData', 'clientKeyData'].map((name) =>
    textOrEmpty(status[name]),
  ) as [string, string, string];
  if (token + certificate + key === '') throw credentialError("exec plugin didn't return a token or cert/key pair");
  if ((certificate === '') !== (key === ''))
    throw credentialError('exec plugin returned only certificate or key, not both');
  const inBase64 = (pem: string): string => Buffer.from(pem).toString('base64');
  return {
    ...rest,
    ...(token !== '' && { token }),
    ...(key !== '' && { 'client-certificate-data': inBase64(certificate), 'client-key-data': inBase64(key) }),
  };
}
