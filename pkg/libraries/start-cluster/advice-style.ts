import type { AdviceStyle } from '../../base/advice.ts';
import { settingRows } from '../../cluster/model/settings/cluster-spec.ts';

const optionsByFlag = new Map([
  ...settingRows.flatMap(({ flag, field }) => (flag === false || field === false ? [] : [[flag, field] as const])),
  ['state-dir', 'stateDirectory'],
  ['from', 'from'],
  ['retain', 'temporary: false'],
]);

/** The library's advice names the options of `startCluster()`, and its commands select the cluster's directory. */
export function libraryStyle(stateDirectory: string): AdviceStyle {
  return { cluster: { stateDirectory }, optionsByFlag };
}
