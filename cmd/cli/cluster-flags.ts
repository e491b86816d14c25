import { OptionError } from '../../pkg/base/option-error.ts';
import { addOnsOfPhases, atCommas } from '../../pkg/cluster-model/settings/setting-types.ts';
import type { CommandLine, FlagRow } from './command-line.ts';

/** The flags that `coxswain cluster` has in addition to those of `coxswain create`. */
export const clusterFlags: readonly FlagRow[] = [
  { name: 'state-dir', value: 'DIR', description: "Keep the cluster's files in this directory. Default: .coxswain." },
  { name: 'purge', description: 'With "down", remove built images and downloaded packages too.' },
  { name: 'force', description: 'With "stop", "down" or "reset", do not wait for pods to exit.' },
  { name: 'skip-phases', value: 'addon/NAME', repeats: true, description: 'The same as --disable=NAME.' },
  { name: 'uplink', description: 'The same as --offline=false.' },
  { name: 'deploy-dir', value: 'DIR', description: 'Use deploy/ of another installation.' },
  { name: 'bundle', value: 'FILE', description: 'Run another build of coxswain.cjs on the nodes.' },
  { name: 'has-images', hidden: true, description: 'Use the images in the state directory without rebuilding them.' },
];

/** Returns the flags of `coxswain create` that the former ones stand for. */
export function currentFlags(line: CommandLine): readonly string[] {
  const phases = atCommas(line.all('skip-phases') ?? []);
  // Nodes would not join without the other phases.
  const other = phases.find((phase) => !/^addon(\/|$)/.test(phase));
  if (other !== undefined)
    throw new OptionError(
      `--skip-phases: only add-on phases such as addon/node-network can be skipped, not "${other}"`,
    );
  const [uplink, offline] = [line.boolean('uplink'), line.boolean('offline')];
  if (uplink === true && offline === true) throw new OptionError('--uplink and --offline are mutually exclusive');
  return [
    ...addOnsOfPhases(phases).map((name) => `--disable=${name}`),
    ...(uplink === undefined || offline !== undefined ? [] : [`--offline=${!uplink}`]),
  ];
}
