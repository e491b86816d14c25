/** Reads the user's kuberc file, which sets the defaults of flags and restricts credential plugins. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { readYamlDocuments } from '../../pkg/api/yaml/read-yaml.ts';
import { errorMessage, unlessThrown } from '../../pkg/base/errors.ts';
import { isJsonObject, type JsonObject, jsonObjects, textOrEmpty } from '../../pkg/base/json.ts';
import { findExecutable } from '../../pkg/cluster/host/find-executable.ts';
import { commands } from '../../pkg/kubectl/commands.ts';
import { Failure } from '../../pkg/kubectl/failure.ts';
import { findCommand, type FoundCommand } from '../../pkg/kubectl/find-command.ts';
import { connectionFlags, globalFlags } from '../../pkg/kubectl/flags/flag-sets.ts';
import { parseFlags } from '../../pkg/kubectl/flags/flags.ts';

const apiVersions = ['kubectl.config.k8s.io/v1beta1', 'kubectl.config.k8s.io/v1alpha1'];

/** Returns the first Preference of the file that the environment selects, or an empty one. Throws Failure. */
export function readPreferences(env: NodeJS.ProcessEnv, home: string): JsonObject {
  const { KUBERC: named = '', KUBECTL_KUBERC: enabled } = env;
  if (named === 'off' || enabled === 'false') return {};
  const file = named === '' ? path.join(home, '.kube/kuberc') : named;
  if (named === '' && !existsSync(file)) return {};
  try {
    const documents = [...readYamlDocuments(readFileSync(file))].filter((document) => document !== null);
    const preferences = documents
      .filter(isJsonObject)
      .find(({ apiVersion, kind }) => kind === 'Preference' && apiVersions.includes(textOrEmpty(apiVersion)));
    if (preferences === undefined && documents.length > 0) throw new Error(`it has no Preference of ${apiVersions[0]}`);
    return preferences ?? {};
  } catch (cause) {
    const fix = 'correct the file, or set KUBERC=off';
    throw new Failure(`error: kuberc: cannot read ${file}: ${errorMessage(cause)}; ${fix}`, 1, { cause });
  }
}

const commandIn = (args: readonly string[]): FoundCommand | undefined =>
  unlessThrown(Failure, () => findCommand(args, commands));

/** Returns the options that the preferences have for a command. v1alpha1 calls them overrides and flags. */
function defaultOptions(preferences: JsonObject, { command }: FoundCommand): readonly JsonObject[] {
  return jsonObjects(preferences['defaults'] ?? preferences['overrides'])
    .filter((entry) => commandIn(textOrEmpty(entry['command']).trim().split(/\s+/))?.command === command)
    .flatMap((entry) => jsonObjects(entry['options'] ?? entry['flags']));
}

/** Adds the default of each flag that the command line lacks. An invalid command line is left to report its error. */
export function withDefaultFlags(args: readonly string[], preferences: JsonObject): readonly string[] {
  const called = commandIn(args);
  if (called === undefined) return args;
  const options = defaultOptions(preferences, called);
  if (options.length === 0) return args;
  const commandName = called.words.join(' ');
  const table = { ...connectionFlags, ...globalFlags, ...called.command.flags };
  const givenNames = unlessThrown(Failure, () => parseFlags(called.rest, table, commandName))?.given.map(
    ([name]) => name,
  );

  const defaults: string[] = [];
  for (const option of options) {
    const name = textOrEmpty(option['name']);
    if (!Object.hasOwn(table, name))
      throw new Failure(`error: kuberc: invalid flag ${name} for command ${commandName}`);
    if (givenNames?.includes(name) !== true) defaults.push(`--${name}=${String(option['default'] ?? '')}`);
  }
  return [...defaults, ...args];
}

/** Whether the preferences allow a kubeconfig to run this credential plugin. */
export function allowsCredentialPlugin(preferences: JsonObject, command: string): boolean {
  const policy = textOrEmpty(preferences['credentialPluginPolicy']) || 'AllowAll';
  if (policy !== 'Allowlist') return policy === 'AllowAll';
  const resolve = (name: string): string =>
    path.basename(name) === name ? (findExecutable(name) ?? name) : path.resolve(name);
  return jsonObjects(preferences['credentialPluginAllowlist'])
    .map((entry) => textOrEmpty(entry['command'] ?? entry['name']))
    .some((allowed) => resolve(allowed) === resolve(command));
}
