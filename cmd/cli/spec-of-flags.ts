import { withChanges, type ClusterSpec } from '../../pkg/cluster/named/cluster-spec.ts';
import {
  withPlace,
  caFile,
  choiceOf,
  parseComponentArg,
  parseFeatureGates,
  parseMirror,
  parseMount,
} from '../../pkg/cluster/named/spec-values.ts';
import type { CommandLine } from './command-line.ts';
import { parseDriver } from '../../pkg/cluster/config/driver-features.ts';

/** The settings of a config file with those of the flags. A flag replaces a value, and adds to a list. */
export function specOfFlags(line: CommandLine, directory: string, file: ClusterSpec = {}): ClusterSpec {
  const added = <T>(flag: string, listed: readonly T[] | undefined, parse: (text: string) => T) => {
    const given = line.all(flag)?.map((text) => withPlace(`--${flag}`, () => parse(text)));
    return given === undefined ? undefined : [...(listed ?? []), ...given];
  };
  const choice = <T extends string>(flag: string, choices: readonly T[]): T | undefined => {
    const text = line.text(flag);
    return text === undefined ? undefined : withPlace(`--${flag}`, () => choiceOf(text, choices));
  };
  const [driver, gates, disable] = [line.text('driver'), line.list('feature-gates'), line.list('disable')];
  return withChanges(file, {
    driver: driver === undefined ? undefined : withPlace('--driver', () => parseDriver(driver)),
    controlPlanes: line.integer('control-planes'),
    workers: line.integer('workers'),
    quick: line.boolean('quick'),
    allInOne: line.boolean('all-in-one'),
    runtime: choice('runtime', ['containerd', 'docker'] as const),
    apiPort: line.integer('api-port'),
    podNetworkCidr: line.text('pod-network-cidr'),
    disable: disable && [...new Set([...(file.disable ?? []), ...disable])],
    featureGates: gates && { ...file.featureGates, ...withPlace('--feature-gates', () => parseFeatureGates(gates)) },
    extraArgs: added('arg', file.extraArgs, parseComponentArg),
    mounts: added('mount', file.mounts, (text) => parseMount(text, directory)),
    offline: line.boolean('offline'),
    mirrors: added('mirror', file.mirrors, parseMirror),
    caFiles: added('ca', file.caFiles, (text) => caFile(text, directory)),
    registryPort: line.integer('registry'),
  });
}
