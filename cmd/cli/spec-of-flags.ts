import { existsSync } from 'node:fs';
import path from 'node:path';
import { parseKubernetesVersion } from '../../pkg/base/parse-kubernetes-version.ts';
import { withChanges, type ClusterSpec } from '../../pkg/cluster/settings/cluster-spec.ts';
import {
  withSource,
  caFile,
  choiceOf,
  parseComponentArg,
  parseFeatureGates,
  parseMirror,
  parseMount,
  parsePort,
} from '../../pkg/cluster/settings/spec-values.ts';
import type { CommandLine } from './command-line.ts';
import { parseDriver } from '../../pkg/cluster/contracts/driver-features.ts';

/** This value of a repeatable flag empties its list. */
const emptyList = 'none';

/** Merges flags into the settings of a config file. Flags override values and extend lists. */
export function specOfFlags(line: CommandLine, directory: string, file: ClusterSpec = {}): ClusterSpec {
  const added = <T>(flag: string, listed: readonly T[] | undefined, parse: (text: string) => T) => {
    const texts = line.all(flag);
    if (texts === undefined) return undefined;
    // A file of that name is still a path.
    const isPath = (flag === 'mount' || flag === 'ca') && existsSync(path.join(directory, emptyList));
    const start = isPath ? 0 : texts.lastIndexOf(emptyList) + 1;
    const given = texts.slice(start).map((text) => withSource(`--${flag}`, () => parse(text)));
    return [...(start === 0 ? (listed ?? []) : []), ...given];
  };
  const choice = <T extends string>(flag: string, choices: readonly T[]): T | undefined => {
    const text = line.text(flag);
    return text === undefined ? undefined : withSource(`--${flag}`, () => choiceOf(text, choices));
  };
  const [driver, gates, disable] = [line.text('driver'), line.list('feature-gates'), line.list('disable')];
  return withChanges(file, {
    kubernetesVersion: parseKubernetesVersion('--kubernetes-version', line.text('kubernetes-version')),
    driver: driver === undefined ? undefined : withSource('--driver', () => parseDriver(driver)),
    controlPlanes: line.integer('control-planes'),
    workers: line.integer('workers'),
    quick: line.boolean('quick'),
    allInOne: line.boolean('all-in-one'),
    runtime: choice('runtime', ['containerd', 'docker'] as const),
    apiPort: line.integer('api-port'),
    podNetworkCidr: line.text('pod-network-cidr'),
    disable: disable && [...new Set([...(file.disable ?? []), ...disable])],
    featureGates: gates && { ...file.featureGates, ...withSource('--feature-gates', () => parseFeatureGates(gates)) },
    extraArgs: added('arg', file.extraArgs, parseComponentArg),
    mounts: added('mount', file.mounts, (text) => parseMount(text, directory)),
    ports: added('port', file.ports, parsePort),
    offline: line.boolean('offline'),
    mirrors: added('mirror', file.mirrors, parseMirror),
    caFiles: added('ca', file.caFiles, (text) => caFile(text, directory)),
    registryPort: line.integer('registry'),
  });
}
