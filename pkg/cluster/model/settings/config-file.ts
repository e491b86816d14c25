import { readFileSync } from 'node:fs';
import path from 'node:path';
import { advice } from '../../../base/advice.ts';
import { YamlError } from '../../../api/yaml/errors.ts';
import { readYamlDocuments, rejectRepeatedKeys } from '../../../api/yaml/read-yaml.ts';
import { attempt, errorMessage } from '../../../base/errors.ts';
import { decodeText } from '../../../base/files/decode-text.ts';
import { OptionError } from '../../../base/option-error.ts';
import { settingRows, specOf, type ClusterConfig, type ClusterSpec } from './cluster-spec.ts';
import { Fields } from './config-fields.ts';
import { kindConfig, type KindOptions } from './kind-config.ts';
import { decodeKindFile, isKindFile, kindApiVersion } from './kind-file.ts';
import { otherToolsAdvice } from './other-tools-advice.ts';
import { choiceOf, hostPathOf, withSource } from './spec-values.ts';
import { describeUnusualCharacter } from './unusual-characters.ts';

const apiVersion = 'coxswain.io/v1alpha1';

export const specFields = settingRows.flatMap(({ field }) => field || []);

interface ConfigOptions extends KindOptions {
  /** Rejects Coxswain's own format. */
  readonly needsKind?: boolean;
}

/** Reads the fields that a config file and the options of `startCluster()` share. */
export function specOfFields(fields: Fields, directory: string): ClusterSpec {
  return specOf(({ field, type }) =>
    field === false || fields.value(field) === undefined ? undefined : type.fromField(fields, field, directory),
  );
}

/**
 * Parses a Coxswain or kind config file. Relative paths start at `directory` in a Coxswain file, and at the working
 * directory in a kind file, as they do in kind.
 */
export function parseConfig(
  content: Uint8Array | string,
  directory: string,
  workingDirectory: string,
  options: ConfigOptions = {},
): ClusterConfig {
  if (isKindFile(content)) return kindConfig(decodeKindFile(content), workingDirectory, options);
  const [document, ...others] = [...readYamlDocuments(content, rejectRepeatedKeys)].filter((row) => row !== null);
  // A failed command that writes to a pipe must not create the default cluster.
  if (document === undefined) throw new OptionError('is empty; omit --config for the default settings');
  if (others.length > 0) throw new OptionError('must contain only one YAML document');
  const heading = new Fields(document, 'any');
  const version = heading.string('apiVersion') ?? apiVersion;
  if (version === kindApiVersion)
    throw new OptionError('kind reads only the first YAML document, which is empty or invalid');
  if (version !== apiVersion) {
    const advice = version.startsWith('k3d.io/') ? `; ${otherToolsAdvice}` : '';
    throw new OptionError(`apiVersion: must be ${apiVersion} or ${kindApiVersion}, not "${version}"${advice}`);
  }
  if (options.needsKind === true) throw new OptionError(`apiVersion: must be ${kindApiVersion}`);
  heading.parsed('kind', (kind) => choiceOf(kind, ['Cluster']));
  const fields = new Fields(document, ['apiVersion', 'kind', 'name', 'from', 'kubeconfig', ...specFields]);
  return {
    name: fields.string('name'),
    spec: specOfFields(fields, directory),
    from: fields.parsed('from', (file) => hostPathOf(file, directory)),
    kubeconfig: fields.parsed('kubeconfig', (file) => hostPathOf(file, directory)),
    warnings: [],
  };
}

/** "-" is the standard input. */
export function readConfigFile(file: string, options: ConfigOptions = {}): ClusterConfig {
  return withSource(file === '-' ? 'standard input' : file, () => {
    let content: Buffer;
    try {
      content = readFileSync(file === '-' ? 0 : file);
    } catch (cause) {
      throw new OptionError(`cannot read the config file: ${errorMessage(cause)}`, { cause });
    }
    try {
      return parseConfig(content, path.dirname(path.resolve(file)), process.cwd(), options);
    } catch (cause) {
      if (!(cause instanceof YamlError || cause instanceof OptionError)) throw cause;
      const message = cause instanceof OptionError ? cause.advice : cause.message;
      const hint = attempt(() => describeUnusualCharacter(decodeText(content)));
      throw new OptionError(hint === undefined ? message : advice`${message}\n${hint}`, { cause });
    }
  });
}
