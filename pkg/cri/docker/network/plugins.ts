import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { parseJsonObject } from '../../../base/json.ts';
import { NetworkError, type NetworkConfig, type PluginConfig } from './network-config.ts';

export type NetworkResult = Readonly<Record<string, unknown>>;
export type Verb = 'ADD' | 'DEL';

export interface Attachment {
  readonly containerId: string;
  /** Path of the network namespace; '' if it no longer exists. */
  readonly namespace: string;
  readonly interfaceName: string;
  /** Key=value pairs, separated by semicolons. */
  readonly args: string;
  /** By capability: portMappings, bandwidth. */
  readonly capabilities: Readonly<Record<string, unknown>>;
}

const pluginMs = 60_000;
const outputBytesMax = 1024 * 1024;

/** The stdin of a plugin. */
export function pluginInput(
  network: NetworkConfig,
  plugin: PluginConfig,
  capabilities: Attachment['capabilities'],
  previous: NetworkResult | undefined,
): Readonly<Record<string, unknown>> {
  const { capabilities: supported, ...rest } = plugin;
  const runtimeConfig = Object.fromEntries(Object.entries(capabilities).filter(([name]) => supported?.[name] === true));
  return {
    ...rest,
    name: network.name,
    cniVersion: network.cniVersion,
    ...(Object.keys(runtimeConfig).length === 0 ? {} : { runtimeConfig }),
    ...(previous === undefined ? {} : { prevResult: previous }),
  };
}

/** Runs one plugin from the first directory that has it. Rejects with a NetworkError that has the plugin's message. */
export async function runPlugin(
  directories: readonly string[],
  verb: Verb,
  type: string,
  attachment: Attachment,
  input: Readonly<Record<string, unknown>>,
): Promise<NetworkResult | undefined> {
  const command = directories
    .map((directory) => path.join(directory, path.basename(type)))
    .find((file) => existsSync(file));
  if (command === undefined)
    throw new NetworkError(`failed to find plugin "${type}" in path [${directories.join(' ')}]`);
  const { code, output, errors } = await execute(command, JSON.stringify(input), {
    ...process.env,
    CNI_COMMAND: verb,
    CNI_CONTAINERID: attachment.containerId,
    CNI_NETNS: attachment.namespace,
    CNI_IFNAME: attachment.interfaceName,
    CNI_ARGS: attachment.args,
    CNI_PATH: directories.join(':'),
  });
  const response = parseJsonObject(output);
  if (code === 0) return response;
  const { msg, details } = response ?? {};
  const text = [msg, details].filter((part) => typeof part === 'string' && part !== '').join('; ');
  throw new NetworkError(
    `plugin type="${type}" failed (${verb.toLowerCase()}): ${text || errors.trim() || `exit code ${code}`}`,
  );
}

function execute(
  command: string,
  input: string,
  env: NodeJS.ProcessEnv,
): Promise<{ readonly code: number; readonly output: string; readonly errors: string }> {
  return new Promise((resolve, reject) => {
    const child = spawn(command, [], { env, stdio: 'pipe', timeout: pluginMs, killSignal: 'SIGKILL' });
    const collect = (stream: NodeJS.ReadableStream): (() => string) => {
      let text = '';
      stream.on('data', (chunk: Buffer) => {
        if (text.length < outputBytesMax) text += chunk.toString();
      });
      return () => text;
    };
    const output = collect(child.stdout);
    const errors = collect(child.stderr);
    child.stdin.on('error', () => undefined);
    child.on('error', (cause) => reject(new NetworkError(`cannot run ${command}: ${cause.message}`, { cause })));
    child.on('close', (code, signal) => {
      if (signal !== null) reject(new NetworkError(`${command} timed out after ${pluginMs / 1000} s`));
      else resolve({ code: code ?? 1, output: output(), errors: errors() });
    });
    child.stdin.end(input);
  });
}
