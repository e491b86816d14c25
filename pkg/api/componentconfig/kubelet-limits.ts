/** Upstream's limits for the fields of KubeletConfiguration that have a flag. */
import { readDuration } from '../../base/duration.ts';
import { attempt } from '../../base/errors.ts';
import { limitProblem } from '../../base/flags/check-flags.ts';
import type { JsonObject } from '../../base/json.ts';
import type { OptionRow } from '../../base/options.ts';

type Limits = Pick<OptionRow, 'type' | 'range' | 'choices'>;

const int = (min: number, max = Infinity): Limits => ({ type: 'int', range: [min, max] });
const duration = (minMs: number, maxMs = Infinity): Limits => ({ type: 'duration', range: [minMs, maxMs] });

export const kubeletLimits: Readonly<Record<string, Limits>> = {
  port: int(1, 65_535),
  readOnlyPort: int(0, 65_535),
  healthzPort: int(0, 65_535),
  nodeStatusUpdateFrequency: duration(1),
  nodeStatusMaxImages: int(-1),
  fileCheckFrequency: duration(1),
  containerLogMaxFiles: int(2),
  imageGCHighThresholdPercent: int(0, 100),
  imageGCLowThresholdPercent: int(0, 100),
  maxPods: int(0),
  podsPerCore: int(0),
  cpuManagerReconcilePeriod: duration(1),
  registryPullQPS: int(0),
  registryBurst: int(0),
  eventRecordQPS: int(0),
  eventBurst: int(0),
  kubeAPIQPS: int(0),
  kubeAPIBurst: int(0),
  oomScoreAdj: int(-1000, 1000),
  maxOpenFiles: int(0),
  cpuCFSQuotaPeriod: duration(1, 1000),
  hairpinMode: { type: 'string', choices: ['promiscuous-bridge', 'hairpin-veth', 'none'] },
};

/** Returns an error by field name. Zero and empty values stand for the default, and types are checked elsewhere. */
export function limitErrors(fields: JsonObject): ReadonlyMap<string, string> {
  const errors = new Map<string, string>();
  for (const [field, limits] of Object.entries(kubeletLimits)) {
    const given = fields[field];
    const isDuration = limits.type === 'duration' && typeof given === 'string';
    const value = isDuration ? attempt(() => Number(readDuration(given)) / 1e6) : given;
    if ((typeof value !== 'number' && typeof value !== 'string') || !value) continue;
    const problem = limitProblem(limits, value);
    if (problem !== undefined) errors.set(field, `${field}: ${JSON.stringify(given)} ${problem}`);
  }
  return errors;
}
