import { OptionError, type Options } from '../../pkg/base/options.ts';
import { parseKubernetesVersion } from '../../pkg/base/parse-kubernetes-version.ts';
import { addOnsOfPhases } from '../../pkg/cluster/lifecycle/cluster-record.ts';
import { checkSpec, type ClusterSpec } from '../../pkg/cluster/settings/cluster-spec.ts';
import { defaultStateDirectory, nearestStateDirectory } from '../../pkg/cluster/named/home-directories.ts';
import { withSource, choiceOf } from '../../pkg/cluster/settings/spec-values.ts';
import { parseDriver } from '../../pkg/cluster/contracts/driver-features.ts';

/** Only add-ons can be skipped: nodes would not join without the other phases. */
function skippedAddOns(options: Options): readonly string[] | undefined {
  const phases = options.list('skip-phases');
  const other = phases.find((phase) => !/^addon(\/|$)/.test(phase));
  if (other !== undefined)
    throw new OptionError(
      `--skip-phases: only add-on phases such as addon/node-network can be skipped, not "${other}"`,
    );
  return phases.length === 0 ? undefined : addOnsOfPhases(phases);
}

/** Converts the flags of `coxswain cluster` to a cluster spec. */
export function specOfOptions(options: Options): ClusterSpec {
  const integer = (name: string): number | undefined =>
    options.optional(name) === undefined ? undefined : options.int(name);
  const choice = <T extends string>(name: string, choices: readonly T[]): T | undefined => {
    const text = options.optional(name);
    return text === undefined ? undefined : withSource(`--${name}`, () => choiceOf(text, choices));
  };
  if (options.bool('uplink') && options.bool('offline'))
    throw new OptionError('--uplink and --offline are mutually exclusive');
  const [driver, controlPlanes] = [options.optional('driver'), integer('control-planes')];
  const spec: ClusterSpec = {
    kubernetesVersion: parseKubernetesVersion('--kubernetes-version', options.optional('kubernetes-version')),
    driver: driver === undefined ? undefined : withSource('--driver', () => parseDriver(driver)),
    controlPlanes: controlPlanes === 1 && !options.has('workers') ? undefined : controlPlanes,
    workers: integer('workers'),
    quick: options.bool('quick') || undefined,
    allInOne: options.bool('all-in-one') || undefined,
    runtime: choice('runtime', ['containerd', 'docker'] as const),
    apiPort: integer('api-port'),
    podNetworkCidr: options.optional('pod-network-cidr'),
    disable: skippedAddOns(options),
    offline: options.has('offline')
      ? options.bool('offline')
      : options.has('uplink')
        ? !options.bool('uplink')
        : undefined,
    build: choice('build', ['host', 'container'] as const),
    vagrantNetwork: options.optional('network'),
  };
  checkSpec(spec);
  return spec;
}

/** With `inParents`, the default is the nearest .coxswain, so that the command works in a subdirectory of a project. */
export function stateDirectoryOf(options: Options, inParents: boolean): string {
  return options.optional('state-dir') ?? (inParents ? nearestStateDirectory() : undefined) ?? defaultStateDirectory;
}
