/**
 * Converts between the settings of a quick cluster and the flags of `coxswain single-node`, which saved clusters store.
 */
import { attempt } from '../../../base/errors.ts';
import { isJsonObject } from '../../../base/json.ts';
import { findKubernetesVersion, unrecordedVersion } from '../../../base/kubernetes-version.ts';
import { type ClusterRanges, lastRangeFlag, rangesOf } from '../config/address-ranges.ts';
import { argsOf, componentNames, type ComponentArg } from '../config/component-settings.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import { specOfRanges, type ClusterSpec, type CompleteSpec } from './cluster-spec.ts';

export function quickFlags(spec: CompleteSpec): readonly string[] {
  const withoutFastTimers = { ...spec, fastTimers: false };
  const args = [
    ...componentNames.flatMap((component) =>
      argsOf(withoutFastTimers, component).map((arg) => ({ component, ...arg })),
    ),
    ...spec.extraArgs.filter(({ node }) => node !== undefined),
  ];
  return formatQuickFlags({ ...spec, ranges: rangesOf(spec), args });
}

interface QuickSettings extends Pick<CompleteSpec, 'fastTimers' | 'kubernetesVersion'> {
  readonly ranges: ClusterRanges;
  /** Without those of fast timers. */
  readonly args: readonly ComponentArg[];
}

export function formatQuickFlags({ ranges, args, fastTimers, kubernetesVersion }: QuickSettings): readonly string[] {
  return [
    `--pod-network-cidr=${ranges.pods.join()}`,
    `--service-cidr=${ranges.services.join()}`,
    ...(args.length === 0 ? [] : [`--extra-args=${JSON.stringify(args)}`]),
    ...(fastTimers ? ['--fast-timers'] : []),
    `--kubernetes-version=${kubernetesVersion}`,
  ];
}

function flagValue(flags: readonly string[], name: string): string | undefined {
  const prefix = `--${name}=`;
  return flags.findLast((flag) => flag.startsWith(prefix))?.slice(prefix.length);
}

function isComponentArg(value: unknown): value is ComponentArg {
  return (
    isJsonObject(value) &&
    componentNames.some((name) => name === value['component']) &&
    typeof value['name'] === 'string' &&
    typeof value['value'] === 'string'
  );
}

/** Returns settings that give these flags again. `origin` names the file that has them. */
export function specOfQuickFlags(flags: readonly string[], origin: string): ClusterSpec {
  const extraArgs = attempt((): unknown => JSON.parse(flagValue(flags, 'extra-args') ?? '[]'));
  if (!Array.isArray(extraArgs) || !extraArgs.every(isComponentArg)) {
    throw new ClusterError('bad-file', `${origin} is damaged: its --extra-args are invalid`, 'restore the file');
  }
  const rangeFlags = flags.filter((flag) => !flag.startsWith('--extra-args=')).join(' ');
  const ranges = rangesOf({
    podNetworkCidr: lastRangeFlag(rangeFlags, 'pod-network-cidr'),
    serviceCidr: lastRangeFlag(rangeFlags, 'service-cidr'),
  });
  return {
    ...specOfRanges(ranges),
    quick: true,
    ...(flags.includes('--fast-timers') && { fastTimers: true }),
    kubernetesVersion: findKubernetesVersion(flagValue(flags, 'kubernetes-version') ?? '') ?? unrecordedVersion,
    // The flags of the components include their gates.
    featureGates: {},
    extraArgs,
  };
}
