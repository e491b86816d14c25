/** On an existing cluster, --host-loopback-port adds to the list, so that no test closes the port of another. */
import { OptionError } from '../../pkg/base/option-error.ts';
import type { ClusterSpec } from '../../pkg/cluster/model/settings/cluster-spec.ts';
import type { LoopbackChange } from '../../pkg/cluster/model/settings/loopback-change.ts';
import { portList } from '../../pkg/cluster/model/settings/setting-types.ts';
import { emptyList } from '../../pkg/cluster/model/settings/setting.ts';
import { withSource } from '../../pkg/cluster/model/settings/spec-values.ts';
import type { CommandLine, FlagRow } from './command-line.ts';

export const closeLoopbackPort: FlagRow = {
  ...portList.syntax,
  name: 'close-host-loopback-port',
  description: "Stop pods from reaching this port of the host's 127.0.0.1.",
};

/** Splits the settings of `coxswain start` into those that replace the cluster's, and the change to its ports. */
export function splitLoopbackChange(
  line: CommandLine,
  spec: ClusterSpec,
): { readonly changes: ClusterSpec; readonly loopbackChange: LoopbackChange | undefined } {
  const { name } = closeLoopbackPort;
  const closeTexts = line.all(name);
  const close = closeTexts && withSource(`--${name}`, () => portList.fromFlag(closeTexts, '.', []));
  const allow = spec.hostLoopbackPorts;
  const contested = close?.find((port) => allow?.includes(port));
  if (contested !== undefined)
    throw new OptionError(`--${name}: --host-loopback-port allows port ${contested}; omit one`);
  const isReplaced = line.all('host-loopback-port')?.some((text) => text.split(',').includes(emptyList)) === true;
  if (isReplaced || (allow === undefined && close === undefined)) return { changes: spec, loopbackChange: undefined };
  return { changes: { ...spec, hostLoopbackPorts: undefined }, loopbackChange: { allow, close } };
}
